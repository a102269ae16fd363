// Package memberlist implements billet_memberlist_secret (resource, data source and list) and the
// ephemeral billet_memberlist_keys. Package keys decides which key may be written.
//
// "The Terraform layer" in DESIGN.md defines the terms that this package uses.
// transitions.go says what each step leaves in state and private state.
//
// # What an update is planned from
//
// [lifecycle.RefreshStatus] says how the state was read:
//
//	RefreshStatus         Live attributes            The plan
//	Refreshed             current                    decides from the state
//	ConnectionChanged     may be of another cluster  reads
//	WriteOnlyCredentials  from the last apply        reads, with the write-only credentials
//	ConnectionUnusable    null                       reads
//	ConnectionFailed      null                       reads through a changed connection, or fails
//	ConnectionUnknown     null                       leaves the checks to apply
//
// Under Refreshed, if no refresh ran, a read through the resource's own connection confirms an
// empty or refused plan. The configuration overrides the table in two cases: the plan reads through
// new write-only credentials, and leaves the checks to apply if the connection is unknown.
//
// # Restores and replacements
//
//   - Only refusals offer a restore. A changed key may be an undo or an escape from a leak, so a
//     plan that accepts that key offers no restore.
//   - A restore only restores. The agents' key comes back first, and a pending promote_key stays
//     unspent for the next apply. If the restored key was never accepted, promote_key is spent,
//     because the promotion would undo another writer's rotation.
//   - A replacement never rotates, and fails if asked to. Under create_before_destroy, the create
//     knows nothing of the old instance.
//
// # Lines to paste
//
// A refusal prints the line that accepts the live key only if the run has not reached a different
// place than the last apply. No refusal prints a line that overwrites a valid key: the linked
// section does that, after a check of the cluster. situation_test.go checks both rules.
//
// # Requests
//
// A plan sends one GET per Secret. Apply reads again, then sends a POST, or a PUT or DELETE that is
// conditional on the version read. Four arguments add requests:
//
//   - allowed_cluster_uids adds one namespace GET per cluster and run.
//   - allow_new_cluster adds one namespace GET per resource in plan and in apply, even with
//     -refresh=false.
//   - hold_for adds a WATCH after the apply, and a GET at its start and after each change of the
//     Secret. A restore adds a POST or a PUT, and a watch that cannot continue adds a LIST.
//   - require_healthy_agents adds the requests of package agents, and only for a key change that it
//     checks. The plan checks once. Apply checks twice before the write, and then waits.
package memberlist
