package authority_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const authorityResource = "billet_wire_authority"

// Terraform before 1.12 imports only by ID, so the test calls the provider protocol directly.
func TestWireAuthority_ImportByIdentityEqualsImportByID(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, want := f.Publisher()
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
	p := harness.NewProtocol(t, "")
	schema, of := p.IdentityType(authorityResource)
	for _, attribute := range schema.IdentityAttributes {
		required := attribute.Name == "deployment"
		if attribute.RequiredForImport != required || attribute.OptionalForImport == required {
			t.Errorf("%s is required: %t", attribute.Name, attribute.RequiredForImport)
		}
	}
	imported, err := p.Server.ImportResourceState(t.Context(), &tfprotov6.ImportResourceStateRequest{
		TypeName: authorityResource, ID: "deployment=" + wirecerttest.Deployment + ",state_dir=" + dir + ",file=" + f.Store,
	})
	if err != nil || len(imported.ImportedResources) != 1 {
		t.Fatalf("%v, %d resources", err, len(imported.ImportedResources))
	}
	one := imported.ImportedResources[0]
	byID := p.Read(authorityResource, one.State, one.Identity, one.Private)
	one, diagnostics := p.ImportAs(authorityResource, f.Identity(dir))
	p.RequireNoErrors(diagnostics)
	read := p.Read(authorityResource, one.State, one.Identity, one.Private)
	if !bytes.Equal(read.NewState.MsgPack, byID.NewState.MsgPack) {
		t.Error("the states differ")
	}
	identity := p.Texts(of, read.NewIdentity.IdentityData)
	if len(identity) != 3 || identity["state_dir"] != dir || identity["file"] != f.Store {
		t.Errorf("identity %v", identity)
	}
	if state := p.Texts(p.StateType(authorityResource), read.NewState); state["fingerprint"] != want {
		t.Errorf("imported %v", state)
	}
	untouched()
}

// The store is part of the identity, and an update can change the store.
func TestWireAuthority_IdentityFollowsStore(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	p := harness.NewProtocol(t, "")
	_, of := p.IdentityType(authorityResource)
	one, diagnostics := p.ImportAs(authorityResource, f.Identity(dir))
	p.RequireNoErrors(diagnostics)
	read := p.Read(authorityResource, one.State, one.Identity, one.Private)
	old := strings.Replace(f.Identity(dir), f.Store, "/elsewhere", 1)
	elsewhere := &tfprotov6.ResourceIdentityData{IdentityData: p.Value(of, old)}
	again := p.Read(authorityResource, read.NewState, elsewhere, read.Private)
	if identity := p.Texts(of, again.NewIdentity.IdentityData); identity["file"] != f.Store {
		t.Errorf("identity %v", identity)
	}
}

func TestWireAuthority_RefusesInvalidIdentity(t *testing.T) {
	t.Parallel()
	p := harness.NewProtocol(t, "")
	whole := fmt.Sprintf(`"deployment":%q,"state_dir":"/d"`, wirecerttest.Deployment)
	for identity, want := range map[string]string{
		`{` + whole + `}`: "one of secrets_manager",
		`{` + whole + `,"file":"/f","ssm_parameter":"/p"}`:      "more than one store",
		`{` + whole + `,"file":"f"}`:                            "absolute",
		`{` + whole + `,"ssm_parameter":"p"}`:                   "ssm_parameter",
		`{"deployment":"x","state_dir":"/d","file":"/f"}`:       "deployment",
		`{"state_dir":"/d","file":"/f"}`:                        "deployment is missing",
		strings.Replace(`{`+whole+`,"file":"/f"}`, "/d", "", 1): "state_dir",
	} {
		_, diagnostics := p.ImportAs(authorityResource, identity)
		if len(diagnostics) != 1 || diagnostics[0].Summary != "Invalid import identity" ||
			!strings.Contains(diagnostics[0].Detail, want) {
			t.Errorf("%s: %d diagnostics", identity, len(diagnostics))
		}
	}
}

func TestWireAuthority_NamesTheInvalidFieldOfAnImportIDInAWholeSentence(t *testing.T) {
	t.Parallel()
	p, deployment := harness.NewProtocol(t, ""), "deployment="+wirecerttest.Deployment
	for id, want := range map[string]string{
		deployment + ",ssm_parameter=/billet/node-wire-authority": "ssm_parameter is not a parameter path prefix: ",
		deployment + ",secrets_manager=a b":                       "secrets_manager is not the name or full ARN of a secret: ",
		deployment + ",file=ca.json":                              "file is not a valid path: ",
		deployment + ",state_dir=server,ssm_parameter=/p":         "state_dir is not a valid path: ",
		deployment + ",ssm_parameter=/p,region=EU":                "region must be a name such as eu-west-1",
		"deployment=x,ssm_parameter=/p":                           "deployment is not valid: ",
	} {
		imported, err := p.Server.ImportResourceState(t.Context(),
			&tfprotov6.ImportResourceStateRequest{TypeName: authorityResource, ID: id})
		if err != nil || len(imported.Diagnostics) != 1 {
			t.Fatalf("%s: %v, want one diagnostic", id, err)
		}
		harness.Wants(t, imported.Diagnostics[0].Detail, ". "+want)
	}
}

func TestAccWireAuthority_ImportBlockAcceptsIdentity(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, want := f.Publisher()
	block := fmt.Sprintf("\nimport {\n  to = %s\n  identity = {\n deployment = %q\n state_dir = %q\n file = %q\n }\n}\n",
		harness.Authority, wirecerttest.Deployment, dir, f.Store)
	moved := harness.NewFleet(t)
	harness.RunWithIdentity(t, resource.TestStep{
		Config: f.Config(dir, "") + block, ConfigPlanChecks: expects(plancheck.ResourceActionNoop),
		ConfigStateChecks: []statecheck.StateCheck{harness.Holds("fingerprint", want)},
	}, resource.TestStep{Config: f.Config(dir, ""), PlanOnly: true}, resource.TestStep{
		// A new store updates the identity without a replacement.
		Config: moved.Config(dir, ""), ConfigPlanChecks: expects(plancheck.ResourceActionUpdate),
	})
}
