package situation_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// reader has a message, knows the truth, and has given the right inputs.
type reader struct {
	truth
	message advice.Message
	// firstIsTrue is what "Otherwise" refers to.
	firstIsTrue bool
}

// row returns the authorities in the message's facts. A reader cannot ask about a fingerprint that is
// not printed.
func (r reader) row(labels ...string) (c content) {
	for _, fact := range r.message.Facts {
		if slices.Contains(labels, fact.Label) {
			c += contentOf(fact.Value)
		}
	}
	return c
}

// clause is a phrase of an option, with its meaning: a condition, an action, or neither.
type clause struct {
	phrase string
	holds  func(reader) bool
	act    action
	// withSigners means that the controller of the action also holds every signer.
	withSigners bool
	// anyStage means that the phrase asks only for a controller that holds the signers.
	anyStage bool
}

// action returns the next run of the system, which may be on a different controller.
type action func(s system, line string) attempt

type attempt struct {
	system
	consents wireshare.Settings
	onPeer   bool
}

func never(reader) bool { return false }

func retiredIsUnused(r reader) bool { return !r.signers.hasAny(r.row("Retired")) }
func retiredIsSecret(r reader) bool { return !r.leaked.hasAny(r.row("Retired")) }

// vocabulary has every phrase that an option may use, the longest first.
var vocabulary = slices.SortedFunc(slices.Values(slices.Concat(conditions, questions(), actions, remarks())),
	func(a, b clause) int { return cmp.Compare(len(b.phrase), len(a.phrase)) })

var conditions = []clause{
	{phrase: "Unless you are undoing the rotation", holds: func(r reader) bool { return !r.undoing }},
	{phrase: "To publish every rotation of this host", holds: func(r reader) bool { return !r.undoing }},
	{phrase: "you are undoing the rotation", holds: func(r reader) bool { return r.undoing }},
	{phrase: "no node still uses the retired authority", holds: retiredIsUnused},
	{phrase: "a different host has retired that authority, and no node still uses it", holds: retiredIsUnused},
	{phrase: "the retired authority has not leaked", holds: retiredIsSecret},
	{phrase: "unless a different controller has retired the store's previous authority",
		holds: func(r reader) bool { return !r.leaked.hasAny(r.row("Store previous")) }},
	{phrase: "Otherwise, if", holds: func(r reader) bool { return !r.firstIsTrue }},
	{phrase: "a different controller holds the authority that signed the nodes' certificates",
		holds: func(r reader) bool { return r.row("Accepted", "Accepted previous").hasAll(r.signers) }},
	{phrase: "this is the wrong host or", holds: never},
	{phrase: "Only for a new deployment", holds: never},
}

func questions() (all []clause) {
	rows := func(labels ...string) func(reader) content {
		return func(r reader) content { return r.row(labels...) }
	}
	for name, held := range map[string]func(reader) content{
		"this host's authority": rows("This host"), "either of this host's authorities": rows("This host", "Host previous"),
		"the published authority": rows("Published"), "either published authority": rows("Published", "Store previous"),
		"the accepted authority": rows("Accepted"), "either accepted authority": rows("Accepted", "Accepted previous"),
		"the last published authority":                  rows("Last published"),
		"the last published or last previous authority": rows("Last published", "Last previous"),
		"the expected authority (or its predecessor)": func(r reader) content {
			return r.row("Expected") + predecessors[r.row("Expected")]
		},
	} {
		all = append(all,
			clause{phrase: "the nodes have certificates from " + name, holds: func(r reader) bool { return held(r).hasAll(r.sample) }},
			clause{phrase: "every node's certificate is from " + name, holds: func(r reader) bool { return held(r).hasAll(r.signers) }})
	}
	return all
}

var actions = []clause{
	{phrase: "set:", act: pastes},
	{phrase: "run with your other flags:", act: pastes},
	{phrase: "repeat the command with this value instead:", act: pastes},
	{phrase: "run on a controller that holds it:", act: publishesFrom(func(s system) content { return s.expected.current() })},
	{phrase: "run on the latest-stage controller that holds every signer:",
		act: publishesFrom(func(s system) content { return s.expected }), withSigners: true, anyStage: true,
		holds: func(r reader) bool {
			expected := r.row("Expected", "Accepted")
			return (expected + predecessors[expected]).hasAll(r.signers)
		}},
	{phrase: "publish from a host that holds it", act: publishesFrom(func(s system) content { return s.earlier.current() })},
	{phrase: "publish from the latest-stage controller that holds every signer", act: publishesFrom(func(s system) content { return s.earlier }),
		anyStage: true},
	{phrase: "publish there", act: publishesFrom(func(s system) content { return s.expected }), anyStage: true},
	{phrase: "publish from that host", act: publishesFrom(func(s system) content { return s.store.current() })},
	{phrase: "this controller is new, or has lost its files, run adopt", act: adoptsAnew},
}

