// Package terraform drives a provider's protocol 6 server as Terraform 1.11 drives it, in process,
// one request after the other and in an order that the caller chooses. It is a part of the tests:
// whole lives of objects, thousands a minute, without the CLI.
//
// A Core makes a new provider for every walk and alias, as the CLI starts a new process. Validate
// is the first walk of every run, Plan gives a plan that may be applied later, Apply applies it to
// the state that it was made for and refuses any other, Run is `terraform apply` or `terraform
// destroy`. State is a value: no run changes the one it was given.
//
// Core.OrphanOrder selects between the call orders of Terraform 1.11 and of later versions.
//
// Values of a configuration are plain Go values. Input stands for a root variable, which only the
// validate walk does not know, and Unknown for something that only apply gets to know.
//
// Deliberately not simulated: HCL, references, modules, backends, locks and workspaces;
// marks (a value that became sensitive plans no update here), prevent_destroy, replace_triggered_by,
// checks and conditions, destroy-time provisioners, provider_meta, deferred actions, generated
// configuration, mocks; the tolerance for providers of the legacy SDK; resource identity, which
// Terraform 1.11 does not ask for; a refinement of an unknown value; whether set elements of a planned
// value are those of the configuration (only their number is compared); the upgrade from another schema
// version, as every state here was written by the schema at hand.
//
// Held to the real CLI by TestAccTheCoreAsksWhatTerraformAsks, except for data sources, ephemeral
// resources, interruption, a provider that dies, blocks, and sets of objects: those were written
// from reading how Terraform does it and have no recording yet.
package terraform
