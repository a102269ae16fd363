package terraform

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
)

// Diagnostic is one error or warning of a run.
type Diagnostic struct {
	// Address is the resource that the diagnostic concerns, if any.
	Address string
	// Core is true if Terraform, rather than the provider, produced the diagnostic.
	Core bool
	// ProviderBug is true if Terraform reports the error as a bug in the provider. No run may
	// produce such an error.
	ProviderBug bool
	*tfprotov6.Diagnostic
}

// Diagnostics holds a run's errors and warnings in the order reported.
type Diagnostics []Diagnostic

// HasErrors reports whether any diagnostic is an error.
func (d Diagnostics) HasErrors() bool {
	for _, one := range d {
		if one.Severity == tfprotov6.DiagnosticSeverityError {
			return true
		}
	}
	return false
}

// HasError reports whether an error's summary contains one of the phrases. A test of a refusal uses
// HasError, because HasErrors is also true after an unrelated error.
func (d Diagnostics) HasError(phrases ...string) bool {
	for _, one := range d {
		for _, phrase := range phrases {
			if one.Severity == tfprotov6.DiagnosticSeverityError && strings.Contains(one.Summary, phrase) {
				return true
			}
		}
	}
	return false
}

// ProviderBugs returns the errors that Terraform reports as bugs in the provider.
func (d Diagnostics) ProviderBugs() Diagnostics {
	var found Diagnostics
	for _, one := range d {
		if one.ProviderBug {
			found = append(found, one)
		}
	}
	return found
}

// String renders what a user would have seen, for test failure messages.
func (d Diagnostics) String() string {
	var text strings.Builder
	for _, one := range d {
		fmt.Fprintf(&text, "%s: %s: %s: %s\n", one.Severity, one.Address, one.Summary, one.Detail)
	}
	return text.String()
}

// fromProvider converts a response's diagnostics, and adds an error if the call itself failed.
func fromProvider(address string, from []*tfprotov6.Diagnostic, err error) Diagnostics {
	var all Diagnostics
	for _, one := range from {
		all = append(all, Diagnostic{Address: address, Diagnostic: one})
	}
	if err != nil {
		all = append(all, coreError(address, "Plugin did not respond", err.Error())...)
	}
	return all
}

func coreError(address, summary, detail string) Diagnostics {
	return Diagnostics{{Address: address, Core: true, Diagnostic: &tfprotov6.Diagnostic{
		Severity: tfprotov6.DiagnosticSeverityError, Summary: summary, Detail: detail,
	}}}
}

// providerBug returns an error that Terraform reports as a bug in the provider.
func providerBug(address, summary, detail string) Diagnostics {
	diags := coreError(address, summary, detail)
	diags[0].ProviderBug = true
	return diags
}

func providerBugs(address, summary string, details []string) Diagnostics {
	var all Diagnostics
	for _, detail := range details {
		all = append(all, providerBug(address, summary, detail)...)
	}
	return all
}
