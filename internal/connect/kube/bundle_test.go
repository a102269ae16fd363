package kube

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// unparsable is a well-formed PEM block whose content is not a valid certificate.
const unparsable = "-----BEGIN CERTIFICATE-----\nMAMCAQE=\n-----END CERTIFICATE-----\n"

func TestOpen_SkipsUnparsableCertificateInBundle(t *testing.T) {
	server := newServer(t, serveSecret)
	for name, bundle := range map[string]string{
		"before": unparsable + server.ca.PEM, "after": server.ca.PEM + unparsable,
	} {
		k := server.settings()
		k.ClusterCACertificate = bundle
		if _, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{}))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	k := server.settings()
	k.ClusterCACertificate = unparsable + unparsable
	if _, err := openerIn(connecttest.Variables{}).open(k); err == nil || !strings.Contains(err.Error(), "not a valid X.509 certificate") {
		t.Errorf("a bundle of which nothing is left: %v", err)
	}
}
