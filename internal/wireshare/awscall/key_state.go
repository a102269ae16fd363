package awscall

import (
	"cmp"
	"errors"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// KeyState is why KMS refuses to use a key, if no permission would help.
type KeyState int

const (
	// KeyUsable means that the error says nothing about the key's state.
	KeyUsable KeyState = iota
	// KeyDisabled means that the key must be enabled.
	KeyDisabled
	// KeyPendingDeletion means that the key is in its waiting period of 7 to 30 days.
	KeyPendingDeletion
	// KeyNotFound means that the key was deleted, or that its name is wrong.
	KeyNotFound
)

// Both services use one error code for several failures of KMS, and quote KMS's message. Only that
// message names the key and its state.
var (
	keyARN    = regexp.MustCompile(`arn:[\w-]+:kms:([\w-]+):\d{12}:key/([\w-]+)`)
	keyStates = map[KeyState]*regexp.Regexp{
		KeyPendingDeletion: regexp.MustCompile(`(?i)pending ?deletion`),
		KeyDisabled:        regexp.MustCompile(`:key/[\w-]+ is disabled`),
		KeyNotFound:        regexp.MustCompile(`:key/[\w-]+'? does not exist`),
	}
)

// KeyStateOf returns the state of the KMS key that made a call fail.
func KeyStateOf(err error) KeyState {
	failed, ok := errors.AsType[*Error](err)
	if !ok || !failed.namesKMSKey() && !strings.Contains(strings.ToLower(failed.Message), "kms") {
		return KeyUsable
	}
	for _, state := range []KeyState{KeyPendingDeletion, KeyDisabled, KeyNotFound} {
		if keyStates[state].MatchString(failed.Message) {
			return state
		}
	}
	return KeyUsable
}

// keyRemedy says how to bring the key back, or is empty for a usable key.
func (e *Error) keyRemedy() string {
	const ifGone = "If the store's key is gone, publish to a new store from the controller that the " +
		"nodes are connected to"
	var key, region string
	if found := keyARN.FindStringSubmatch(e.Message); found != nil {
		region, key = found[1], found[2]
	}
	kms := func(call string) string { return Command(region, "kms", call, "--key-id", cmp.Or(key, "KEY_ID")) }
	switch KeyStateOf(e) {
	case KeyPendingDeletion:
		return "\n\nAWS deletes this KMS key 7 to 30 days after the deletion was scheduled, and an " +
			"authority that the key encrypts is then lost. To bring the key back, run as its " +
			"administrator:" + paste.Block(kms("cancel-key-deletion"), kms("enable-key")) + ifGone
	case KeyDisabled:
		return "\n\nThe store needs this KMS key, so do not delete it. To enable the key, run as its " +
			"administrator:" + paste.Block(kms("enable-key"))
	case KeyNotFound:
		return "\n\nCheck the name of the KMS key. " + ifGone
	default:
		return ""
	}
}
