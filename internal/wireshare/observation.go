package wireshare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// SideState says what one side holds.
type SideState string

const (
	// Absent means that the read succeeded and found no authority.
	Absent SideState = "absent"
	// Whole is an authority that passed every check.
	Whole SideState = "whole"
	// Unreadable means that the read or a check failed. It never counts as absent.
	Unreadable SideState = "unreadable"
	// NoHost is the local side in store-only mode, which an empty state directory path selects.
	NoHost SideState = "no_host"
)

// Side describes the authority of the host or of the store, without private keys.
type Side struct {
	State SideState `json:"state"`
	// Reason says why the side is unreadable. It holds no content.
	Reason string `json:"reason,omitempty"`
	// Info holds the public facts about the authority. It is set if State is Whole.
	Info wirecert.Info `json:"info,omitzero"`
	// Marker means that the deployment's marker file, authority-created, exists. Interrupted means
	// that an unfinished installation left a staging directory. These two fields, and the following
	// fields up to and including DocumentSize, are set only for the host.
	Marker      bool `json:"marker,omitempty"`
	Interrupted bool `json:"interrupted,omitempty"`
	// Staging is the directory of an unfinished installation.
	Staging string `json:"staging,omitempty"`
	// DeploymentIDMissing means that billet has not run in this directory. Elsewhere names a parent
	// or child directory in which billet has run.
	DeploymentIDMissing bool   `json:"deployment_id_missing,omitempty"`
	Elsewhere           string `json:"elsewhere,omitempty"`
	// DirMissing means that the state directory itself does not exist.
	DirMissing bool `json:"dir_missing,omitempty"`
	// Obstacle describes what would prevent an installation.
	Obstacle string `json:"obstacle,omitempty"`
	// Unlockable says why no writer could take the lock.
	Unlockable string `json:"unlockable,omitempty"`
	// Misowned lists the paths that billet's user cannot read.
	Misowned []string `json:"misowned,omitempty"`
	// Unjoined means that billet cannot join ca.crt and ca-previous.crt. The field is not stored, because
	// Terraform's -refresh-only would report it as drift.
	Unjoined bool `json:"-"`
	// Leftovers lists the files that are not part of the authority and are never published.
	Leftovers []string `json:"leftovers,omitempty"`
	// DocumentSize is the size in bytes of the document that would publish the authority.
	DocumentSize int `json:"document_size,omitempty"`
	// PublishedAt is the time of publication, in UTC. It is informational.
	PublishedAt time.Time `json:"published_at,omitzero"`
	// Exposed is the path of a file store that users other than its owner can access.
	Exposed string `json:"exposed,omitempty"`
	// Other is set if the side is Unreadable only because it belongs to a different deployment.
	Other OtherAuthority `json:"other_deployment,omitzero"`
	// Damage is set if the host's files are damaged, and Invalid if the store's value is. In a state from
	// an earlier release, both are unset, and Reason holds the remedy.
	Damage  *wirecert.Damage `json:"damage,omitempty"`
	Invalid bool             `json:"invalid,omitempty"`

	err error
}

// Err returns why the side is unreadable, or nil. After a round trip through JSON, the error keeps
// only its text.
func (s Side) Err() error {
	if s.State != Unreadable {
		return nil
	}
	if s.err != nil {
		return s.err
	}
	return errors.New(s.Reason)
}

// Fingerprints lists the side's authorities, the current authority first. For a damaged host, it lists
// the fingerprints that are still legible.
func (s Side) Fingerprints() []string {
	if s.Damage != nil {
		return slices.Compact(slices.Concat(s.Damage.Current, s.Damage.Previous))
	}
	return Target{cmp.Or(s.Info.Fingerprint, s.Other.Fingerprint), s.Info.PreviousFingerprint}.Fingerprints()
}

// Observation is the state of the host and the store at one read. It holds no secrets and can be
// stored as JSON, so that apply can repeat the plan's decision from the same input.
type Observation struct {
	Deployment string `json:"deployment"`
	Local      Side   `json:"local"`
	Published  Side   `json:"published"`
	// Earlier holds the fingerprints of the last published authority that was observed. It is set if
	// this read found no authority or read a different store, because publishing the local authority
	// could then bring back an outdated authority.
	Earlier wirecert.Info `json:"earlier,omitzero"`
}

// InUse returns the side that holds the caller's authority: the host, or in store-only mode the store.
func (o Observation) InUse() Side {
	if o.Local.State == NoHost {
		return o.Published
	}
	return o.Local
}

// Source returns the side whose authority the action keeps. A mint has no source.
func (o Observation) Source(action Action) Side {
	switch {
	case o.Local.State == NoHost, action == ActionAdopt:
		return o.Published
	case action == ActionPublish, action == ActionHold:
		return o.Local
	}
	return Side{}
}

// Empty reports whether each observed side was read and holds no authority.
func (o Observation) Empty() bool {
	return o.InUse().State == Absent && o.Published.State == Absent
}

// exposureReporter is a store that can tell whether users other than its owner can access it.
type exposureReporter interface {
	// Exposed returns the path whose permissions are too wide, or "".
	Exposed() string
}

