package acctest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"os"
	"path/filepath"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// The files that writeServerFiles writes.
const caCertificate, serverCertificate, serverKey = "ca.crt", "server.crt", "server.key"

// clusterAuthority signs the certificates of the API server and of its users.
type clusterAuthority struct {
	key         *ecdsa.PrivateKey
	certificate *x509.Certificate
	pem         []byte
}

func newClusterAuthority() (a clusterAuthority, err error) {
	if a.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		return a, err
	}
	if a.certificate, err = cert.NewSelfSignedCACert(cert.Config{CommonName: "test cluster"}, a.key); err != nil {
		return a, err
	}
	a.pem, err = cert.EncodeCertificates(a.certificate)
	return a, err
}

// configFor returns the configuration of a user who authenticates with a new certificate.
func (a clusterAuthority) configFor(host, user string, groups ...string) (*rest.Config, error) {
	credentials, err := a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: user, Organization: groups},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	return &rest.Config{Host: host, TLSClientConfig: credentials, QPS: -1}, err
}

func (a clusterAuthority) writeServerFiles(directory string) error {
	server, err := a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: "localhost"},
		DNSNames: []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	return errors.Join(err,
		os.WriteFile(filepath.Join(directory, caCertificate), server.CAData, 0o600),
		os.WriteFile(filepath.Join(directory, serverCertificate), server.CertData, 0o600),
		os.WriteFile(filepath.Join(directory, serverKey), server.KeyData, 0o600))
}

func (a clusterAuthority) issue(template *x509.Certificate) (issued rest.TLSClientConfig, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return issued, err
	}
	template.NotBefore, template.NotAfter = a.certificate.NotBefore, a.certificate.NotAfter
	template.KeyUsage = x509.KeyUsageDigitalSignature
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key)
	if err != nil {
		return issued, err
	}
	if issued.CertData, err = cert.EncodeCertificates(&x509.Certificate{Raw: der}); err != nil {
		return issued, err
	}
	issued.CAData = a.pem
	issued.KeyData, err = keyutil.MarshalPrivateKeyToPEM(key)
	return issued, err
}
