package hostcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// selfSign begins a command that writes a self-signed certificate, whatever the system's openssl.cnf says.
// LibreSSL needs the section for the name even with -subj.
const selfSign = `printf '[req]\ndistinguished_name=name\nstring_mask=utf8only\n[name]\n' |
  openssl req -x509 -config /dev/stdin `

// newP256Key holds the options of openssl req for a new key. By default LibreSSL spells out the curve's
// parameters, which Go cannot parse.
const newP256Key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve "

// OpenSSL encodes a name as UTF8String, and Go encodes the same name as PrintableString.
func TestReissue_WithAChangedSubjectOffersTheOlderCertificateAndKeepsTheDocument(t *testing.T) {
	programs.Require(t, "openssl")
	for _, pair := range []string{"ca", "ca-previous"} {
		t.Run(pair, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir, _ := f.Publisher()
			previous, current := f.Rotate(dir)
			h := &hosts{t: t, store: "file=" + f.Store}
			h.run(changed, "publish", dir)
			before, standby := document(t, f), t.TempDir()
			h.run(changed, "adopt", standby)
			shellIn(t, dir, selfSign+"-new -key ca/"+pair+".key -out ca/"+pair+".crt -days 999 "+
				"-subj '/O="+wirecerttest.Deployment+"/CN=billet node wire CA' "+
				"-addext basicConstraints=critical,CA:TRUE,pathlen:0")

			message := exitsWith(t, 2, h.command("status", dir))
			harness.Wants(t, message, "each node works only with the certificate under which it was issued")
			if command, _ := consentFlags(t, message); command != "adopt" {
				t.Errorf("the first option does not keep the store's older certificate:\n%s", message)
			}
			var report struct {
				Replaced struct{ Copy string }
				Dropped  struct{ Copy string } `json:"dropped_previous"`
			}
			must(t, json.Unmarshal([]byte(h.run(changed, "publish", dir, "--allow-replacing-published", current)), &report))
			if kept, err := os.ReadFile(report.Replaced.Copy + report.Dropped.Copy); string(kept) != string(before) {
				t.Errorf("the replaced document was not kept: %v", err)
			}

			// The standby has the last copy in use of the older certificate, and loses its key.
			shellIn(t, standby, "rm ca/"+pair+".key")
			flags, _ := h.withConsent(standby, target(current, previous)...)
			harness.Wants(t, h.text(0, standby, flags...), "kept its own certificate", "#if-one-key-has-two-certificates")
			if command, _ := consentFlags(t, exitsWith(t, 2, h.command("status", standby))); command != "publish" {
				t.Error("the first option does not keep the standby's older certificate")
			}
		})
	}
}

func TestOwnCA_IsNamedInTheFirstError(t *testing.T) {
	programs.Require(t, "openssl")
	const request = selfSign + "-nodes -keyout ca/ca.key -out ca/ca.crt "
	const p256 = request + newP256Key
	for name, script := range map[string]string{
		"RSA":             request + "-newkey rsa:2048 -subj /O=Example/CN=Root",
		"no organization": p256 + "-subj /CN=Root",
		"a chain":         p256 + "-subj /O=Example/CN=Root; cat ca/ca.crt ca/ca.crt >chain; mv chain ca/ca.crt",
		"a marker":        p256 + "-subj /O=Example/CN=Root; echo " + wirecerttest.Deployment + " >authority-created",
		"no key":          p256 + "-subj /O=Example/CN=Root; rm ca/ca.key",
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			shellIn(t, dir, "umask 077; mkdir ca; "+script)
			h := &hosts{t: t, store: "file=" + filepath.Join(t.TempDir(), "ca.json")}
			message := h.run(failed, "publish", dir)
			harness.Wants(t, message, "this is not a billet authority", "move ca/ out of the directory")
			harness.WantsNot(t, message, "authority-created")
			harness.WantsNot(t, message, "backup")
		})
	}
}
