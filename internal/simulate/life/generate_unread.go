package life

// seedsPerBlock is the length of a block of seeds. In every second block, the provider often cannot
// read: a refresh fails and is saved, or aws.metadata_only is set. Such steps need a particular
// set-up and order, which the other blocks' independent choices would rarely produce.
const seedsPerBlock = 80

// limitReading chooses how the provider's reads are limited in a scenario.
func (g *generator) limitReading() {
	g.failsRefreshes = true
	if g.names[0] == "authority" && g.IntN(2) == 0 {
		g.metadataOnly, g.failsRefreshes = true, g.IntN(3) == 0
		g.store = g.pick("sm", "sm", "sm", "sm", g.store)
	}
}

// prepareLimits adds the arguments with which the scenario's limits take effect.
func (g *generator) prepareLimits(who string) {
	if g.metadataOnly && g.IntN(5) > 0 {
		g.add("%s unset authority state_dir", who)
	}
	if g.failsRefreshes && g.names[0] == "secret" {
		g.add("%s connect %s", who, g.pick("kubeconfig", "kubeconfig", "kubeconfig", "kubeconfig", "token", "provider"))
		if g.IntN(3) == 0 {
			g.add("%s set secret keys_wo 1", who)
		}
	}
}

// switchRole sometimes turns aws.metadata_only on or off for the following runs.
func (g *generator) switchRole(who string) {
	if g.metadataOnly && g.IntN(4) > 0 {
		g.add("%s metadata-only %s", who, g.pick("variable", "variable", "argument", "off", "off"))
	}
}

// failedRefresh adds a failed refresh that is saved to the state, between foreign changes.
func (g *generator) failedRefresh(who string) {
	name := g.names[g.IntN(len(g.names))]
	if g.IntN(2) == 0 { // the state records a change that no apply has accepted
		g.foreignChange(who, name, "rotate", "rotate", "rotate", "append", "delete")
		g.add("%s apply -refresh-only", who)
	}
	if g.IntN(3) == 0 {
		g.foreignChange(who, name, "rotate", "delete", "remake")
	}
	restore := g.outage(who, name)
	for more := true; more; more = g.IntN(4) == 0 {
		g.add("%s apply -refresh-only", who)
	}
	if g.IntN(4) == 0 {
		g.run(who)
	}
	g.add("%s", restore)
	if g.IntN(4) > 0 {
		g.foreignChange(who, name, "delete", "delete", "delete", "empty", "rotate", "remake")
	}
	if name == "secret" && g.IntN(5) == 0 {
		g.add("%s connect %s", who, g.pick("kubeconfig", "kubeconfig-again", "token", "provider"))
	}
}

// foreignChange changes the authority, or does one of secretActs to the Secret.
func (g *generator) foreignChange(who, name string, secretActs ...string) {
	switch {
	case name == "secret":
		g.add("east/kube-system %s", g.pick(secretActs...))
	case g.IntN(2) == 0:
		g.add("store-%s %s", g.store, g.pick("delete", "stranger"))
	default:
		g.rotateElsewhere(g.pick(who, "b", "b"))
	}
}

// outage makes the resource unreadable, and returns the step that ends the outage.
func (g *generator) outage(who, name string) (restore string) {
	switch kind := g.IntN(5); {
	case kind == 0:
		g.add("%s provider unknown", who)
		return who + " provider known"
	case name == "authority" && (kind < 3 || g.store == "file"):
		side := g.pick("store-"+g.store, "store-"+g.store, "billet-"+who)
		g.add("%s backup", side)
		g.add("%s corrupt", side)
		return side + " restore"
	}
	g.add("%s outage %s", who, g.pick("refused", "failing", "cut"))
	return who + " outage none"
}
