package hostcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Outcomes in addition to those of Publish and Adopt.
const (
	outcomeAgree  wireshare.Outcome = "agree"
	outcomeDiffer wireshare.Outcome = "differ"
	outcomeFailed wireshare.Outcome = "failed"
)

// report is a command's output. Scripts depend on the JSON field names.
type report struct {
	// Changed is also true after a failure that wrote something, or may have.
	Changed    bool              `json:"changed"`
	Outcome    wireshare.Outcome `json:"outcome"`
	Local      side              `json:"local,omitzero"`
	Published  side              `json:"published,omitzero"`
	MovedAside []string          `json:"moved_aside,omitempty"`
	Message    string            `json:"message,omitempty"`
	Warnings   []string          `json:"warnings,omitempty"`
	Error      string            `json:"error,omitempty"`
	// Store is KIND=PLACE. It is empty only if --store is missing or invalid.
	Store string `json:"store,omitempty"`
	// Region is empty for a file, and after a failure that came before the region was resolved.
	Region string `json:"region,omitempty"`
	// StoreCreated says that publish found no authority in the store.
	StoreCreated bool          `json:"store_created,omitempty"`
	Inaccessible *inaccessible `json:"inaccessible,omitempty"`
	keptReport
	// Sources says where restore found each key pair.
	Sources []wireshare.Origin `json:"sources,omitempty"`

	// refused means that Error already names the store, and says whether anything was written.
	refused bool
	// storeSettled means that the failure came after the store's step, whose outcome Error states.
	storeSettled bool
	// steps is the section of the manual for any other failure, except a mistake in the command line.
	steps advice.Section
}

// side describes the host or the store. The zero value means that the side was not read.
type side struct {
	// Stage is absent, unreadable, steady or rotating.
	Stage               string    `json:"stage"`
	Fingerprint         string    `json:"fingerprint,omitempty"`
	PreviousFingerprint string    `json:"previous_fingerprint,omitempty"`
	NotAfter            time.Time `json:"not_after,omitzero"`
}

func newSide(s wireshare.Side) side {
	stage := string(s.State)
	if s.Info.PreviousFingerprint != "" {
		stage = "rotating"
	} else if s.State == wireshare.Whole {
		stage = "steady"
	}
	return side{stage, s.Info.Fingerprint, s.Info.PreviousFingerprint, s.Info.NotAfter}
}

func (s side) String() string {
	if s.Fingerprint == "" {
		return s.Stage
	}
	text := fmt.Sprintf("%s, expires %s, %s", s.Fingerprint, s.NotAfter.Format(time.DateOnly), s.Stage)
	if s.PreviousFingerprint != "" {
		return text + " from " + s.PreviousFingerprint
	}
	return text + " (one authority, not rotating)"
}

func (o options) newReport(observation wireshare.Observation, warnings []wireshare.Warning) report {
	r := report{Local: newSide(observation.Local), Published: newSide(observation.Published),
		Inaccessible: newInaccessible(wirecert.FindInaccessible(o.stateDir), observation.Local, o.stateDir)}
	for _, warning := range warnings {
		if text := warningText(warning, o.stateDir); text != "" {
			r.Warnings = append(r.Warnings, text)
		}
	}
	return r
}

// redact cleans and tidies the fields that can quote a service, a program or a file.
func (r *report) redact(redactor *redact.Redactor) {
	r.Error = paste.Tidy(redactor.CleanMessage(r.Error))
	r.Message = paste.Tidy(redactor.CleanMessage(r.Message))
	r.Store = redactor.CleanMessage(r.Store)
	if r.Inaccessible != nil {
		r.Inaccessible.Remedy = paste.Tidy(redactor.CleanMessage(r.Inaccessible.Remedy))
	}
	for i, warning := range r.Warnings {
		r.Warnings[i] = paste.Tidy(redactor.CleanMessage(warning))
	}
}

func (r *report) exitStatus() int {
	switch r.Outcome {
	case outcomeFailed:
		return 1
	case outcomeDiffer:
		return 2
	}
	return 0
}

func (r *report) printProblems(w io.Writer) {
	for _, warning := range r.Warnings {
		fmt.Fprintf(w, "Warning: %s\n\n", warning)
	}
	if r.refused {
		fmt.Fprintf(w, "Error: %s\n", r.Error)
	} else if r.Error != "" {
		fmt.Fprintf(w, "Error: %s\n\n%s%s\n", r.Error, r.storeLine(), r.effect())
		if r.steps != "" && !strings.Contains(r.Error, advice.Guides) {
			fmt.Fprintf(w, "\nSteps: %s\n", r.steps)
		}
	}
}

// effect says whether a failed command wrote anything.
func (r *report) effect() string {
	switch {
	case r.Changed && r.storeSettled:
		return "Check this host with status before starting billet-server."
	case r.Changed:
		return "Something may have been written. Run status before starting billet-server."
	}
	return failure.NothingWritten
}

// storeLine names the store and its region, or is empty if the store is not known.
func (r *report) storeLine() string {
	switch {
	case r.Store == "":
		return ""
	case r.Region == "":
		return "Store:     " + r.Store + "\n"
	}
	return "Store:     " + r.Store + " in region " + r.Region + "\n"
}

func (r *report) printJSON(w io.Writer) error { return json.NewEncoder(w).Encode(r) }

func (r *report) printText(w io.Writer) error {
	var b strings.Builder
	if r.Error == "" {
		fmt.Fprintf(&b, "Outcome:   %s\nThis host: %s\nPublished: %s\n", r.Outcome, r.Local, r.Published)
		b.WriteString(r.storeLine())
		for _, source := range r.Sources {
			fmt.Fprintf(&b, "Key pair:  %s from %s\n", source.Fingerprint, source.Place)
		}
	}
	for _, path := range r.MovedAside {
		fmt.Fprintln(&b, "Moved aside:", path)
	}
	b.WriteString(r.keptLines())
	if r.Message != "" {
		fmt.Fprintf(&b, "\n%s\n", r.Message)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
