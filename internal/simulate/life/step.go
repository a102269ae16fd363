package life

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// step runs one line of a scenario. The first word is the actor: a person (a or b), a cluster with
// a namespace, a host (billet-a or billet-b), or a store. An error indicates a problem in the
// scenario, not in the provider.
func (env *environment) step(line string) (*Failure, error) {
	words := strings.Fields(line)
	if len(words) < 2 {
		return nil, errors.New("a step is WHO WHAT …")
	}
	if p := env.people[words[0]]; p != nil {
		return p.step(words[1], words[2:])
	}
	env.lastSnapshot = nil
	err := env.externalStep(words)
	if err != nil {
		return nil, err
	}
	s, err := env.takeSnapshot()
	if err == nil {
		env.recordKeysInUse(s)
	}
	return nil, err
}

// step runs one action of a person.
func (p *person) step(do string, words []string) (*Failure, error) {
	switch do {
	case "plan", "apply", "destroy", "save", "saved":
		return p.terraform(do, words)
	case "settle":
		return p.converge()
	case "end":
		return p.destroyAll()
	case "log":
		p.logs = true
		return nil, nil
	case "refresh-first": // affects both people, because they share one simulated Terraform core
		p.core.OrphanOrder = terraform.RefreshThenPlan
		return nil, nil
	case "reverse":
		p.reversed = true
		return nil, nil
	case "paste":
		p.paste()
		return nil, nil
	case "pastes": // like "paste", but an error if the diagnostics suggest no remedy
		if !p.paste() {
			return nil, fmt.Errorf("there is nothing to paste in: %s", p.last)
		}
		return nil, nil
	case "net":
		var err error
		p.failures, err = parseFailures(words)
		return nil, err
	case "during": // schedules a competing write, for example "during PutParameter:1 store-ssm stranger"
		return nil, p.during(words)
	case "cluster", "connect", "provider", "metadata-only", "outage":
		if len(words) != 1 {
			return nil, fmt.Errorf("%s needs one word", do)
		}
		return nil, p.setAccess(do, words[0])
	case "lost": // the state is lost
		p.state = terraform.State{}
		return nil, nil
	}
	if len(words) == 0 || p.blocks[words[0]] == nil {
		return nil, fmt.Errorf("%s needs secret or authority", do)
	}
	return nil, p.edit(do, words[0], words[1:])
}

// setAccess changes how the person's runs reach the services.
func (p *person) setAccess(do, value string) error {
	switch do {
	case "cluster":
		p.cluster = value
	case "connect":
		return p.connect(value)
	case "provider": // known or unknown
		p.providerUnknown = value == "unknown"
	case "metadata-only":
		return p.setMetadataOnly(value)
	case "outage":
		var found bool
		if p.outage, found = failuresByName[value]; !found && value != "none" {
			return errors.New("there is no fault " + value)
		}
	}
	return nil
}

// edit changes a resource block in the configuration, or the resource's instance in the state.
func (p *person) edit(do, name string, words []string) error {
	b := p.blocks[name].clone()
	p.blocks[name] = b
	switch do {
	case "add":
		b.absent = false
	case "drop":
		b.absent = true
	case "removed", "forget":
		p.removed = append(p.removed, terraform.Removal{From: b.address, Destroy: do == "removed"})
		b.absent = true
	case "rename":
		b.address = renamed(b.address)
		// Terraform rejects a moved block whose source address is still declared, and tells the
		// user to remove the block.
		p.moved = slices.DeleteFunc(p.moved, func(m terraform.Move) bool { return m.From == b.address })
	case "move":
		p.moved = append(p.moved, terraform.Move{From: b.address, To: renamed(b.address)})
		b.address = renamed(b.address)
	case "count": // count becomes for_each
		b.address = strings.TrimSuffix(b.address, "[0]") + `["it"]`
	case "taint":
		p.state = p.state.Taint(b.address)
	case "untaint":
		p.state = p.state.Untaint(b.address)
	case "rm":
		p.state = p.state.Forget(b.address)
	case "failing":
		b.fail = !b.fail
	case "first":
		b.firstCreate = !b.firstCreate
	case "set", "unset":
		return p.set(b, words)
	default:
		return errors.New("a person does not " + do)
	}
	return nil
}

// renamed alternates the resource name between x and y.
func renamed(address string) string {
	if name, ok := strings.CutSuffix(address, ".x"); ok {
		return name + ".y"
	}
	return address[:strings.Index(address, ".")] + ".x"
}

// set changes an argument. A value that begins with ? is unknown until apply, and a value that
// begins with @ names a current fingerprint. keys_wo 1>2 is key 1 in the plan and key 2 in the
// apply.
func (p *person) set(b *block, words []string) error {
	if len(words) == 1 {
		delete(b.values, words[0])
		return nil
	}
	if len(words) != 2 {
		return errors.New("set needs an argument and a value")
	}
	text, unknown := strings.CutPrefix(words[1], "?")
	if which, ok := strings.CutPrefix(text, "@"); ok {
		s, err := p.env.takeSnapshot()
		if err != nil {
			return err
		}
		text = p.fingerprint(s, which)
	}
	var value any = text
	switch words[0] {
	case "store":
		value = p.env.storeValue(strings.TrimSuffix(text, "?"))
	case "rotate_when_changed":
		value = map[string]any{"on": text}
	case "labels", "annotations":
		value = map[string]any{"team": text}
	case "state_dir":
		value = p.env.root + "/" + text
	case "publish_rotations", "mint_if_absent", "keep_previous_key", "allow_new_cluster":
		value = text == "true"
	case "keys_wo":
		atPlan, atApply, changes := strings.Cut(text, ">")
		value = []any{p.suppliedKey(atPlan)}
		if changes {
			value = terraform.Changing{AtPlan: value, AtApply: []any{p.suppliedKey(atApply)}}
		}
	}
	if unknown {
		value = terraform.Unknown{Value: value}
	}
	b.values[words[0]] = value
	return nil
}

// suppliedKey derives a key for keys_wo from its name, and registers it as a secret.
func (p *person) suppliedKey(name string) string {
	key := sha256.Sum256([]byte(p.env.salt + name))
	p.env.history.registerKey(string(key[:]))
	return base64.StdEncoding.EncodeToString(key[:])
}

// fingerprint resolves an @ value: "local" is the host's authority, "host-b" is that of host b, "published" is
// the store's authority, and "second" is the Secret's second key. The default is the accepted key in the state.
func (p *person) fingerprint(s *snapshot, which string) string {
	switch which {
	case "local":
		return s.hosts[p.name].Fingerprint
	case "host-b":
		return s.hosts["b"].Fingerprint
	case "second":
		if list := s.secrets[p.cluster+"/kube-system"].keys; len(list) > 1 {
			return list[1]
		}
	case "published":
		return s.published[storeName(p.blocks["authority"].values["store"])].fingerprint
	}
	for _, o := range stateObjects(p.state, secretType) {
		return o.text("primary_key_fingerprint")
	}
	return ""
}

// during schedules a competing writer's step right before a request of the next run.
func (p *person) during(words []string) error {
	operation, nth, _ := strings.Cut(words[0], ":")
	matches := 0
	p.failures = injectedFailures{decide: func(r network.Request) network.Fault {
		if r.Operation != operation {
			return network.Fault{}
		}
		if matches++; fmt.Sprint(matches) == nth {
			p.env.writeConcurrently(words[1:])
		}
		return network.Fault{}
	}}
	if len(words) < 3 {
		return errors.New("during needs OPERATION:NTH and a step of somebody else")
	}
	return nil
}
