package wirecert

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
)

// plainName matches a file name that is safe to print: each part is too short to hold a key.
var plainName = regexp.MustCompile(`^[\w-]{0,20}(\.[\w-]{1,10}){0,2}$`)

// checkNames refuses a file that a newer writer has added.
func checkNames(files Files) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !allowed(name) {
			shown := "the name is not shown, because it is not a plain file name"
			if plainName.MatchString(name) {
				shown = strconv.Quote(name)
			}
			return &FileError{Place: "the published files", Err: ErrUnknownFile, Detail: shown}
		}
	}
	return nil
}

// checkComplete refuses an incomplete authority and names the missing file. Filling the gap could
// pair a key with the certificate of a different authority.
func checkComplete(files Files, place func(string) string) error {
	if err := checkBoth(files, KeyName, CertificateName, place); err != nil {
		return err
	}
	if err := checkBoth(files, PreviousKeyName, PreviousCertificateName, place); err != nil {
		return err
	}
	if _, ok := files[KeyName]; !ok {
		return &FileError{Place: place(KeyName), Err: ErrIncomplete,
			Detail: "it and " + place(CertificateName) + " are missing"}
	}
	if _, ok := files[MarkerName]; !ok {
		return &FileError{Place: place(MarkerName), Err: ErrNoMarker}
	}
	return nil
}

func checkBoth(files Files, a, b string, place func(string) string) error {
	_, hasA := files[a]
	_, hasB := files[b]
	if hasA == hasB {
		return nil
	}
	present, missing := a, b
	if hasB {
		present, missing = b, a
	}
	return &FileError{Place: place(missing), Err: ErrIncomplete,
		Detail: "it is missing although " + place(present) + " exists"}
}
