package livebillet

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// deployments numbers the deployments, to give each its own port.
var deployments atomic.Int32

// Deployment is a set of controllers and nodes that share one address. At most one controller
// serves at a time. Each controller has its own SQLite database.
type Deployment struct {
	// ID is the deployment ID that the controllers must adopt.
	ID string
	// Dir is a directory that the service account can enter, unlike that of t.TempDir.
	Dir string
	// Billet is the path of a billet binary that the service account can run.
	Billet string
	// Account runs billet and owns its files.
	Account Account

	t                  testing.TB
	address, systemctl string

	mu          sync.Mutex
	controllers map[string]*Controller
	active      *Controller
	server      *process
	// signers holds every authority seen so far, because a retirement deletes its key from the disk.
	signers []tls.Certificate
}

// New returns an empty deployment that ends with the test. It skips the test without billet.
func New(t testing.TB) *Deployment {
	t.Helper()
	Require(t)
	number := deployments.Add(1)
	d := &Deployment{
		ID: wirecerttest.Deployment, Billet: shared.billet, Account: shared.account, t: t,
		Dir:         filepath.Join(shared.dir, fmt.Sprint("deployment-", number)),
		address:     fmt.Sprintf("%s:%d", serverIP, 7716+number),
		controllers: map[string]*Controller{},
	}
	d.must(os.Mkdir(d.Dir, 0o755))
	t.Cleanup(d.Stop)
	d.serveSystemctl()
	return d
}

// Stop stops the server, if one runs.
func (d *Deployment) Stop() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopLocked()
}

func (d *Deployment) stopLocked() {
	if d.server != nil {
		d.server.stop()
	}
	d.active, d.server = nil, nil
}

// Active returns the controller that serves, or nil.
func (d *Deployment) Active() *Controller {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.active
}

func (d *Deployment) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// makeOwnedDir creates a private directory for the service account.
func (d *Deployment) makeOwnedDir(path string) {
	d.t.Helper()
	d.must(os.MkdirAll(filepath.Dir(path), 0o755))
	d.must(os.Mkdir(path, 0o700))
	d.must(os.Chown(path, d.Account.UID, d.Account.GID))
}
