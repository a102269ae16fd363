package life

// check holds a run to every rule.
func (w *world) check(r *run) *Failure {
	for _, rule := range []func(*run) *Failure{
		w.checkPlan, w.checkSecrets, w.checkHosts, w.checkPublished, w.checkShown, w.checkClaims,
		w.checkFaults, w.checkOrigin, w.checkSilence, w.checkTime, w.checkForeseen, w.checkIdentity,
		w.checkState, w.checkLeft, w.checkPromised, w.checkStoreOnly, w.checkStays,
	} {
		if failure := rule(r); failure != nil {
			return failure
		}
	}
	return nil
}
