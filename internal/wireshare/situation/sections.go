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
	Resolve         advice.Section = "ca-repair.md#resolve-a-refusal"
	PlanAgain       advice.Section = "ca-repair.md#plan-again"
	Destroy         advice.Section = "ca-repair.md#if-the-run-was-a-destroy"
	FollowRotation  advice.Section = "ca-repair.md#follow-a-rotation"
	rolledBack      advice.Section = "ca-repair.md#the-store-was-rolled-back"
	retiredIsBack   advice.Section = "ca-repair.md#if-a-retired-authority-is-back-in-the-store"
	twoCertificates advice.Section = "ca-repair.md#if-one-key-has-two-certificates"
	RetiredEarly    advice.Section = "ca-repair.md#an-authority-was-retired-too-early"
	lostStore       advice.Section = "ca-repair.md#a-lost-store"
	deletedSecret   advice.Section = "ca-repair.md#a-deleted-secret"
	otherDeployment advice.Section = "ca-repair.md#if-the-deployment-ids-differ"
	damagedHost     advice.Section = "ca-repair.md#repair-a-damaged-host"
	StartOver       advice.Section = "ca-repair.md#start-over"
	restoreBackup   advice.Section = "backup.md#restore-the-authority"
	damagedStore    advice.Section = "stores.md#restore-a-damaged-store"
	reclaimStore    advice.Section = "stores.md#if-another-deployment-has-overwritten-the-store"
)

// Failure returns the message for an error that has its own remedy. cause quotes the error as a
// paragraph, or is "".
func (r Run) Failure(cause string, err error) advice.Message {
	message := advice.Message{Finding: cause + r.Written, Facts: r.Facts(), First: say(r.Remedy), Section: SectionOf(err)}
	if message.Section == deletedSecret { // the secret may be the wrong one, so the check precedes the repair
		message.Finding, message.First = r.Written+r.checkStore(), say(cause)
	}
	return message
}

// documented is an error that may know its own section.
type documented interface {
	error
	Section() advice.Section
}

// SectionOf returns the section for a failure.
func SectionOf(err error) advice.Section {
	is := func(reasons ...error) bool {
		return slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
	}
	switch own, ok := errors.AsType[documented](err); {
	case ok && own.Section() != "":
		return own.Section()
	case is(wirecert.ErrRetired):
		return "ca-repair.md#decommission-a-host"
	case is(wirecert.ErrFixedMode):
		return "stores.md#file"
	case errors.As(err, new(*wirecert.DamageError)):
		return damagedHost
	case is(wirecert.ErrDeployment):
		return otherDeployment
	case is(wireshare.ErrDocument, wireshare.ErrNotText):
		return damagedStore
	case errors.As(err, new(wireshare.PendingDeletion)):
		return deletedSecret
	case is(wireshare.ErrStoreNotFound):
		return lostStore
	case is(wireshare.ErrOverwritten, wireshare.ErrConsent):
		return Resolve
	case is(wireshare.ErrChanged, wireshare.ErrPublishUnknown, wireshare.ErrNotConfirmed):
		return PlanAgain
	case awscall.KeyStateOf(err) == awscall.KeyPendingDeletion, awscall.KeyStateOf(err) == awscall.KeyDisabled,
		awscall.KeyStateOf(err) == awscall.KeyDenied && is(wireshare.ErrPublishedUnreadable):
		return "stores.md#if-the-key-is-pending-deletion"
	case errors.As(err, new(*awssettings.KeyError)):
		return "stores.md#change-the-kms-key"
	default:
		return "ca-repair.md#if-a-read-or-write-fails"
	}
}
