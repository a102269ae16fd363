// Package wirecert manages the node-wire authority of a billet deployment on disk. It validates and
// mints authorities, installs them in a crash-safe order, and moves replaced authorities aside. It
// does not access stores or the network.
//
// Observe takes no lock and creates nothing. A writer holds ca.lock while it reads, decides and
// writes.
package wirecert

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Names of the files that make up an authority. They form the allowlist: no other file is published
// or adopted.
const (
	// KeyName holds one SEC1 private key; mode 0600.
	KeyName = "ca.key"
	// CertificateName holds one certificate; mode 0644.
	CertificateName = "ca.crt"
	// PreviousKeyName and PreviousCertificateName hold the authority that is being retired; both files
	// exist, or neither. The previous key signs the control plane's certificate until every node has
	// renewed.
	PreviousKeyName         = "ca-previous.key"
	PreviousCertificateName = "ca-previous.crt"
	// MarkerName holds the deployment id and a newline; mode 0644. The marker is outside ca/, so that
	// a host that lost ca/ can be distinguished from a new host.
	MarkerName = "authority-created"
)

// StagingName is the name of ca/ during an installation. Its files are never published.
const StagingName = "ca.installing"

const (
	dirName     = "ca"
	lockName    = "ca.lock"
	idName      = "deployment-id"
	idTemp      = idName + ".installing"
	markerTemp  = MarkerName + ".new"
	overlapName = "authority-overlap" // written by the playbooks
	asideInfix  = ".superseded-"
	asideTime   = "20060102T150405Z"
	keyMode     = 0o600
	publicMode  = 0o644
	commonName  = "billet node wire CA"
	claimPrefix = "billet-replaces:"
)

// DefaultLockWait is how long a writer waits for a busy lock.
const DefaultLockWait = 30 * time.Second

// Names returns the allowlist in the order in which the files are written.
func Names() []string {
	return []string{
		KeyName, CertificateName, PreviousKeyName, PreviousCertificateName, MarkerName,
	}
}

func allowed(name string) bool { return slices.Contains(Names(), name) }

func isPrivateKey(name string) bool { return name == KeyName || name == PreviousKeyName }

// Path returns where the allowlisted file lives under the state directory.
func Path(stateDir, name string) string {
	if name == MarkerName {
		return filepath.Join(stateDir, MarkerName)
	}
	return filepath.Join(stateDir, dirName, name)
}

// LockPath returns the lock's path under the state directory.
func LockPath(stateDir string) string { return filepath.Join(stateDir, lockName) }

// MaxSize is the largest file of an authority, in bytes.
const MaxSize = safefile.MaxSize
