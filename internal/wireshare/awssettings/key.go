package awssettings

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// KeyComparison says how two names of KMS keys relate.
type KeyComparison int

const (
	// SameKey means that both names select one key.
	SameKey KeyComparison = iota
	// DifferentKey means that the names select different keys.
	DifferentKey
	// IncomparableKey means that only KMS could say which key an alias selects.
	IncomparableKey
)

// CompareKeys compares key IDs, aliases and their ARNs. An empty name is defaultKey. Two aliases
// count as different keys even if they share a target today, because either can be moved.
func CompareKeys(a, b, defaultKey string) KeyComparison {
	first, second := cmp.Or(keyResource(a), defaultKey), cmp.Or(keyResource(b), defaultKey)
	switch {
	case first == second && (a == b || !isARN(a) || !isARN(b)):
		return SameKey
	case first == defaultKey, second == defaultKey, isAlias(first) == isAlias(second):
		return DifferentKey
	}
	return IncomparableKey
}

// IsRespelled reports whether the names are the ID and the ARN of one key. The name and the ARN of
// an alias do not count, because the ARN may be in a different account.
func IsRespelled(a, b string) bool {
	return a != "" && b != "" && !isAlias(keyResource(a)) && CompareKeys(a, b, "") == SameKey
}

// IsCustomerAlias reports whether the name is an alias that its owner can point to any key.
func IsCustomerAlias(name string) bool {
	resource := keyResource(name)
	return isAlias(resource) && !strings.HasPrefix(resource, "alias/aws/")
}

// IsCustomerKey reports whether the name may select a key that its owner can delete.
func IsCustomerKey(name string) bool {
	return name != "" && !strings.HasPrefix(keyResource(name), "alias/aws/")
}

var keyARN = regexp.MustCompile(`^arn:[\w-]+:kms:([a-z0-9-]+):`)

// KeyRegion returns the region in the ARN of a key or an alias, and "" for any other name.
func KeyRegion(name string) string {
	if found := keyARN.FindStringSubmatch(name); found != nil {
		return found[1]
	}
	return ""
}

// keyResource reduces the name of a key to its ID, or to alias/NAME.
func keyResource(name string) string {
	return strings.TrimPrefix(name[strings.LastIndexByte(name, ':')+1:], "key/")
}

func isAlias(resource string) bool { return strings.HasPrefix(resource, "alias/") }
func isARN(name string) bool       { return strings.HasPrefix(strings.ToLower(name), "arn:") }

// ErrDefaultKeyUsed says that a publish without a configured key may have used the service's default key,
// because the role may not look up the store's key.
var ErrDefaultKeyUsed = errors.New("the publish may have used the default KMS key")

// KeyError says that the store's KMS key is not, or may not be, the configured key.
type KeyError struct {
	Subject            string
	Configured, Actual string
	Comparison         KeyComparison
	// Command moves the store to the configured key, and leaves the authority as it is.
	Command string
}

// Error names both keys and the command.
func (e *KeyError) Error() string {
	finding := "not the configured key " + e.Configured
	if e.Comparison == IncomparableKey {
		finding = "which cannot be compared with the configured key " + e.Configured +
			", because an alias can point to any key"
	}
	return fmt.Sprintf("%s uses KMS key %s, %s. %s. If they are right, configure that key instead. Or, if every "+
		"reader may use the configured key, keep the old key enabled and run:%s", e.Subject, e.Actual, finding,
		awscall.CheckLocation, paste.Block(e.Command))
}

// Mismatch returns the *KeyError in err if the keys are known to differ, and otherwise nil.
func Mismatch(err error) *KeyError {
	if found, ok := errors.AsType[*KeyError](err); ok && found.Comparison == DifferentKey {
		return found
	}
	return nil
}

// IsFinal reports whether CheckKey would give the same result again for the same version.
func IsFinal(err error) bool {
	_, compared := errors.AsType[*KeyError](err)
	return err == nil || compared || awscall.IsDenied(err)
}
