// Package awsclient turns the settings of the aws object into clients of one AWS account.
//
// It never looks for credentials before somebody asks for the account, it never dials another
// address than the endpoints set, once any is, and no request, answer or credential reaches a log.
package awsclient
