package harness

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

const Authority = "billet_wire_authority.test"

// Fleet is one deployment: hosts with their state directories, and a shared file store.
type Fleet struct {
	t     *testing.T
	Store string
}

func NewFleet(t *testing.T) *Fleet {
	return &Fleet{t, filepath.Join(t.TempDir(), "published.json")}
}

func (f *Fleet) Host() string { return filepath.Join(f.t.TempDir(), "state dir") }

func (f *Fleet) Config(dir, arguments string) string {
	return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  state_dir  = %q
  store      = { file = { path = %q } }
  %s
}`, wirecerttest.Deployment, dir, f.Store, arguments)
}

// Published applies a resource with the given arguments, which mints and publishes an authority on
// a new host.
func Published(t *testing.T, arguments string) (s *Session, f *Fleet, dir string) {
	t.Helper()
	f = NewFleet(t)
	dir = f.Host()
	s = NewSession(t, f.Config(dir, arguments))
	s.Apply(0)
	return s, f, dir
}

// Mint creates an authority on the host and returns its fingerprint.
func (f *Fleet) Mint(dir string, options wirecerttest.Options) string {
	f.t.Helper()
	pair, err := wirecerttest.Mint(dir, options)
	if err != nil {
		f.t.Fatal(err)
	}
	return pair.Fingerprint
}

// Publisher creates a host, mints and publishes its authority, and returns the state directory and
// the fingerprint.
func (f *Fleet) Publisher() (dir, fingerprint string) {
	f.t.Helper()
	dir = f.Host()
	fingerprint = f.Mint(dir, wirecerttest.Options{})
	f.Publish(dir)
	return dir, fingerprint
}

// Publish publishes the host's authority to the store, outside Terraform.
func (f *Fleet) Publish(dir string) {
	f.t.Helper()
	f.overwrite(filestore.New(f.Store), dir)
}

// overwrite publishes the host's authority over whatever the store holds, as billet does.
func (f *Fleet) overwrite(store wireshare.Store, dir string) {
	f.t.Helper()
	ctx := context.Background()
	_, version, err := store.ReadAuthority(ctx)
	if err == nil || errors.Is(err, wireshare.ErrNoAuthority) {
		err = store.SwapAuthority(ctx, []byte(f.DocumentOf(dir)), version)
	}
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *Fleet) Rotate(dir string) (old, new string) {
	f.t.Helper()
	old, new, err := wirecerttest.Rotate(context.Background(), dir, wirecerttest.Deployment)
	if err != nil {
		f.t.Fatal(err)
	}
	return old, new
}

func (f *Fleet) Retire(dir string) {
	f.t.Helper()
	if err := wirecerttest.Retire(context.Background(), dir); err != nil {
		f.t.Fatal(err)
	}
}

// Local returns the fingerprint of the host's authority, or "" if the host has no authority.
func (f *Fleet) Local(dir string) string {
	f.t.Helper()
	state, err := wirecert.Read(dir, wirecerttest.Deployment)
	if err != nil {
		f.t.Fatal(err)
	}
	if state.Authority == nil {
		return ""
	}
	return state.Authority.Info().Fingerprint
}

// Untouched takes a snapshot of the directories. The returned function fails the test if they have
// changed since.
func Untouched(t *testing.T, roots ...string) func() {
	t.Helper()
	before := Tree(t, roots...)
	return func() {
		t.Helper()
		if Tree(t, roots...) != before {
			t.Errorf("something was written to %s", strings.Join(roots, ", "))
		}
	}
}

// Tree lists every file below the roots, with its mode, modification time and content.
func Tree(t *testing.T, roots ...string) string {
	t.Helper()
	var text strings.Builder
	for _, root := range roots {
		err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if os.IsNotExist(err) {
				return nil
			}
			if err != nil {
				return err
			}
			info, err := entry.Info()
			if err != nil {
				return err
			}
			var data []byte
			if info.Mode().IsRegular() {
				if data, err = os.ReadFile(path); err != nil {
					return err
				}
			}
			fmt.Fprintf(&text, "%s %s %s %x\n", path, info.Mode(), info.ModTime(), data)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return text.String()
}

func Holds(attribute, value string) statecheck.StateCheck {
	return statecheck.ExpectKnownValue(Authority, tfjsonpath.New(attribute), knownvalue.StringExact(value))
}

// Refuses expects the configuration to be refused, and checks that neither the store nor the host
// changed.
func (f *Fleet) Refuses(dir, arguments string, parts ...string) {
	f.t.Helper()
	untouched := Untouched(f.t, dir, filepath.Dir(f.Store))
	Wants(f.t, NewSession(f.t, f.Config(dir, arguments)).Apply(Refused), parts...)
	untouched()
}

// DocumentOf encodes the host's authority as a store document.
func (f *Fleet) DocumentOf(dir string) string {
	f.t.Helper()
	state, err := wirecert.Read(dir, wirecerttest.Deployment)
	if err != nil || state.Authority == nil {
		f.t.Fatal("the host holds no authority: ", err)
	}
	body, err := wireshare.EncodeDocument(state.Authority, wirecerttest.Deployment, time.Now())
	if err != nil {
		f.t.Fatal(err)
	}
	return string(body)
}
