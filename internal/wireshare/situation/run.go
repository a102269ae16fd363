package situation

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Run is what the caller knew before it read the host and the store.
type Run struct {
	Spelling
	// These fields are the inputs, in the form of the host commands' flags.
	Deployment, StateDir, Store, Region, KMSKeyID string
	Medium                                        Medium
	// IDFromHost means that Deployment was read from the state directory, and so confirms nothing.
	IDFromHost bool
	// Expected is the accepted fingerprint, the value of --fingerprint, or "".
	Expected string
	// ExpectedPrevious is the previous authority at the last apply, and ExpectedReplaces is the predecessor
	// that the accepted certificate names. A host command knows neither.
	ExpectedPrevious, ExpectedReplaces string
	History                            History
	// StoreName describes the store. LastStoreName and LastStateDir are the state's values, if they differ.
	StoreName, LastStoreName, LastStateDir string
	// Written says whether anything was written. Remedy is the caller's advice in the situation Failed.
	Written, Remedy string
}

// Medium is the kind of a store.
type Medium int

const (
	File Medium = iota
	AWS
	// Pipe is a document on standard input, to which nothing can be published.
	Pipe
)

// History compares the store with the store in Terraform's state.
type History int

const (
	// Unrecorded means that there is no state.
	Unrecorded History = iota
	// SameName means that a different mount or AWS account could still be behind the name.
	SameName
	// Confirmed means that the name, the region and the account are known and equal.
	Confirmed
	Changed
)

func (r Run) isStateStore() bool { return r.History == SameName || r.History == Confirmed }

// Spelling holds the words in which Terraform and the host commands differ.
type Spelling struct {
	id, dir, expected string
	// expectedAuthority is for a condition. publisher is the controller from which to publish.
	expectedAuthority, publisher phrase
	// stores names the inputs that select a store, by Medium.
	stores [3]string
	// use introduces a consent.
	use string
	// destroy is the hint for a run that has nothing left to delete.
	destroy string
}

// latestController is not any controller with both authorities, because after a retirement only a stale
// standby has both.
const latestController = "the latest-stage controller that holds every signer"

// The two spellings. The Ansible collection looks for the flags' names, to name its own variables.
var (
	Terraform = Spelling{id: "the deployment ID", dir: "state_dir", expected: "Accepted",
		expectedAuthority: phrase{"the accepted authority", "either accepted authority"},
		publisher:         phrase{"a controller that holds it", latestController},
		stores:            [3]string{File: "the store's path", AWS: "the store's name, region and account"},
		use:               "set:",
		destroy:           "To finish a destroy, add -refresh=false."}
	Commands = Spelling{id: "--deployment", dir: "--state-dir", expected: "Expected",
		// --fingerprint does not say whether the overlap has ended.
		expectedAuthority: phrase{steady: "the expected authority (or its predecessor)"},
		publisher:         phrase{steady: latestController},
		stores: [3]string{File: "--store", AWS: "--store, --region and the AWS account",
			Pipe: "the piped document, which may be an old backup"},
		use: "run with your other flags:"}
)

// Facts returns the rows that name the inputs.
func (r Run) Facts() []advice.Fact {
	return []advice.Fact{
		{Label: "Deployment", Value: r.Deployment},
		{Label: "Directory", Value: r.StateDir}, {Label: "Last directory", Value: r.LastStateDir},
		{Label: "Store", Value: r.StoreName}, {Label: "Last store", Value: r.LastStoreName},
	}
}

