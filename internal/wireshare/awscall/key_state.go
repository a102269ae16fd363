package awscall

import (
	"cmp"
	"errors"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// KeyState is why KMS refuses to use a key.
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
	// KeyDenied means that the caller may not use the key, or that the key does not exist. KMS does not
	// tell the two apart.
	KeyDenied
)

// Both services use one error code for several failures of KMS, and quote KMS's message. Only that
// message names the key and its state.
var (
	keyARN    = regexp.MustCompile(`arn:[\w-]+:kms:([\w-]+):\d{12}:key/([\w-]+)`)
	keyStates = map[KeyState]*regexp.Regexp{
		KeyPendingDeletion: regexp.MustCompile(`(?i)pending ?deletion`),
		KeyDisabled:        regexp.MustCompile(`(:key/[\w-]+|KMS key) is disabled`),
		KeyNotFound:        regexp.MustCompile(`:key/[\w-]+'? does not exist|alias/\S+ is not found|Invalid keyId`),
	}
	keyDenial = regexp.MustCompile(`Access to KMS is not allowed|ciphertext refers to an? [\w ]+ that ` +
		`does not exist|not authorized to perform: kms:`)
	kmsAction = regexp.MustCompile(`kms:[A-Z]\w+`)
)

// KeyStateOf returns the state of the KMS key that made a call fail.
func KeyStateOf(err error) KeyState {
	failed, ok := errors.AsType[*Error](err)
	switch {
	case !ok:
		return KeyUsable
	case keyDenial.MatchString(failed.Message):
		return KeyDenied
	case !failed.namesKMSKey() && !strings.Contains(strings.ToLower(failed.Message), "kms"):
		return KeyUsable
	}
	for _, state := range []KeyState{KeyPendingDeletion, KeyDisabled, KeyNotFound} {
		if keyStates[state].MatchString(failed.Message) {
			return state
		}
	}
	return KeyUsable
}

// IsStoreDenied reports whether a policy for the store denied the call, and not KMS.
func IsStoreDenied(err error) bool { return IsDenied(err) && KeyStateOf(err) == KeyUsable }

// keyRemedy says how to make the key usable, or is empty for a usable key. A write may name a new
// key, whereas a read uses the key that encrypted the authority.
func (e *Error) keyRemedy() string {
	const checkName = "\n\nCheck the KMS key's name and region (kms_key_id or --kms-key-id)"
	reads := strings.HasPrefix(e.Call, "Get")
	const ifGone = "If the store's key is gone, publish to a new store from " + wireshare.TrustedController
	kms := e.failedKey().command
	switch KeyStateOf(e) {
	case KeyPendingDeletion:
		return "\n\nAWS deletes this KMS key 7 to 30 days after the deletion was scheduled, and an " +
			"authority that the key encrypts is then lost. To bring the key back, run as its " +
			"administrator:" + paste.Block(kms("cancel-key-deletion"), kms("enable-key")) + ifGone
	case KeyDisabled:
		return "\n\nThe store needs this KMS key, so do not delete it. To enable the key, run as its " +
			"administrator:" + paste.Block(kms("enable-key"))
	case KeyNotFound:
		if reads {
			return "\n\nCheck the name of the KMS key. " + ifGone
		}
		return checkName
	case KeyDenied:
		if reads {
			return "\n\nThe call needs " + e.Needs + ". KMS gives the same response for a deleted key"
		}
		actions := cmp.Or(strings.Join(kmsAction.FindAllString(e.Needs, -1), ", "), "the call")
		return checkName + ". If they are right, allow " + actions + " on that key, in the key's " +
			"policy and the caller's"
	default:
		return ""
	}
}

// Key is a KMS key, named by its ID, its ARN or an alias.
type Key struct{ Name, Region string }

// failedKey returns the key that the service's message names. If the message names no key, failedKey
// returns the configured key, but only for a create: any other call may have used an older key.
func (e *Error) failedKey() Key {
	var configured Key
	if e.Call == "CreateSecret" {
		configured = e.key
	}
	if found := keyARN.FindStringSubmatch(e.Message + " " + configured.Name); found != nil {
		return Key{Name: found[2], Region: found[1]}
	}
	return configured
}

// command returns the AWS CLI command for a KMS call that changes the key's state. Such calls accept
// no alias, so the command looks up an alias first.
func (k Key) command(call string) string {
	if !strings.Contains(k.Name, "alias/") {
		return Command(k.Region, "kms", call, "--key-id", cmp.Or(k.Name, "KEY_ID"))
	}
	lookup := Command(k.Region, "kms", "describe-key", "--key-id", k.Name, "--query", "KeyMetadata.KeyId", "--output", "text")
	return Command(k.Region, "kms", call) + ` --key-id "$(` + lookup + `)"`
}
