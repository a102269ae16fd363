package life

// intrude is somebody else's step in the middle of a run.
func (w *world) intrude(words []string) {
	if err := w.outside(words); err != nil {
		return
	}
	s, err := w.look()
	if err != nil {
		w.readErr.Store(&err)
		return
	}
	if w.running != nil {
		w.usedNow(s)
		w.running.intruded = s
	}
}

// checkRace is for somebody else's publication in the middle of a run.
func (w *world) checkRace(r *run) *Failure {
	if r.diags.HasErrors() {
		return nil
	}
	for _, place := range places {
		theirs, ours := r.intruded.published[place], r.left.published[place]
		if place == "ssm" && ours.fingerprint == "" {
			continue // it deletes whatever is there, and nothing of it can be found afterwards
		}
		if one := r.publisher(place); one != nil &&
			names(argument(*one, "allow_replacing_published"), theirs.fingerprint) {
			continue // whoever put it there, its replacement is allowed
		}
		if theirs.fingerprint != "" && theirs != r.seen.published[place] && theirs != ours {
			return broken(RuleRace, "%s was published at %s meanwhile and is overwritten by %s, and the "+
				"run ended well", theirs.fingerprint, place, ours.fingerprint)
		}
	}
	return nil
}
