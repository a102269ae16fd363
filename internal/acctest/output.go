package acctest

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Output returns the standard output, followed by the standard error.
func (r Run) Output() string { return string(slices.Concat(r.Stdout, r.Stderr)) }

// RunRecorded is Run, and appends the output to printed.log in the directory, so that a search for
// leaked secrets also covers what Terraform printed.
func (t *Terraform) RunRecorded(ctx context.Context, arguments ...string) (Run, error) {
	run, err := t.Run(ctx, arguments...)
	if err != nil {
		return run, err
	}
	log, err := os.OpenFile(filepath.Join(t.Directory, "printed.log"),
		os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return run, err
	}
	_, err = log.WriteString(run.Output())
	return run, errors.Join(err, log.Close())
}

// Diagnostic is an error or a warning as Terraform prints it with -json, without line wrapping.
type Diagnostic struct {
	Severity, Summary, Detail string
	Snippet                   struct{ Context, Code string }
}

// Diagnostics returns the diagnostics in the output of a command that ran with -json.
func Diagnostics(output string) []Diagnostic {
	var found []Diagnostic
	for line := range strings.Lines(output) {
		var event struct{ Diagnostic *Diagnostic }
		// Standard error is not JSON, and the output may include it.
		if json.Unmarshal([]byte(line), &event) == nil && event.Diagnostic != nil {
			found = append(found, *event.Diagnostic)
		}
	}
	return found
}

// Change is what a plan does to one resource instance.
type Change struct {
	Actions       []string
	Before, After map[string]any
	AfterUnknown  map[string]any `json:"after_unknown"`
}

// PlannedChanges parses the output of terraform show -json PLAN into changes by address.
func PlannedChanges(output string) (map[string]Change, error) {
	var plan struct {
		ResourceChanges []struct {
			Address string
			Change  Change
		} `json:"resource_changes"`
	}
	if err := json.Unmarshal([]byte(output), &plan); err != nil {
		return nil, err
	}
	changes := map[string]Change{}
	for _, resource := range plan.ResourceChanges {
		changes[resource.Address] = resource.Change
	}
	return changes, nil
}

// StateAttributes parses the output of terraform show -json into the attributes of the root
// module's resource instances, by address.
func StateAttributes(output string) (map[string]map[string]any, error) {
	var state struct {
		Values struct {
			RootModule struct {
				Resources []struct {
					Address string
					Values  map[string]any
				}
			} `json:"root_module"`
		}
	}
	if err := json.Unmarshal([]byte(output), &state); err != nil {
		return nil, err
	}
	attributes := map[string]map[string]any{}
	for _, resource := range state.Values.RootModule.Resources {
		// Terraform lists a deposed object after the current one, under the same address.
		if _, listed := attributes[resource.Address]; !listed {
			attributes[resource.Address] = resource.Values
		}
	}
	return attributes, nil
}
