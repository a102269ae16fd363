package wireshare

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Restore makes the store, and then the host, hold the target. It writes only a side that differs, and
// keeps whatever it replaces. The outcome is OutcomeRestored or OutcomeAlreadyHeld. A decision to write
// nothing is a *RestoreRefusal, or a *Refusal as from Publish. A failure after the store's step is a
// *HostStepError.
func Restore(ctx context.Context, store Store, stateDir, deployment string, r Restoration) (Result, error) {
	t := newTransfer("", store, stateDir, deployment, nil)
	if err := wirecert.CheckDeployment(deployment); err != nil {
		return Result{}, err
	}
	// Locking creates ca.lock, which a refused command must not leave in a mistyped directory.
	if isMissing(wirecert.LockPath(stateDir)) {
		if planned, err := t.planRestore(ctx, r); err != nil {
			return planned.report(), err
		}
	}
	return t.locked(ctx, func() (Result, error) {
		for round := 1; ; round++ {
			planned, err := t.planRestore(ctx, r)
			if err == nil {
				err = t.restore(ctx, &planned)
			}
			if !errors.Is(err, ErrChanged) || round == maxRounds {
				return planned.report(), err
			}
		}
	})
}

// Restoration is the request of Restore.
type Restoration struct {
	Target Target
	// AllowReplacingLocal and AllowReplacingPublished name what each side holds now.
	AllowReplacingLocal, AllowReplacingPublished string
	// StoreName tells this store from every other store.
	StoreName string
	// Backup is a further source of keys, or nil.
	Backup *wirecert.Authority
}

// Target holds the fingerprints of the authorities to restore. Previous is "" outside an overlap.
type Target struct{ Current, Previous string }

// Fingerprints returns one fingerprint, or two for an overlap.
func (t Target) Fingerprints() []string {
	return slices.DeleteFunc([]string{t.Current, t.Previous}, func(f string) bool { return f == "" })
}

func (t Target) isHeldBy(side Side) bool {
	return side.State == Whole && t == Target{side.Info.Fingerprint, side.Info.PreviousFingerprint}
}

// Reasons for a *RestoreRefusal, besides ErrOtherDeployment.
var (
	ErrPairMissing   = errors.New("a key pair of the target was not found")
	ErrSwapped       = errors.New("the previous authority is newer than the current authority")
	ErrConsentNeeded = errors.New("restore needs a consent for each side that it changes")
	// ErrTargetExpired covers the previous authority too, which signs the server's certificate.
	ErrTargetExpired = errors.New("an expired authority cannot be restored")
)

// RestoreRefusal is a decision of Restore to write nothing.
type RestoreRefusal struct {
	Err      error
	Target   Target
	Observed Observation
	// Missing lists the target's fingerprints that have no pair, and Found every whole pair, for ErrPairMissing.
	Missing []string
	Found   []Origin
	// Consents lists the consents to add, for ErrConsentNeeded.
	Consents []Consent
	// Detail describes the expiry, for ErrTargetExpired.
	Detail string
}

func (r *RestoreRefusal) Error() string { return r.Err.Error() }
func (r *RestoreRefusal) Unwrap() error { return r.Err }

// HostStepError says that the store holds the target, and that the host may not.
type HostStepError struct {
	Err error
	// StoreWritten is false if the store already held the target.
	StoreWritten bool
}

func (e *HostStepError) Error() string { return e.Err.Error() }
func (e *HostStepError) Unwrap() error { return e.Err }

// restorePlan is what one read of both sides calls for.
type restorePlan struct {
	snapshot
	target Target
	// forStore and forHost differ only if the store and a damaged host have different certificates of one key.
	forStore, forHost *wirecert.Authority
	origins           []Origin
	warnings          []Warning
	outcome           Outcome
	// otherCertificates lists the origins whose certificate differs from the certificate that the host keeps.
	otherCertificates []Origin
	// installed is the target's current fingerprint, once the host's files have changed.
	installed string
}

func (p restorePlan) report() Result {
	return Result{Outcome: p.outcome, Observation: p.Observation, Origins: p.origins, Installed: p.installed,
		Decision: Decision{Warnings: p.warnings}}
}

func (p restorePlan) refusal(reason error) *RestoreRefusal {
	return &RestoreRefusal{Err: reason, Target: p.target, Observed: p.Observation}
}

// planRestore makes every check before the first write.
func (t *transfer) planRestore(ctx context.Context, r Restoration) (p restorePlan, err error) {
	p.target = r.Target
	if p.snapshot, err = t.observe(ctx); err != nil {
		return p, err
	}
	if err := p.checkSides(r); err != nil {
		return p, err
	}
	if !r.Target.isHeldBy(p.Local) {
		if err := p.host.CheckRestorable(); err != nil {
			return p, err
		}
	}
	if err := t.findTarget(ctx, &p, r.Backup); err != nil {
		return p, err
	}
	missing, err := t.missingConsents(ctx, p, r)
	if err == nil && len(missing) > 0 {
		refusal := p.refusal(ErrConsentNeeded)
		refusal.Consents, err = missing, refusal
	}
	return p, err
}

