package authority

import (
	"context"
	"encoding/json"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// Keys in private state, beside the observation. All of it is public.
const (
	// previousNote is the previous authority of this host as last applied: a refresh overwrites the
	// attribute, and only what an apply saw here is known to have been retired here.
	previousNote = "local_previous"
	// scheduledNote: the last refresh met a secret in its recovery window, for which a destroy of this
	// resource has asked.
	scheduledNote = "scheduled"
	// ownerNote is what deletions that this object asks for are known by: other hosts use the same
	// store.
	ownerNote = "owner"
	// homeNote is the home of the store.
	homeNote = "home"
	// takesNote is what the create of a replacement takes up, for the destroy beside it.
	takesNote = "takes"
)

// remember reads the memory. A ledger that cannot be read is an error: to take it for an empty one
// would make spent consents count again.
func remember(ctx context.Context, private tf.PrivateReader) (memory, diag.Diagnostics) {
	var known memory
	diags := tf.NotedValue(ctx, private, previousNote, &known.localPrevious)
	diags.Append(tf.NotedValue(ctx, private, ownerNote, &known.owner)...)
	consents, more := tf.ConsentsIn(ctx, private)
	known.used = consents.Ledger
	return known, append(diags, more...)
}

// noteHome keeps where the provider publishes now. For a file it is not asked.
func noteHome(
	ctx context.Context, c *connection.Connections, private tf.PrivateWriter, s store,
	opened wireshare.ConditionalStore,
) diag.Diagnostics {
	if s.kind == inFile {
		return nil
	}
	at := inherited(ctx, c, s)
	if found, ok := opened.(interface{ Account() string }); ok && at.Account == "" &&
		secretsmanagerstore.AccountOf(s.place) == "" {
		at.Account = found.Account() // where STS was not asked
	}
	return tf.NoteValue(ctx, private, homeNote, at)
}

// spend notes the consents that are over: the one that authorised the step, and after a success any
// that names another authority than those in place, or the one that was accepted before. A new
// object, as after a taint, -replace or the loss of the state, has no count of those that were
// used.
func spend(
	ctx context.Context, private tf.PrivateWriter, a aim, authorised *consent.Use,
	now wireshare.Side,
) diag.Diagnostics {
	ledger, at := a.settings.Used, time.Now()
	if authorised != nil {
		ledger = ledger.Spend(*authorised, at)
	}
	for attribute, text := range map[string]string{
		wireshare.AllowReplacingPublished: a.settings.AllowReplacingPublished,
		wireshare.AllowReplacingLocal:     a.settings.AllowReplacingLocal,
	} {
		given, err := consent.Parse(text)
		named := given.Fingerprint
		inPlace := named == now.Info.Fingerprint ||
			named == now.Info.PreviousFingerprint && named != a.accepted
		// As long as the same one is accepted, a consent may be there for what is yet to come.
		accepts := a.accepted != now.Info.Fingerprint
		if err == nil && now.State == wireshare.Whole && accepts && !inPlace &&
			given.Effective(named, ledger.Of(attribute, named).Count) {
			ledger = ledger.Spend(consent.Use{Attribute: attribute, Consent: given}, at)
		}
	}
	if len(ledger) == 0 {
		return nil
	}
	return tf.KeepConsents(ctx, private, ledger)
}

// hasSpent says that the consent was given for what the last replacement let go. Of a tainted one
// without a refresh the state tells alone: its count of consents reaches nobody.
func (m *model) hasSpent(use *consent.Use) bool {
	if use == nil || !use.Names(tf.Fingerprint(m.ReplacedFingerprint)) {
		return false
	}
	given := m.AllowReplacingPublished
	if use.Attribute == wireshare.AllowReplacingLocal {
		given = m.AllowReplacingLocal
	}
	last, err := consent.Parse(given.ValueString())
	return err == nil && last.Names(use.Fingerprint) && use.Number <= last.Number
}

// observationKey is where private state keeps what was last seen. An update is planned from it, and
// not from another look, so that a saved plan applies as it was reviewed. It holds public facts
// only.
const observationKey = "observation"

func keep(
	ctx context.Context, private tf.PrivateWriter, seen wireshare.Observation,
) diag.Diagnostics {
	text, err := json.Marshal(seen)
	if err != nil {
		return tf.One(diag.NewErrorDiagnostic("The observation could not be kept", err.Error()))
	}
	return private.SetKey(ctx, observationKey, text)
}

// kept returns the observation, or nil in a state that has none.
func kept(
	ctx context.Context, private tf.PrivateReader,
) (*wireshare.Observation, diag.Diagnostics) {
	text, diags := private.GetKey(ctx, observationKey)
	if len(text) == 0 || diags.HasError() {
		return nil, diags
	}
	seen := new(wireshare.Observation)
	if err := json.Unmarshal(text, seen); err != nil {
		return nil, tf.One(diag.NewErrorDiagnostic("The kept observation could not be read", err.Error()))
	}
	return seen, nil
}