func (i incident) facts() []advice.Fact {
	rows := i.run.Facts()
	add := func(label string, values ...string) {
		rows = append(rows, advice.Fact{Label: label, Value: strings.Join(values, ", ")})
	}
	add("Host's ID", i.host.Other.Deployment)
	add("Store's ID", i.store.Other.Deployment)
	add(i.run.expected, i.run.Expected)
	add(i.run.expected+" previous", i.run.ExpectedPrevious)
	add("This host", i.Local)
	add("Host previous", i.LocalPrevious)
	if damage := i.host.Damage; damage != nil {
		add("This host", damage.Current...)
		add("Host previous", damage.Previous...)
	}
	add("Published", i.Published)
	add("Store previous", i.PublishedPrevious)
	if earlier := i.Observed.Earlier; earlier.Fingerprint != i.run.Expected || errors.Is(i.Err, wireshare.ErrOvertaken) {
		add("Last published", earlier.Fingerprint)
		add("Last previous", earlier.PreviousFingerprint)
	}
	if reissue := i.Observed.Reissue(); reissue.Renamed && errors.Is(i.Err, wireshare.ErrReissued) {
		add("Host's certificate", "valid from "+reissue.Local.Format(time.RFC3339))
		add("Store's certificate", "valid from "+reissue.Published.Format(time.RFC3339))
	}
	add("Retired", i.retired()...)
	for _, used := range i.Used {
		add("Spent consent", used.Attribute, "used or superseded on "+used.Last.Format(time.DateOnly))
	}
	for _, name := range i.Stray {
		if i.run.Spelling == Commands {
			name = flagOf(name)
		}
		add("Wrong consent", name+" matches none of these fingerprints")
	}
	return rows
}

func flagOf(attribute string) string { return "--" + strings.ReplaceAll(attribute, "_", "-") }

// consent returns the line that gives a consent, or "" if this run cannot give that consent.
func (i incident) consent(attribute string) string {
	var value string
	for _, offered := range i.Consents {
		if offered.Attribute == attribute {
			value = offered.Value
		}
	}
	switch {
	case i.run.Spelling == Commands:
		return i.consentCommand(attribute, value)
	case value == "":
		return ""
	case attribute == wireshare.PublishRotations:
		return attribute + " = " + value
	default:
		return attribute + " = " + strconv.Quote(value)
	}
}

// consentCommand leaves the program out of the line, so that pasting the line replaces nothing. value
// is "" if the command stopped at --fingerprint.
func (i incident) consentCommand(attribute, value string) string {
	words, kept := []string{"publish"}, i.Local
	switch {
	case attribute == wireshare.AllowReplacingLocal:
		words, kept = []string{"adopt", flagOf(attribute), cmp.Or(value, i.Local)}, i.Published
	case attribute == wireshare.PublishRotations, i.run.Medium == Pipe:
		return ""
	case i.Published != "" && i.Observed.PublishNeedsConsent():
		words = append(words, flagOf(attribute), cmp.Or(value, i.Published))
	}
	fills := i.store.State == wireshare.Absent
	if fills || i.run.Expected != "" && i.run.Expected != kept {
		words = append(words, "--fingerprint", kept)
	}
	// These two commands require the ID, which the store or --fingerprint has confirmed.
	if i.run.IDFromHost && (fills || attribute == wireshare.AllowReplacingLocal) {
		words = append(words, "--deployment", i.run.Deployment)
	}
	return paste.Command(words...)
}

// publishExpected returns the command with which a controller publishes the expected authority or its
// successor, and nothing else. It returns "" if no authority is expected.
func (i incident) publishExpected() string { return i.publishReplacing(i.Published) }

// publishOverlap is publishExpected without the consent, so that the command fails on a controller that
// has retired the published authority.
func (i incident) publishOverlap() string { return i.publishReplacing("") }

func (i incident) publishReplacing(published string) string {
	if i.run.Expected == "" {
		return ""
	}
	// Print a placeholder if the run has no Linux path, because billet does not run on Windows. The store's
	// placeholder is in no existing directory, so a command that is pasted unchanged writes nothing.
	dir, store := i.run.StateDir, i.run.Store
	if dir == "" || pathname.IsWindows(dir) {
		dir = wireshare.DefaultStateDir
	}
	if pathname.IsWindows(strings.TrimPrefix(store, "file=")) {
		store = "file=/STORE/PATH/ON/THE/CONTROLLER"
	}
	words := []string{"terraform-provider-billet", "publish"}
	for flag := range slices.Chunk([]string{"--deployment", i.run.Deployment, "--state-dir", dir, "--store", store,
		"--region", i.run.Region, "--kms-key-id", i.run.KMSKeyID, "--fingerprint", i.run.Expected,
		"--allow-replacing-published", published}, 2) {
		if flag[1] != "" {
			words = append(words, flag...)
		}
	}
	return paste.Command(words...)
}