// checkSides refuses a side that Restore must not replace, whatever the target's keys are.
func (p restorePlan) checkSides(r Restoration) error {
	concernsTarget := func(reissue wirecert.Reissue) bool {
		return slices.Contains(r.Target.Fingerprints(), reissue.Fingerprint)
	}
	switch stored, other := p.Published.Err(), p.Published.Other.Fingerprint; {
	case p.Local.State == Unreadable && p.Local.Damage == nil:
		return p.CheckReadable("")
	case errors.Is(stored, wirecert.ErrUnknownFile):
		return fmt.Errorf("%w. A newer billet or provider wrote this document, so upgrade the provider", stored)
	case stored != nil && p.stored.version == "": // the read failed
		return stored
	case other != "" && other != r.AllowReplacingPublished:
		return p.refusal(ErrOtherDeployment)
	case slices.ContainsFunc(wirecert.FindReissues(p.Local.Info, p.Published.Info), concernsTarget):
		_, err := chooseCertificate(p.Observation, "", Settings{}, consents{})
		return err
	}
	return nil
}

func (t *transfer) missingConsents(ctx context.Context, p restorePlan, r Restoration) (missing []Consent, err error) {
	published := cmp.Or(p.Published.Fingerprints()...)
	if published == "" && p.Published.State == Unreadable {
		if published, err = t.valueConsent(ctx, r.StoreName, p.stored.version); err != nil {
			return nil, err
		}
	}
	if !r.Target.isHeldBy(p.Published) && published != "" && published != r.AllowReplacingPublished {
		missing = append(missing, Consent{AllowReplacingPublished, published})
	}
	if local := p.Local.Fingerprints(); !r.Target.isHeldBy(p.Local) && len(local) > 0 &&
		local[0] != r.AllowReplacingLocal {
		missing = append(missing, Consent{AllowReplacingLocal, local[0]})
	}
	return missing, nil
}

// valueConsent returns the consent for a value that has no fingerprint. The value may be someone's
// password, and a file's version is its plain hash, so the time of modification stands in for that version.
func (t *transfer) valueConsent(ctx context.Context, storeName string, read Version) (string, error) {
	stamp := string(read)
	if file, ok := t.store.(CopyReader); ok {
		modified, err := file.Modified(ctx)
		if err != nil {
			return "", err
		}
		stamp = modified.UTC().Format(time.RFC3339Nano)
	}
	sum := sha256.Sum256([]byte(storeName + "\x00" + stamp))
	return "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:]), nil
}

// restore writes the store first, so that a crash on the host leaves the target's keys in the store.
func (t *transfer) restore(ctx context.Context, p *restorePlan) error {
	fills, writesStore := p.Published.State == Absent, !p.target.isHeldBy(p.Published)
	if writesStore {
		if err := t.writeStore(ctx, &p.snapshot, p.forStore, keepAlways); err != nil {
			return err
		}
	}
	if err := t.restoreHost(ctx, p); err != nil {
		return &HostStepError{Err: err, StoreWritten: writesStore}
	}
	p.outcome = OutcomeAlreadyHeld
	if writesStore || p.installed != "" {
		p.outcome = OutcomeRestored
	}
	p.warnings = append(p.warnings, observationWarnings(p.Observation, Decision{Action: ActionHold}, t.now())...)
	for _, unused := range p.otherCertificates {
		p.warnings = append(p.warnings,
			Warning{Kind: WarnCertificateKept, Fingerprint: unused.Fingerprint, Other: unused.Place})
	}
	if fills {
		p.warnings = append(p.warnings, Warning{Kind: WarnStoreEmpty})
	}
	return nil
}

// restoreHost writes the host, and reads it again, so that the result never shows files that have changed.
func (t *transfer) restoreHost(ctx context.Context, p *restorePlan) error {
	writeErr := t.writeHost(ctx, func(w *wirecert.Writer) error {
		if p.target.isHeldBy(p.Local) {
			if err := p.host.CheckUnchanged(); err != nil {
				return err
			}
			return w.Identify()
		}
		if err := w.Restore(p.forHost, p.host); err != nil {
			return err
		}
		p.installed = p.target.Current
		return nil
	})
	state, readErr := wirecert.Read(t.stateDir, t.deployment)
	p.Local = localSide(state, t.deployment, readErr)
	if !p.target.isHeldBy(p.Local) {
		return cmp.Or(writeErr, readErr, wirecert.ErrChangedSinceCheck)
	}
	return writeErr
}
