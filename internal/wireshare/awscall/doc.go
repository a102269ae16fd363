// Package awscall is what the AWS stores have in common: errors that name the call, its subject and
// the service's last response, the record of an operation's writes, and bounded waiting.
//
// The client has classified and redacted each error before a store sees it. The stores ask package
// failure for the cause and the outcome, and Code for the service's error code.
//
// # Stale reads
//
// AWS can answer with an older version, even after an earlier read has shown the newer version. An
// error that a stale read can cause says that AWS may be lagging. The stores meet four cases:
//
//   - The read after a publish does not show the new version. [Confirm] reads again after each of
//     [Delays], and then reports that the version was written but is not visible yet.
//   - A request within a publish does not find a version or a store that must exist. [WhileLagging]
//     repeats the request after the same delays.
//   - GetSecretValue and DescribeSecret disagree on whether a value exists. ReadAuthority and
//     describeVisible in secretsmanagerstore read again briefly, and then fail. The store counts as
//     empty only if both calls agree.
//   - A publish was decided from an older version. AWS refuses the conditional move in
//     secretsmanagerstore/move.go, and the next round of wireshare's converge may only repeat the
//     decision. For a host command, restedOnStaleRead also accepts a store that already shows the
//     rotation.
package awscall
