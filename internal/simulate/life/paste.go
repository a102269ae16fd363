package life

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

var consent = regexp.MustCompile(
	`(allow_[a-z_]+|publish_rotations|promote_key|primary_key_fingerprint) = ("[^"]+"|true)`)

// addressRemedy matches a remedy that tells Terraform where an instance has moved, or that lets
// Terraform remove the instance from the state.
var addressRemedy = regexp.MustCompile(
	`moved block|terraform untaint|deletion_policy = "retain"`)

// paste acts as a user who copies the remedies from the latest diagnostics, and reports whether
// anything changed. For each diagnostic, paste sets the first suggested argument, or applies the
// suggested remedy for the resource's address.
func (p *person) paste() bool {
	pasted := false
	for _, one := range p.last {
		for _, name := range []string{"authority", "secret"} {
			b := p.blocks[name]
			found := consent.FindStringSubmatch(one.Detail)
			switch {
			case found == nil && strings.HasPrefix(one.Address, b.kind) && offersToForget(one) &&
				p.deposed(b.kind, one.Address) != "":
				p.state = p.state.Forget(p.deposed(b.kind, one.Address))
				pasted = true
			case found != nil && (b.address == one.Address || one.Address == "" &&
				strings.HasPrefix(found[1], "allow_replacing_key") == (b.kind == secretType)):
				b.values[found[1]] = strings.Trim(found[2], `"`)
				if found[2] == "true" {
					b.values[found[1]] = true
				}
				if strings.Contains(one.Detail, "keep_previous_key = true") && found[1] == "promote_key" {
					b.values["keep_previous_key"] = true
				}
				pasted = true
			case found == nil && one.Severity == tfprotov6.DiagnosticSeverityError &&
				strings.HasPrefix(one.Address, b.kind) &&
				(addressRemedy.MatchString(one.Detail) || p.isOrphan(one.Address)):
				pasted = p.resolveAddress(b) || pasted
			}
		}
	}
	return pasted
}

// deposed returns an address that has a deposed object of the resource type, preferring first. A
// diagnostic can be reported at a different address that manages the same object.
func (p *person) deposed(kind, first string) string {
	for _, address := range append([]string{first}, slices.Sorted(maps.Keys(p.state.Instances))...) {
		if strings.HasPrefix(address, kind) && len(p.state.Instances[address].Deposed) > 0 {
			return address
		}
	}
	return ""
}

// mayForget reports whether the latest diagnostics suggest `terraform state rm`. The person is then
// responsible for the forgotten object.
func (p *person) mayForget() bool {
	return slices.ContainsFunc(p.last, offersToForget)
}

// forgetInSection lists the refusals that leave `terraform state rm` to their section of the manual.
var forgetInSection = []string{"Plan deletes an object that is still in use",
	"New resource would use a different authority", "Key in state may be regenerated"}

func offersToForget(one terraform.Diagnostic) bool {
	return slices.Contains(forgetInSection, one.Summary) || strings.Contains(one.Detail, "terraform state rm") &&
		!strings.Contains(one.Detail, "gone for good") // no simulated cluster is gone for good
}

// isOrphan reports whether the address is in the state but not in the configuration.
func (p *person) isOrphan(address string) bool {
	for _, b := range p.blocks {
		if b.address == address && !b.absent {
			return false
		}
	}
	return p.state.Instances[address].Current != nil
}

// resolveAddress applies the remedy for a run that would delete an object still in use. It adds a
// moved block, untaints the instance, or restores the state's identity arguments with
// deletion_policy = "retain".
func (p *person) resolveAddress(b *block) bool {
	if p.hasMoved(b.address) { // the resource is back at its old address
		p.moved = slices.DeleteFunc(slices.Clone(p.moved), func(m terraform.Move) bool {
			return m.From == b.address
		})
		return true
	}
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(p.state.Instances)), func(one string) bool {
		return one == b.address
	})
	_, taken := p.state.Instances[b.address]
	for _, address := range append(others, b.address) { // orphaned addresses come first
		instance := p.state.Instances[address]
		switch {
		case instance.Type != b.kind || instance.Current == nil:
		case address != b.address && taken && p.hasMoved(address): // the moved block has no effect, because its target is taken
		case address != b.address && !b.absent && !p.hasMoved(address):
			if taken { // two addresses manage the object
				p.state = p.state.Forget(address)
				return true
			}
			p.moved = append(p.moved, terraform.Move{From: address, To: b.address})
			return true
		case instance.Current.Tainted:
			p.state = p.state.Untaint(address)
			return true
		default:
			for _, name := range identities[b.kind] {
				b.values[name] = textOf(attributesOf(instance.Current.Value)[name])
				if b.values[name] == "" {
					delete(b.values, name)
				}
			}
			b.values["deletion_policy"] = "retain"
			return true
		}
	}
	return false
}

// hasMoved reports whether the configuration already has a moved block from the address. If so,
// adding that block cannot help, and the person tries the next remedy.
func (p *person) hasMoved(from string) bool {
	return slices.ContainsFunc(p.moved, func(m terraform.Move) bool { return m.From == from })
}
