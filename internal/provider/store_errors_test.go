//go:build !windows

package provider_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/aws/smithy-go"
	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// shellIn runs a script in a directory.
func shellIn(t *testing.T, dir, script string) {
	t.Helper()
	shell := programs.Command(t, "sh", "-ec", script)
	shell.Dir = dir
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

const keyToPKCS8 = "openssl pkey -in ca/ca.key -out key; cat key >ca/ca.key; rm key"

// These errors become the detail of a diagnostic. The headings here only name the test case.
func TestGolden_DamagedFileErrorsAreUnchanged(t *testing.T) {
	programs.Require(t, "openssl")
	var diags diag.Diagnostics
	const otherID = "echo ffffffffffffffffffffffffffffffff >deployment-id"
	for _, damage := range []string{
		"chmod 644 ca/ca.key", "rm ca/ca.key", "rm authority-created", "echo x >ca/ca.crt", keyToPKCS8,
		"cp ca/ca.crt ca/ca-previous.crt", "mv ca real; ln -s real ca",
		"mv ca/ca.key ca/ca-previous.key; cp ca/ca.crt ca/ca-previous.crt",
		"cp ca/ca.key ca/ca-previous.key; cp ca/ca.crt ca/ca-previous.crt",
		"echo x >deployment-id", otherID, otherID + "; rm authority-created",
		otherID + "; rm -r ca authority-created",
		"touch store/ca.json; chmod 666 store/ca.json", "chmod 777 store", "rmdir store",
	} {
		root, err := filepath.EvalSymlinks(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		dir := root + "/billet state"
		if _, err := wirecerttest.Mint(dir, wirecerttest.Options{}); err != nil {
			t.Fatal(err)
		}
		shellIn(t, dir, "mkdir -m 700 store; "+damage)
		if _, err = wirecert.Read(dir, wirecerttest.Deployment); err == nil {
			_, _, err = filestore.New(dir + "/store/ca.json").ReadAuthority(t.Context())
		}
		if err == nil {
			t.Fatalf("no error after %s", damage)
		}
		diags.AddError("(after "+damage+")", strings.ReplaceAll(err.Error(), root, "/srv"))
	}
	golden.Check(t, "damaged_files", diags)
}

func TestGolden_StoreErrorsAreUnchanged(t *testing.T) {
	var diags diag.Diagnostics
	wrongDirectory := &wirecert.WrongDirectoryError{StateDir: "/srv", Found: "/srv/billet"}
	diags.AddError("(wrong directory)", wrongDirectory.Error()+report.Remedy(wrongDirectory))
	const secret, region = `secret "billet/ca" in region eu-west-1`, "eu-west-1"
	const parameter = "/billet" + parameterstore.Leaf
	for _, err := range []error{
		&secretsmanagerstore.ScheduledError{Subject: secret, SecretID: "billet/ca", Region: region,
			Date: time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)},
		&secretsmanagerstore.BinaryError{Subject: secret},
		&secretsmanagerstore.ReplicaError{Subject: secret, PrimaryRegion: "us-east-1"},
		&secretsmanagerstore.AbsentError{
			Subject: `secret "arn:aws:secretsmanager:eu-west-1:123456789012:secret:billet/ca-AbCdEf"`},
		&parameterstore.TypeError{Subject: `parameter "` + parameter + `"`, Type: "String"},
		&parameterstore.OverwrittenError{Parameter: parameter, Ours: 1},
		&parameterstore.OverwrittenError{Parameter: parameter, Region: region, Ours: 3, Theirs: 2},
		&parameterstore.OverwrittenError{Parameter: parameter, Region: region, Ours: 2, Theirs: 3},
		awscall.Site{Subject: secret}.Fail("GetSecretValue",
			&smithy.GenericAPIError{Code: "ThrottlingException", Message: "Rate exceeded"}),
	} {
		diags.AddError("(AWS store)", err.Error())
	}
	golden.Check(t, "stores", diags)
}

func TestAccWireAuthority_PrintedCommandsRepairFiles(t *testing.T) {
	t.Parallel()
	programs.Require(t, "openssl")
	f := harness.NewFleet(t)
	root := filepath.Join(t.TempDir(), "it's two  words; $HOME *")
	if err := os.Mkdir(root, 0o700); err != nil {
		t.Fatal(err)
	}
	dir := root + "/state"
	f.Store = root + "/ca.json"
	f.Mint(dir, wirecerttest.Options{})
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)
	for _, c := range []struct{ damage, command, then string }{
		{"chmod 644 ca/ca.key", "chmod 600", ""},
		{keyToPKCS8, "openssl ec", "mv ca/ca.key.sec1 ca/ca.key"},
		{"chmod 666 ../ca.json", "chmod 600", ""},
		{"chmod 777 ..", "chmod go-w", ""},
	} {
		shellIn(t, dir, c.damage)
		shellIn(t, dir, harness.Pasted(t, s.Plan(harness.Refused), c.command)+c.then)
	}
	s.Plan(0)
}
