package wirecert

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Read reads the state directory once. The caller must hold the lock; without the lock, use
// Observe, which tolerates a concurrent writer.
func Read(stateDir, deployment string) (State, error) {
	if err := CheckDeployment(deployment); err != nil {
		return State{}, err
	}
	return readSnapshot(stateDir).validate(stateDir, deployment)
}

// validate checks the snapshot's files and derives the State from them.
func (s snapshot) validate(stateDir, deployment string) (State, error) {
	if errors.Is(s.err, ErrKeyExposed) { // the error's chmod alone would lock billet out of a misowned key
		return State{Misowned: misowned(stateDir)}, s.err
	}
	if s.err != nil {
		return State{}, s.err
	}
	place := func(name string) string { return Path(stateDir, name) }
	if s.hasID {
		where := filepath.Join(stateDir, idName)
		if CheckDeployment(markerID(s.id)) != nil {
			return State{}, &FileError{Place: where, Err: ErrDeployment, Detail: "the file is malformed, " +
				"and billet refuses it too. Write only the id, 32 lower-case hexadecimal characters, as " +
				"UTF-8 without quotes or a byte order mark. The configured id is " + deployment}
		}
		err := checkSameDeployment(where, markerID(s.id), deployment)
		if marker, ok := s.files[MarkerName]; err != nil && ok && markerID(marker) == deployment {
			return State{}, fmt.Errorf("%w. The authority belongs to %s, so billet generated the other "+
				"id. Stop billet, write %s into deployment-id, and change nothing "+
				"else", err, deployment, deployment)
		}
		if err != nil && s.certificateBelongsTo(deployment, place) {
			return State{}, fmt.Errorf("%w. The certificate belongs to %s, so billet generated the "+
				"other id. Stop billet, write %s into deployment-id and authority-created, and change "+
				"nothing else", err,
				deployment, deployment)
		}
		if err != nil {
			return State{}, s.otherDeployment(markerID(s.id), err)
		}
	}
	state := s.State
	state.IDMissing, state.Misowned = !s.hasID, misowned(stateDir)
	if marker, ok := s.files[MarkerName]; ok {
		state.Marker = true
		// billet checks only that the marker exists. A published document needs the id in it.
		if CheckDeployment(markerID(marker)) != nil {
			marker = []byte(deployment + "\n")
			s.files = maps.Clone(s.files)
			s.files[MarkerName] = marker
		}
		err := checkSameDeployment(place(MarkerName), markerID(marker), deployment)
		if err != nil && !s.hasID && !s.certificateBelongsTo(deployment, place) {
			return State{}, s.otherDeployment(markerID(marker), err)
		}
		if err != nil {
			return State{}, err
		}
	}
	if len(s.files) == 0 || len(s.files) == 1 && state.Marker {
		return state, nil
	}
	authority, err := CheckFiles(s.files, deployment, place)
	if cause, ok := errors.AsType[*FileError](err); ok && !errors.Is(err, ErrDeployment) {
		return State{}, newDamageError(cause, s.files)
	}
	if err != nil {
		return State{}, err
	}
	state.Authority, state.Unjoined = authority, !s.files.joins()
	return state, nil
}

// certificateBelongsTo reports whether ca.crt is an authority of the deployment, regardless of
// deployment-id and the marker.
func (s snapshot) certificateBelongsTo(deployment string, place func(string) string) bool {
	cert, err := parseCertificate(place(CertificateName), s.files[CertificateName])
	return err == nil && checkAuthority(place(CertificateName), cert, deployment) == nil
}

// otherDeployment describes a directory whose files name the deployment found.
func (s snapshot) otherDeployment(found string, finding error) error {
	other := &OtherDeploymentError{Deployment: found, finding: finding}
	if cert, err := parseCertificate(CertificateName, s.files[CertificateName]); err == nil {
		other.Fingerprint = fingerprint(cert)
	}
	return other
}

// stablePeriod is how long an inconclusive snapshot must stay unchanged before Observe accepts it.
// Between two renames by a writer, the files come from two authorities, which is not corruption.
const stablePeriod = 600 * time.Millisecond

// pauses returns the delays between Observe's reads in milliseconds, about two seconds in total.
// Every second delay is zero, because back-to-back reads are the most likely to agree while a
// writer is active. The other delays vary, so that the reads do not fall in step with a looping
// writer.
func pauses() []time.Duration {
	return []time.Duration{
		0, 1, 0, 2, 0, 3, 0, 5, 0, 8, 0, 13, 0, 21, 0, 34, 0, 55, 0, 34, 0, 55, 0, 89, 0, 89, 0,
		144, 0, 144, 0, 144, 0, 200, 0, 200, 0, 250, 0, 250, 0, 250,
	}
}

// observer reads a state directory without its lock and without creating anything.
type observer struct {
	stateDir   string
	deployment string
	// between is a test hook that runs between consecutive reads.
	between func()
}

// Observe reads the state directory without taking the lock or creating anything. It returns the
// state once two consecutive reads agree, or ErrChanging if the files keep changing.
func Observe(ctx context.Context, stateDir, deployment string) (State, error) {
	return observer{stateDir: stateDir, deployment: deployment}.observe(ctx)
}

func (o observer) observe(ctx context.Context) (State, error) {
	if err := CheckDeployment(o.deployment); err != nil {
		return State{}, err
	}
	last, since := readSnapshot(o.stateDir), time.Now()
	for _, interval := range pauses() {
		if err := wait.Sleep(ctx, interval*time.Millisecond); err != nil {
			return State{}, err
		}
		if o.between != nil {
			o.between()
		}
		next := readSnapshot(o.stateDir)
		if !next.equal(last) {
			last, since = next, time.Now()
			continue
		}
		state, err := next.validate(o.stateDir, o.deployment)
		if next.isConclusive(state, err) || time.Since(since) >= stablePeriod {
			return state, err
		}
	}
	return State{}, &FileError{Place: filepath.Join(o.stateDir, dirName), Err: ErrChanging}
}

// isConclusive reports whether two matching reads are enough to trust the snapshot. That holds for
// a complete authority, for a directory that no writer has used, and for an error that no writer
// causes. Any other snapshot may show a write in progress.
func (s snapshot) isConclusive(state State, err error) bool {
	if err != nil {
		return s.err != nil && !safefile.Transient(s.err)
	}
	if state.Authority != nil {
		return !s.Interrupted
	}
	return !s.hasLock && !state.Marker && !s.Interrupted
}
