package life

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

const (
	secretType    = "billet_memberlist_secret"
	authorityType = "billet_wire_authority"
)

// person is a Terraform user with a configuration and a state.
type person struct {
	env  *environment
	core *terraform.Core
	name string
	// blocks holds the two resource blocks, under the keys "secret" and "authority".
	blocks  map[string]*block
	moved   []terraform.Move
	removed []terraform.Removal
	cluster string
	state   terraform.State
	saved   *run
	last    terraform.Diagnostics
	// logs means that this person runs Terraform with TF_LOG=TRACE.
	logs bool
	// reversed applies independent changes last to first, so that a rename deletes before it creates.
	reversed bool
	// failures are injected into the next run.
	failures injectedFailures
	// outage is the failure of every request, until the person's next outage step.
	outage network.Fault
	// connection is the kind of the Secret resource's own connection; see connect.
	connection string
	// providerUnknown means that the provider's cluster and region are unknown until apply.
	providerUnknown bool
	metadataOnly    metadataSetting

	// The rules track the remaining fields across this person's applies.
	recorded recordedKey
	// beforeFailedRefresh holds, by address, the objects that a saved failed refresh replaced.
	beforeFailedRefresh map[string]*terraform.Object
	// awsWritesSeen is the number of writes to AWS when an apply last read and accepted the value.
	awsWritesSeen int
}

// block is a resource block in the configuration.
type block struct {
	kind, address     string
	values            map[string]any
	firstCreate, fail bool
	absent            bool
}

func (b *block) clone() *block {
	next := *b
	next.values = maps.Clone(b.values)
	return &next
}

func newPerson(env *environment, name string) *person {
	blocks := map[string]*block{
		"secret": {kind: secretType, address: secretType + ".x", absent: true, values: map[string]any{}},
		"authority": {kind: authorityType, address: authorityType + ".x", absent: true,
			values: map[string]any{
				"deployment": deployment,
				"state_dir":  env.host(name),
				"store":      env.storeValue("file"),
			}},
	}
	return &person{env: env, name: name, cluster: "east", blocks: blocks, connection: "provider",
		metadataOnly: readsValues, awsWritesSeen: neverSeen}
}

// storeValue returns the store argument for a store's short name.
func (env *environment) storeValue(name string) map[string]any {
	path := filepath.Join(env.root, "store")
	switch name {
	case "file":
		return map[string]any{"file": map[string]any{"path": path + "/g.json"}}
	case "file-again": // a different spelling of the same path
		return map[string]any{"file": map[string]any{"path": path + "/./g.json"}}
	case "file-other":
		return map[string]any{"file": map[string]any{"path": path + "/h.json"}}
	case "sm":
		return map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}}
	case "sm-region":
		return map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet", "region": region}}
	case "ssm":
		return map[string]any{"ssm_parameter": map[string]any{"prefix": "/fleet"}}
	case "ssm-region":
		return map[string]any{"ssm_parameter": map[string]any{"prefix": "/fleet", "region": region}}
	}
	return nil
}

// config returns the person's current Terraform configuration.
func (p *person) config() terraform.Config {
	c := terraform.Config{
		Providers: map[string]map[string]any{"": p.providerBlock()},
		Moved:     slices.Clone(p.moved), Removed: slices.Clone(p.removed),
	}
	for _, name := range []string{"authority", "secret"} {
		b := p.blocks[name]
		if b.absent {
			continue
		}
		values := maps.Clone(b.values)
		if own := p.ownConnection(); own != nil && b.kind == secretType {
			values["kubernetes"] = own
		}
		c.Resources = append(c.Resources, terraform.Resource{
			Address: b.address, Type: b.kind, Values: values,
			CreateBeforeDestroy: b.firstCreate, ProvisionerFails: b.fail,
		})
	}
	return c
}
