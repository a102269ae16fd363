package wirecert

import (
	"bytes"
	"encoding/pem"
	"slices"
)

// During an overlap, billet's trust bundle is ca.crt followed by ca-previous.crt, byte for byte. Go
// reads a certificate only if its BEGIN and END markers have their own lines.

// joinable returns a copy of validated files from which billet can build that bundle.
func (f Files) joinable() Files {
	files := f.Clone()
	if _, overlap := f[PreviousCertificateName]; overlap && !bytes.HasSuffix(f[CertificateName], []byte("\n")) {
		files[CertificateName] = append(files[CertificateName], '\n')
	}
	return files
}

// joins reports whether billet's bundle has every certificate of the validated files.
func (f Files) joins() bool {
	previous, overlap := f[PreviousCertificateName]
	_, rest := pem.Decode(slices.Concat(f[CertificateName], previous))
	second, _ := pem.Decode(rest)
	return !overlap || second != nil
}
