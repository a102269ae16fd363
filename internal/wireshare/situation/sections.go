package situation

import (
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// The sections of the manual that finish a repair.
const (
	Repair                         = wireshare.Repair
	FindKey         advice.Section = "ca-repair.md#find-a-missing-key"
	TwoCertificates advice.Section = "ca-repair.md#if-one-key-has-two-certificates"
	damagedFile     advice.Section = "ca-repair.md#restore-the-damaged-file"
	PlanAgain       advice.Section = "ca-repair.md#plan-again"
	Destroy         advice.Section = "ca-repair.md#if-the-run-was-a-destroy"
	lostStore       advice.Section = "ca-repair.md#a-lost-store"
	deletedSecret   advice.Section = "ca-repair.md#a-deleted-secret"
	otherDeployment advice.Section = "ca-repair.md#if-the-deployment-ids-differ"
	StartOver       advice.Section = "ca-repair.md#start-over"
	failedAccess    advice.Section = "ca-repair.md#if-a-read-or-write-fails"
	restoreBackup   advice.Section = "backup.md#restore-the-authority"
	damagedStore    advice.Section = "stores.md#restore-a-damaged-store"
	reclaimStore    advice.Section = "stores.md#if-another-deployment-has-overwritten-the-store"
)

// Failure returns the message for an error that has its own remedy. cause quotes the error as a
// paragraph, or is "".
func (r Run) Failure(cause string, err error) advice.Message {
	message := advice.Message{Finding: cause + r.Written, Facts: r.Facts(), First: say(r.Remedy), Section: SectionOf(err)}
	if message.Section == deletedSecret { // the secret may be the wrong one, so the check precedes the repair
		message.Finding, message.First = r.Written+r.storeCheckSentence(), say(cause)
	}
	return message
}

// errorWithSection is an error that may know its own section of the manual.
type errorWithSection interface {
	error
	Section() advice.Section
}

// SectionOf returns the section for a failure.
func SectionOf(err error) advice.Section {
	is := func(reasons ...error) bool {
		return slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
	}
	switch own, ok := errors.AsType[errorWithSection](err); {
	case ok && own.Section() != "":
		return own.Section()
	case is(wirecert.ErrRetired):
		return "ca-repair.md#decommission-a-host"
	case is(wirecert.ErrFixedMode):
		return "stores.md#file"
	case errors.As(err, new(*wirecert.DamageError)):
		return Repair
	case is(wirecert.ErrDeployment):
		return otherDeployment
	case is(wireshare.ErrDocument, wireshare.ErrNotText):
		return damagedStore
	case errors.As(err, new(wireshare.PendingDeletion)):
		return deletedSecret
	case is(wireshare.ErrStoreNotFound):
		return lostStore
	case is(wireshare.ErrOverwritten, wireshare.ErrConsent, wirecert.ErrChangedSinceCheck):
		return Repair
	case is(wireshare.ErrChanged, wireshare.ErrPublishUnknown, wireshare.ErrNotConfirmed):
		return PlanAgain
	case awscall.KeyStateOf(err) == awscall.KeyPendingDeletion, awscall.KeyStateOf(err) == awscall.KeyDisabled,
		awscall.KeyStateOf(err) == awscall.KeyDenied && is(wireshare.ErrPublishedUnreadable):
		return "stores.md#if-the-key-is-pending-deletion"
	case errors.As(err, new(*awssettings.KeyError)):
		return "stores.md#change-the-kms-key"
	default:
		return failedAccess
	}
}
