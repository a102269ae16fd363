package life

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// RefreshFirst is the step that switches a scenario to terraform.RefreshThenPlan.
const RefreshFirst = "a refresh-first"

// Steps generates the scenario for a seed.
func Steps(seed uint64) []string {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), store: "file"}
	g.store = g.pick("file", "file", "sm", "ssm")
	g.names = []string{"secret"}
	switch g.IntN(9) {
	case 0, 1, 2, 3:
		g.names = []string{"authority"}
	case 4:
		g.names = []string{"secret", "authority"}
	}
	if (seed-1)/seedsPerBlock%2 == 1 {
		g.limitReading()
	}
	g.twoPeople = g.IntN(4) == 0
	if g.IntN(20) == 0 {
		g.add("a log")
	}
	if seed/2%2 == 1 {
		g.add("a reverse")
	}
	g.begin("a")
	if g.twoPeople {
		g.begin("b")
	}
	for range 1 + g.IntN(4) {
		g.round()
	}
	g.add("a settle")
	if g.IntN(4) == 0 {
		g.add("a end")
	}
	if g.IntN(2) == 0 {
		return append([]string{RefreshFirst}, g.steps...)
	}
	return g.steps
}

type generator struct {
	*rand.Rand
	steps     []string
	store     string
	names     []string
	twoPeople bool
	// failsRefreshes and metadataOnly enable the steps of generate_unread.go.
	failsRefreshes, metadataOnly bool
}

func (g *generator) add(format string, args ...any) {
	g.steps = append(g.steps, fmt.Sprintf(format, args...))
}

func (g *generator) pick(words ...string) string { return words[g.IntN(len(words))] }

// begin adds a person's first configuration and run. Keys and authorities may already exist.
func (g *generator) begin(who string) {
	for _, name := range g.names {
		g.add("%s add %s", who, name)
		if name == "authority" {
			g.add("%s set authority store %s", who, g.store)
			if g.IntN(3) == 0 {
				g.add("%s unset authority state_dir", who)
			}
			if g.IntN(3) == 0 {
				g.add("billet-%s start", who)
			}
			if g.IntN(3) == 0 {
				g.add("%s set authority deletion_policy delete_published", who)
			}
			if g.IntN(3) == 0 {
				g.add("%s set authority publish_rotations true", who)
			}
			continue
		}
		if g.IntN(4) == 0 {
			g.add("east/kube-system create")
		}
		g.add("%s set secret namespace kube-system", who)
		if g.IntN(2) == 0 {
			g.add("%s set secret deletion_policy delete", who)
		}
		if g.IntN(2) == 0 {
			g.add("%s set secret rotate_when_changed 1", who)
		}
		if g.IntN(8) == 0 {
			g.add("%s failing secret", who)
		}
	}
	g.prepareLimits(who)
	g.run(who)
}

// round adds one or more events, followed by a Terraform run.
func (g *generator) round() {
	who := "a"
	if g.twoPeople && g.IntN(3) == 0 {
		who = "b"
	}
	more := true
	if g.failsRefreshes && g.IntN(3) > 0 {
		g.failedRefresh(who)
		more = g.IntN(2) == 0
	}
	for ; more; more = g.IntN(5) < 2 {
		g.event(who)
	}
	g.switchRole(who)
	if g.metadataOnly && g.IntN(2) == 0 {
		g.add("%s %s -refresh-only", who, g.pick("plan", "apply"))
	}
	g.run(who)
}

func (g *generator) event(who string) {
	name := g.names[g.IntN(len(g.names))]
	switch g.IntN(7) {
	case 0, 1:
		if name == "secret" {
			g.add("%s %s", g.pick("east/kube-system", "east/kube-system", "east/antrea"), g.pick("rotate",
				"append", "empty", "label", "delete", "delete", "remake", "create", "backup", "restore",
				"remember", "return", "revert", "hold", "freeze"))
		} else {
			g.host(who)
		}
	case 2, 3:
		g.edit(who, name)
	case 4:
		g.stateSurgery(who, name)
	case 5:
		g.add("%s paste", who)
	default:
	}
}

func (g *generator) host(who string) {
	if g.IntN(5) == 0 || g.metadataOnly && g.IntN(2) == 0 {
		g.rotateElsewhere(who)
		return
	}
	if g.IntN(3) == 0 {
		g.add("store-%s %s", g.store, g.pick("delete", "backup", "restore", "a", "b", "stranger"))
		return
	}
	g.add("billet-%s %s", who, g.pick("start", "rotate", "rotate", "retire", "reissue", "lose", "wipe",
		"backup", "restore", "undo"))
}

// rotateElsewhere adds a rotation or retirement by a controller that Terraform does not manage.
func (g *generator) rotateElsewhere(who string) {
	g.add("store-%s adopt-%s", g.store, who)
	g.add("billet-%s %s", who, g.pick("rotate", "rotate", "retire"))
	g.add("store-%s %s", g.store, who)
}