// remarks are the joining words, the checks of the inputs, and the explanations.
func remarks() (all []clause) {
	for _, phrase := range []string{"If", "Only if", "and", "then", "Check", "Then check", "the host", "--state-dir", "state_dir",
		"--store", "the store's path", "correct it", "they are right", "the store is right", "the inputs are right",
		"that this is the right host with its disk mounted", "To finish a destroy, add -refresh=false",
		"--fingerprint, which may be another deployment's, or out of date after a rotation or an undo",
		"any node has a certificate from the expected authority, that authority was overwritten or rolled back",
		"Otherwise this host missed a rotation, was restored, or minted its own authority",
		"this host missed a rotation, was restored or minted its own authority, or someone overwrote the store",
		"either someone overwrote the store, or this host and --fingerprint missed a rotation",
		"Check the nodes that connect to this host", "A node's certificate shows which authority to keep",
		// Both sides are empty, so these steps can replace nothing.
		"the deployment has nodes, publish from a controller that holds their authority, or restore a backup",
		"run terraform apply once with mint_if_absent = true, and then set it to false. An imported or moved resource never mints",
	} {
		all = append(all, clause{phrase: phrase})
	}
	return all
}

func pastes(s system, line string) attempt {
	next := attempt{system: s}
	words := strings.Fields(strings.NewReplacer("--", "", "-", "_", `"`, "", " =", "").Replace(line))
	for at, word := range words {
		switch word {
		case string(adopt), string(publish):
			next.tool = tool(word)
		case "fingerprint":
			next.expected = contentOf(words[at+1])
		case wireshare.AllowReplacingLocal:
			next.consents.AllowReplacingLocal = words[at+1]
		case wireshare.AllowReplacingPublished:
			next.consents.AllowReplacingPublished = words[at+1]
		case wireshare.PublishRotations:
			next.consents.PublishRotations = true
		}
	}
	return next
}

// publishesFrom runs the line on a different controller. Without a line, the reader also gives the consent
// that publish asks for.
func publishesFrom(peer func(system) content) action {
	return func(s system, line string) attempt {
		next := pastes(system{tool: publish, host: peer(s), store: s.store, named: s.named}, line)
		next.onPeer = true
		if line == "" {
			next.consents.AllowReplacingPublished = s.store.previous().fingerprint()
		}
		return next
	}
}

func adoptsAnew(s system, _ string) attempt {
	s.host = ""
	if !s.isTerraform() {
		s.tool = adopt
	}
	return attempt{system: s}
}

// parse splits the whole text of an option into known phrases.
func parse(text string) (clauses []clause, err error) {
	for rest := text; rest != ""; rest = strings.TrimLeft(rest, ",. ") {
		at := slices.IndexFunc(vocabulary, func(c clause) bool { return strings.HasPrefix(rest, c.phrase) })
		if at < 0 {
			return nil, fmt.Errorf("the vocabulary has no meaning for %q", rest)
		}
		clauses, rest = append(clauses, vocabulary[at]), rest[len(vocabulary[at].phrase):]
	}
	return clauses, nil
}

// attempts returns the step of each option whose conditions are all true.
func (r reader) attempts(s system) (all []attempt, err error) {
	for _, option := range []advice.Option{r.message.First, r.message.Second} {
		clauses, err := parse(option.Text)
		if err != nil {
			return nil, err
		}
		isTrue := !slices.ContainsFunc(clauses, func(c clause) bool { return c.holds != nil && !c.holds(r) })
		for _, c := range clauses {
			if isTrue && c.act != nil {
				next := c.act(s, option.Line)
				if c.withSigners {
					next.host += r.signers.without(next.host)
				}
				if next.onPeer && r.controller != "" {
					if !c.anyStage && next.host != r.controller {
						return nil, fmt.Errorf("no controller holds %s", next.host)
					}
					next.host = r.controller
				}
				all = append(all, next)
			}
		}
		r.firstIsTrue = isTrue
	}
	return all, nil
}