// Observe reads both sides. It takes no lock and creates nothing. A failed read gives an Unreadable
// side; the error is only for a cancelled context or an invalid deployment ID.
func Observe(
	ctx context.Context, store Store, stateDir, deployment string,
) (Observation, error) {
	if err := wirecert.CheckDeployment(deployment); err != nil {
		return Observation{}, err
	}
	local, err := ObserveLocal(ctx, stateDir, deployment)
	stored := readPublished(ctx, store, deployment)
	// After a timeout, the store's error says which request went unanswered.
	if err := cmp.Or(contextError(ctx, stored.side), err); err != nil {
		return Observation{}, err
	}
	return Observation{Deployment: deployment, Local: local, Published: stored.side}, nil
}

// ObserveLocal observes only the state directory.
func ObserveLocal(ctx context.Context, stateDir, deployment string) (Side, error) {
	if stateDir == "" {
		return Side{State: NoHost}, nil
	}
	state, err := wirecert.Observe(ctx, stateDir, deployment)
	if cerr := ctx.Err(); cerr != nil {
		return Side{}, cerr
	}
	return localSide(state, deployment, err), nil
}

// ObservePublished observes only the store.
func ObservePublished(
	ctx context.Context, store Store, deployment string,
) (Side, error) {
	stored := readPublished(ctx, store, deployment)
	return stored.side, contextError(ctx, stored.side)
}

// contextError returns nil until ctx has ended. After that, it prefers the store's error to the
// context's error, because the store's error names the request that was interrupted.
func contextError(ctx context.Context, published Side) error {
	if err := published.Err(); ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return err
	}
	return ctx.Err()
}

// storeContent is one read of a store: the public side, and the private keys.
type storeContent struct {
	side      Side
	authority *wirecert.Authority
	version   Version
	body      []byte
}

func readPublished(ctx context.Context, store Store, deployment string) storeContent {
	body, version, err := store.ReadAuthority(ctx)
	if errors.Is(err, ErrNoAuthority) {
		return storeContent{side: Side{State: Absent}, version: version}
	}
	if errors.Is(err, ErrNotText) || errors.Is(err, ErrDocument) {
		return storeContent{side: invalidSide(ctx, store, nil, err), version: version}
	}
	if err != nil {
		return storeContent{side: UnreadableSide(err)}
	}
	doc, err := DecodeDocument(body, deployment)
	if err != nil {
		return storeContent{side: invalidSide(ctx, store, body, err), version: version, body: body}
	}
	side := Side{State: Whole, Info: doc.Authority.Info(), PublishedAt: doc.PublishedAt}
	if r, ok := store.(exposureReporter); ok {
		side.Exposed = r.Exposed()
	}
	return storeContent{side: side, authority: doc.Authority, version: version, body: body}
}

// invalidSide describes a value that was read but is not this deployment's authority. It names the likely
// writer, if there is evidence: a different deployment, or the service's automatic rotation.
func invalidSide(ctx context.Context, store Store, body []byte, err error) Side {
	other := otherAuthorityIn(body)
	if reporter, ok := store.(RotationReporter); ok && other.Deployment == "" {
		reporter.LookUpRotation(ctx)
		if reporter.RotationWarning() != "" {
			err = fmt.Errorf("%w\n\n%s", err, reporter.RotationWarning())
		}
	}
	wrapped := errors.As(err, new(*NotADocumentError)) && !errors.Is(err, ErrPlaceholder)
	side := UnreadableSide(err)
	side.Other, side.Invalid = other, other.Deployment == "" && !wrapped
	return side
}

func localSide(state wirecert.State, deployment string, err error) Side {
	if err != nil {
		side := UnreadableSide(err)
		side.Misowned = state.Misowned
		if other, ok := errors.AsType[*wirecert.OtherDeploymentError](err); ok {
			side.Other = OtherAuthority{Deployment: other.Deployment, Fingerprint: other.Fingerprint}
		}
		if damaged, ok := errors.AsType[*wirecert.DamageError](err); ok {
			side.Damage = &damaged.Damage
		}
		return side
	}
	side := Side{
		State: Absent, Marker: state.Marker, Interrupted: state.Interrupted, Staging: state.Staging,
		Leftovers: slices.Clone(state.Leftovers), DeploymentIDMissing: state.IDMissing,
		DirMissing: state.DirMissing, Elsewhere: state.Elsewhere, Obstacle: obstacleText(state.Obstacle),
		Unlockable: obstacleText(state.Unlockable), Misowned: state.Misowned, Unjoined: state.Unjoined,
	}
	if state.Authority != nil {
		body, err := EncodeDocument(state.Authority, deployment, time.Time{})
		if err != nil {
			return UnreadableSide(err)
		}
		side.State, side.Info, side.DocumentSize = Whole, state.Authority.Info(), len(body)
	}
	return side
}

// UnreadableSide returns the side for a read that failed with err.
func UnreadableSide(err error) Side { return Side{State: Unreadable, Reason: err.Error(), err: err} }

// obstacleText returns the path and the problem. The refusal adds the kind of error.
func obstacleText(err error) string {
	if file, ok := errors.AsType[*wirecert.FileError](err); ok {
		return file.Place + ": " + file.Detail
	}
	return ""
}

// removable returns the leftovers that the user may inspect and remove. While the host has no
// authority, an unfinished installation is left out, because the next installation completes it or
// moves it aside.
func removable(local Side) []string {
	return slices.DeleteFunc(slices.Clone(local.Leftovers), func(name string) bool {
		return local.State != Whole && name == wirecert.StagingName
	})
}