func (g *generator) edit(who, name string) {
	if name == "secret" {
		g.add("%s set secret %s", who, g.pick("rotate_when_changed 1", "rotate_when_changed 2",
			"rotate_when_changed ?3", "deletion_policy delete", "deletion_policy retain",
			"namespace ?kube-system", "namespace antrea", "namespace ?antrea", "namespace kube-system",
			"labels x", "labels", "primary_key_fingerprint @key", "primary_key_fingerprint",
			"keep_previous_key true", "keep_previous_key false", "promote_key @second", "promote_key",
			"keys_wo 1", "keys_wo 2", "keys_wo", "hold_for 30s", "annotations x",
			"allow_replacing_key @key", "allow_replacing_key"))
		return
	}
	g.add("%s set authority %s", who, g.pick("store "+g.store, "store file", "store file-again",
		"store file-other", "store sm", "store sm-region", "store ssm", "store ssm-region",
		"store ?"+g.store, "state_dir a", "state_dir b", "state_dir a/.", "state_dir ?"+who,
		"state_dir", "state_dir", "state_dir "+who, "store ?file-other",
		"deployment ?"+deployment, "deletion_policy delete_published", "deletion_policy retain",
		"publish_rotations true", "publish_rotations false", "mint_if_absent false",
		"allow_replacing_published @published", "allow_replacing_local @local",
		"allow_replacing_published", "allow_replacing_local"))
}

// stateSurgery adds a step that changes the state or a resource's address.
func (g *generator) stateSurgery(who, name string) {
	do := g.pick("rename", "rename", "move", "taint", "untaint", "failing", "first", "drop", "add",
		"removed", "forget", "rm", "cluster", "lost")
	switch do {
	case "cluster":
		g.add("%s cluster %s", who, g.pick("east", "east", "west"))
	case "lost":
		g.add("%s lost", who)
	case "drop", "removed", "forget":
		g.add("%s %s %s", who, do, name)
		g.run(who)
		g.add("%s add %s", who, name)
	default:
		g.add("%s %s %s", who, do, name)
	}
}

// run adds a Terraform command with random flags, sometimes with an injected failure.
func (g *generator) run(who string) {
	if g.IntN(4) == 0 {
		g.injectFailure(who)
	}
	var flags []string
	flag := func(one string, chance int) {
		if g.IntN(chance) == 0 {
			flags = append(flags, " "+one)
		}
	}
	flag("-refresh=false", 8)
	flag("-target="+g.names[0], 25)
	flag("-replace="+g.names[0], 25)
	flag("-killed", 20)
	all := strings.Join(flags, "")
	switch g.IntN(14) {
	case 0:
		g.add("%s plan%s", who, all)
	case 1:
		g.add("%s destroy%s", who, all)
	case 2, 3:
		g.add("%s save%s", who, all)
		if g.IntN(2) == 0 {
			g.round()
		}
		if g.names[0] == "secret" {
			g.add("east/kube-system %s", g.pick("remake", "append", "rotate", "delete"))
		} else {
			g.host(who)
		}
		g.switchRole(who)
		g.add("%s saved", who)
	default:
		g.add("%s apply%s", who, all)
		if g.IntN(4) == 0 {
			g.add("%s paste", who)
			g.add("%s apply", who)
		}
	}
}

// injectFailure adds a cluster policy, a failure or a competing write for the next run.
func (g *generator) injectFailure(who string) {
	if g.names[0] == "secret" && g.IntN(4) == 0 {
		g.add("east/kube-system %s", g.pick("deny", "quota", "mutate", "readonly", "calm", "calm"))
		return
	}
	switch g.IntN(6) {
	case 0:
		if g.names[0] == "authority" && g.IntN(3) == 0 {
			g.add("%s net full %d", who, 1+g.IntN(16))
			return
		}
		g.add("%s net %s %d", who, g.pick("die", "die-after"), 1+g.IntN(g.maxOperations()))
	case 1:
		g.add("%s net rate %d %d", who, 10+g.IntN(30), g.IntN(1000))
	case 2:
		g.competingWriter(who)
	default:
		write, read := g.requests()
		injected := g.pick("lost", "lost-500", "cut-after", "gateway-after", "torn-after", "hang-after",
			"unavailable-after", "failing", "late-after", "cut", "busy", "refused")
		if g.IntN(2) == 0 {
			g.add("%s net %s:1:%s", who, write, injected)
			return
		}
		g.add("%s net %s:1:%s %s:>%s:failing", who, write, injected, read, write)
	}
}

// maxOperations estimates how many requests and disk writes a run can make.
func (g *generator) maxOperations() int {
	if g.names[0] == "authority" {
		return 24
	}
	return 8
}

// requests picks a write operation and a read operation for the resource under test.
func (g *generator) requests() (write, read string) {
	if g.names[0] == "secret" {
		return g.pick("PUT", "POST", "DELETE"), "GET"
	}
	if g.store == "sm" {
		return g.pick("CreateSecret", "PutSecretValue", "UpdateSecretVersionStage", "DeleteSecret"),
			g.pick("GetSecretValue", "DescribeSecret")
	}
	return g.pick("PutParameter", "DeleteParameter"), "GetParameter"
}

func (g *generator) competingWriter(who string) {
	if g.names[0] == "secret" {
		g.add("%s during %s:%d east/kube-system %s", who, g.pick("GET", "PUT", "POST", "DELETE"),
			1+g.IntN(3), g.pick("rotate", "delete", "create", "append", "remake"))
		return
	}
	write, read := g.requests()
	g.add("%s during %s:%d store-%s %s", who, g.pick(write, read), 1+g.IntN(2), g.store,
		g.pick("stranger", "stranger", "b", "restore"))
}
