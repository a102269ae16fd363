package wirecert

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"time"
)

// Reissue describes two certificates of one key.
type Reissue struct {
	Fingerprint string
	// Local and Published are the times from which the two certificates are valid.
	Local, Published time.Time
	// Renamed means that the subjects differ in their bytes, even if they read alike. Go finds an
	// issuer by those bytes, so a node's certificate then verifies against only one of the two.
	Renamed bool
}

// FindReissues returns the keys for which the two authorities have different certificates, whether a key
// is current or previous.
func FindReissues(local, published Info) (found []Reissue) {
	for _, ours := range local.certificates() {
		for _, theirs := range published.certificates() {
			if fingerprint(ours) == fingerprint(theirs) && !ours.Equal(theirs) {
				found = append(found, Reissue{
					Fingerprint: fingerprint(ours), Local: ours.NotBefore.UTC(), Published: theirs.NotBefore.UTC(),
					Renamed: !bytes.Equal(ours.RawSubject, theirs.RawSubject),
				})
			}
		}
	}
	return found
}

// certificates parses the trust bundle, which CheckFiles has validated.
func (i Info) certificates() (all []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(i.TrustBundlePEM)); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, cert)
		}
	}
	return all
}
