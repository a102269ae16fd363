package memberlist

import "cmp"

// The warning of a write names the steps that remain, because nobody follows a refusal's link once
// the pasted line has worked. Terraform prints the warning before and after the apply, so each
// sentence must be true at both times.
const (
	backUpAndPinAdvice = "After the apply, back up the new key, and pin it unless you " +
		"rotate on a schedule."
	// A secret manager may supply keys_wo permanently, which looks the same as a backup.
	removeBackupAdvice = "If keys_wo holds a backup, stop supplying the backup after the apply, and " +
		"delete any decrypted file. A leftover keys_wo gives its key to every instance that is " +
		"created or rotated."
)

// describeWrite completes the sentence "Apply ..." with the source of the key. key is "" if it is
// unknown.
func (s suppliedKeys) describeWrite(key string) string {
	if s.primaryFingerprint() == generatedKeyPlaceholder {
		return "generates a new key"
	}
	return "writes key " + cmp.Or(key, "(not known before apply)") + " from keys_wo"
}

// adviceAfterNewKey returns the steps that remain after a write of a new primary key.
func (s suppliedKeys) adviceAfterNewKey() string {
	if s.primaryFingerprint() == generatedKeyPlaceholder {
		return backUpAndPinAdvice
	}
	return backUpAndPinAdvice + " " + removeBackupAdvice
}
