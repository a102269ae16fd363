// Package credproc runs the programs of users that print credentials: without a terminal on which they
// could wait for an answer, with bounded memory, and with their standard output never shown.
package credproc
