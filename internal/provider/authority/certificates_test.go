package authority

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// sideOfLetters returns a side with one letter for each certificate, the current certificate first.
func sideOfLetters(letters string) wireshare.Side {
	if letters == "" {
		return sideAbsent
	}
	return wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{
		Fingerprint: "SHA256:" + letters[:1], CertificatePEM: letters[:1], TrustBundlePEM: letters,
		PreviousFingerprint: strings.Repeat("SHA256:", len(letters)-1) + letters[1:],
	}}
}

func applied(letters string) (m model) {
	m.Fingerprint = types.StringValue(sideOfLetters(letters).Info.Fingerprint)
	m.setCertificates(sideOfLetters(letters))
	return m
}

// O is the old authority, N is its successor, and X and Y are foreign.
func TestRefresh_TakesCertificatesOnlyFromASideWithTheAcceptedKey(t *testing.T) {
	for _, test := range []struct{ state, host, store, want string }{
		{"O", "X", "O", "O"}, {"O", "X", "X", "O"}, {"O", "", "X", "O"}, {"O", "XY", "", "O"},
		{"O", "OX", "O", "O"}, {"O", "OX", "OX", "O"}, {"O", "", "OX", "O"}, {"NO", "NX", "NX", "NO"},
		{"O", "NO", "O", "NO"}, {"O", "X", "NO", "NO"}, {"O", "N", "N", "O"},
		{"NO", "N", "NO", "N"}, {"NO", "X", "N", "N"}, {"NO", "O", "O", "NO"}, {"N", "NO", "NO", "N"},
	} {
		m := applied(test.state)
		m.setFromObservation(observing(sideOfLetters(test.host), sideOfLetters(test.store)))
		if m.TrustBundlePEM.ValueString() != test.want || m.CertificatePEM.ValueString() != test.want[:1] {
			t.Errorf("%+v: the certificate is %s, and the bundle %s", test, m.CertificatePEM, m.TrustBundlePEM)
		}
	}
}

func TestPlan_SetsTheCertificatesOfTheAuthorityThatItAccepts(t *testing.T) {
	for _, test := range []struct {
		state, host, store string
		action             wireshare.Action
		want               string
	}{
		{"O", "N", "N", wireshare.ActionHold, "N"}, {"N", "NO", "NO", wireshare.ActionHold, "NO"},
		{"O", "X", "O", wireshare.ActionPublish, "X"}, {"O", "O", "XY", wireshare.ActionAdopt, "XY"},
	} {
		m := applied(test.state)
		m.setComputedFromDecision(resolvedConfig{}, observing(sideOfLetters(test.host), sideOfLetters(test.store)),
			wireshare.Decision{Action: test.action, Fingerprint: "SHA256:" + test.want[:1]})
		if m.TrustBundlePEM.ValueString() != test.want || m.CertificatePEM.ValueString() != test.want[:1] {
			t.Errorf("%+v: the certificate is %s, and the bundle %s", test, m.CertificatePEM, m.TrustBundlePEM)
		}
	}
}

func TestReplacement_WarnsThatAChangedSubjectCutsOffNodes(t *testing.T) {
	reissued := sideOld
	reissued.Info.CertificateSHA256 = "reissued"
	observed := observing((&refusalRecord{t: t}).withRenamedCertificates(sideOld, reissued))
	for _, consent := range []wireshare.Settings{{AllowReplacingLocal: oldPrint}, {AllowReplacingPublished: oldPrint}} {
		decision, err := wireshare.Decide(observed, oldPrint, consent, exampleTime)
		if err != nil {
			t.Fatal(err)
		}
		text := authorityReplacedDetail("/d", publishDestination{}, decision.Warnings[0])
		if !strings.Contains(text, "cuts off the nodes") || strings.Contains(text, "No node is cut off") {
			t.Error(text)
		}
	}
}
