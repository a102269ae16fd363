package life

// check returns the first rule that the run violates, or nil. After an apply, check also records
// what the rules need to know about the saved state.
func (env *environment) check(r *run) *Failure {
	for _, rule := range []func(*run) *Failure{
		env.checkPlan, env.checkRecordedKey, env.checkSecrets, env.checkHosts, env.checkPublished, env.checkKeyLeak, env.checkClaims,
		env.checkProviderBugs, env.checkOrigin, env.checkDriftReported, env.checkTime, env.checkPlanPredictsRefusal, env.checkIdentity,
		env.checkState, env.checkGoroutineLeak, env.checkPlannedMint, env.checkStoreOnly, env.checkStays,
		env.checkRefreshed, env.checkFailedRefreshIsDrift, env.checkNothingForgotten, env.checkMetadataOnly,
	} {
		if failure := rule(r); failure != nil {
			return failure
		}
	}
	if r.applies {
		r.who.recordLiveKey(r)
		r.who.recordFailedRefreshes(r)
		r.who.recordValueSeen(r)
	}
	return nil
}
