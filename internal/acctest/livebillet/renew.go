package livebillet

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Renew makes the node renew its certificate with the serving controller. billet has no command for
// that, so Renew backdates the certificate into its last third, and the node renews by itself.
func (n *Node) Renew() {
	d := n.deployment
	d.t.Helper()
	d.must(os.WriteFile(n.Cert, n.expiringAt(time.Now().AddDate(0, 0, 65)), 0o644))
	d.must(n.runUntil("renewed this node", "could not renew|could not register"))
}

// expiringAt returns the node's PEM certificate, signed again for the year before end.
func (n *Node) expiringAt(end time.Time) []byte {
	n.deployment.t.Helper()
	leaf, signer := n.chain()
	leaf.NotBefore, leaf.NotAfter = end.AddDate(-1, 0, 0), end
	backdated, err := x509.CreateCertificate(rand.Reader, leaf, signer.Leaf, leaf.PublicKey,
		signer.PrivateKey)
	n.deployment.must(err)
	return encodePEM("CERTIFICATE", backdated)
}

// Issuer returns the fingerprint of the authority that signed the node's certificate.
func (n *Node) Issuer() string {
	n.deployment.t.Helper()
	_, signer := n.chain()
	fingerprint, err := wirecert.CertificateFingerprint(encodePEM("CERTIFICATE", signer.Leaf.Raw))
	n.deployment.must(err)
	return fingerprint
}

// chain returns the node's certificate and the authority that signed it.
func (n *Node) chain() (*x509.Certificate, tls.Certificate) {
	d := n.deployment
	d.t.Helper()
	pair, err := tls.LoadX509KeyPair(n.Cert, n.Key)
	d.must(err)
	signers := d.rememberSigners()
	index := slices.IndexFunc(signers, func(signer tls.Certificate) bool {
		return pair.Leaf.CheckSignatureFrom(signer.Leaf) == nil
	})
	if index < 0 {
		d.t.Fatalf("no controller has held the authority that issued node %s", n.Name)
	}
	return pair.Leaf, signers[index]
}

// rememberSigners records the authorities that the controllers hold now, and returns all so far.
func (d *Deployment) rememberSigners() []tls.Certificate {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.controllers {
		for certificate, key := range map[string]string{
			wirecert.CertificateName:         wirecert.KeyName,
			wirecert.PreviousCertificateName: wirecert.PreviousKeyName,
		} {
			pair, err := tls.LoadX509KeyPair(wirecert.Path(c.StateDir, certificate),
				wirecert.Path(c.StateDir, key))
			if errors.Is(err, os.ErrNotExist) { // a controller may lack either pair
				continue
			}
			d.must(err)
			d.signers = append(d.signers, pair)
		}
	}
	return slices.Clone(d.signers)
}
