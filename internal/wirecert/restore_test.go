//go:build !windows

package wirecert_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// hostChange changes a state directory, so that Restore must fail with want.
type hostChange struct {
	apply func(dir string) error
	want  error
}

func TestRestore_RefusesAnUnrestorableHostWithoutWriting(t *testing.T) {
	mint := func(dir, id string) error {
		_, err := wirecerttest.Mint(dir, wirecerttest.Options{Deployment: id})
		return err
	}
	for name, change := range map[string]hostChange{
		"unreadable key":          {func(d string) error { return os.MkdirAll(d+"/ca/ca.key", 0o700) }, wirecert.ErrNotRegular},
		"different deployment":    {func(d string) error { return mint(d, strings.Repeat("f", 32)) }, wirecert.ErrDeployment},
		"state in a subdirectory": {func(d string) error { return mint(d+"/server", deployment) }, wirecert.ErrWrongDirectory},
		"temporary name is taken": {func(d string) error { return os.Mkdir(d+"/authority-created.new", 0o700) }, wirecert.ErrObstacle},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, change.apply(dir))
			before, checked := tree(t, dir), wirecert.ReadContents(dir, deployment)
			if err := checked.CheckRestorable(); !errors.Is(err, change.want) {
				t.Errorf("CheckRestorable: %v", err)
			}
			if err := wirecert.NewWriter(dir, deployment).Restore(authority(t), checked); !errors.Is(err, change.want) {
				t.Errorf("Restore: %v", err)
			}
			same(t, before, tree(t, dir))
		})
	}
}

func TestRestore_MovesDamagedFilesAndLeftoversAside(t *testing.T) {
	dir, old := minted(t)
	must(t, os.Rename(dir+"/ca/ca.key", dir+"/ca/ca.key.bak"))
	a := authority(t)
	must(t, wirecert.NewWriter(dir, deployment).Restore(a, wirecert.ReadContents(dir, deployment)))
	if !held(t, dir).Files().Equal(a.Files()) || !anywhere(t, dir, string(old.KeyPEM)) {
		t.Error("the authority was not restored, or the old key is lost")
	}
}

func TestRestore_StopsIfASecondReadDiffersOrFails(t *testing.T) {
	for name, change := range map[string]hostChange{
		"changed key":    {func(d string) error { return os.WriteFile(d+"/ca/ca.key", nil, 0o600) }, wirecert.ErrChangedSinceCheck},
		"new leftover":   {func(d string) error { return os.WriteFile(d+"/ca/ca.key.new", nil, 0o600) }, wirecert.ErrChangedSinceCheck},
		"unreadable key": {func(d string) error { return os.Mkdir(d+"/ca/ca-previous.key", 0o700) }, wirecert.ErrNotRegular},
	} {
		t.Run(name+" before the first write", func(t *testing.T) {
			dir, _ := minted(t)
			checked := wirecert.ReadContents(dir, deployment)
			must(t, change.apply(dir))
			before := tree(t, dir)
			if err := wirecert.NewWriter(dir, deployment).Restore(authority(t), checked); !errors.Is(err, change.want) {
				t.Errorf("got %v", err)
			}
			same(t, before, tree(t, dir))
		})
		t.Run(name+" after staging", func(t *testing.T) {
			dir, _ := minted(t)
			var before map[string]string
			w := wirecert.NewWriter(dir, deployment, beforeStep(t, "exchange ca", func() error {
				err := change.apply(dir)
				before = tree(t, dir+"/ca")
				return err
			}))
			if err := w.Restore(authority(t), wirecert.ReadContents(dir, deployment)); !errors.Is(err, change.want) {
				t.Errorf("got %v", err)
			}
			same(t, before, tree(t, dir+"/ca"))
		})
	}
}

func TestWithOwnCertificate_PrefersOnlyAValidCertificateOfTheSameKey(t *testing.T) {
	offered, unrelated := pair(t, wirecerttest.Options{}), pair(t, wirecerttest.Options{})
	own := pair(t, wirecerttest.Options{Key: offered.Key})
	a, err := check(wirecerttest.Files(deployment, offered, nil))
	must(t, err)
	from, until := own.Certificate.NotBefore, own.Certificate.NotAfter
	for name, test := range map[string]struct {
		current  wirecerttest.Pair
		previous *wirecerttest.Pair
		now      time.Time
		want     wirecerttest.Pair
	}{
		"current":       {own, nil, from, own},
		"previous":      {unrelated, &own, until, own},
		"different key": {unrelated, nil, from, offered},
		"not valid yet": {own, nil, from.Add(-time.Second), offered},
		"expired":       {own, nil, until.Add(time.Second), offered},
	} {
		dir := t.TempDir()
		must(t, wirecerttest.Write(dir, wirecerttest.Files(deployment, test.current, test.previous)))
		got := wirecert.ReadContents(dir, deployment).WithOwnCertificate(a, test.now)
		if got.Info().CertificatePEM != string(test.want.CertificatePEM) {
			t.Errorf("%s: the wrong certificate was chosen", name)
		}
	}
}
