package wirecert

import (
	"fmt"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// CheckDeployment returns ErrDeployment unless id has billet's format: 32 lower-case hexadecimal
// characters.
func CheckDeployment(id string) error {
	if trimmed := strings.TrimSpace(id); trimmed != id && CheckDeployment(trimmed) == nil {
		return failure.WithRemedy(fmt.Errorf("%w: there is white space around the id, as when it "+
			"comes from a file", ErrDeployment), failure.TrimSpace)
	}
	if len(id) != 32 || strings.Trim(id, "0123456789abcdef") != "" {
		return fmt.Errorf("%w: a deployment id is 32 lower-case hexadecimal characters",
			ErrDeployment)
	}
	return nil
}

// OtherDeploymentError says that a state directory belongs to a different deployment. The error matches
// ErrDeployment. It has no remedy, because the directory is probably healthy and the caller's input wrong.
type OtherDeploymentError struct {
	Deployment string
	// Fingerprint identifies the directory's authority, or is "" if the directory has no readable certificate.
	Fingerprint string

	finding error
}

func (e *OtherDeploymentError) Error() string { return e.finding.Error() }
func (e *OtherDeploymentError) Unwrap() error { return e.finding }

// checkSameDeployment compares the id found at place with the configured id. The error quotes the
// found text only if it is a valid id, because the file may hold anything.
func checkSameDeployment(place, found, want string) error {
	if CheckDeployment(found) != nil {
		return &FileError{Place: place, Err: ErrDeployment, Detail: "it contains no valid deployment " +
			"id; expected " + want}
	}
	if found != want {
		return &FileError{Place: place, Err: ErrDeployment,
			Detail: fmt.Sprintf("it names %s, but the configured deployment is %s", found, want)}
	}
	return nil
}

// markerID returns the deployment id in a marker or deployment-id file. Like billet, it trims white
// space.
func markerID(data []byte) string { return strings.TrimSpace(string(data)) }
