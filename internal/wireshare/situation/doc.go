// Package situation explains a refusal of package wireshare, for Terraform and for the host commands.
// Of names the situation, and Explain holds each situation's whole text.
//
// Most refusals have two causes: something is damaged, or an input names a different, healthy system.
// Only the nodes' certificates decide between two authorities, because a controller may have been
// restored from a snapshot, or may have minted its own authority.
//
// # Lines to paste
//
// situation_test.go checks when a message may print a line:
//
//   - A line that follows a rotation, only if one side holds or names the other side's authority.
//   - A line that replaces a host's files, only if the host has the deployment's ID, and the store
//     is the state's store or holds the expected authority.
//   - A line that overwrites the store, only if the state shows that this store held the accepted
//     authority, and the line publishes only that authority or its successor.
//
// # Conditions
//
// An option's condition follows from what its step would change. A side's authority includes its
// previous authority.
//
//   - To choose between unrelated authorities, or to fill an empty place, the nodes must have
//     certificates from the side that is kept.
//   - To follow a rotation and drop nothing, the reader must not be undoing the rotation.
//   - To drop an authority of a rotation, no node may still use that authority. Nodes renew over
//     months, so a few nodes do not show this.
//   - To bring back a retired authority, that authority must not have leaked.
//
// A message can apply the last two rules only to a rotation that the run can see. In billet
// v0.3.24, a certificate names no predecessor, so the old and the new authority look unrelated once
// no place has their overlap. The linked section covers that case.
//
// rotation_test.go lists the states of the host, the store, the expected authority and the nodes,
// and follows every option whose condition is true. The test fails on an unknown phrase, so give a
// reworded option its meaning in reader_test.go.
package situation
