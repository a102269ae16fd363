package hostsim_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func vectors() map[string]wirecerttest.Vector {
	found := map[string]wirecerttest.Vector{}
	for _, v := range wirecerttest.Vectors() {
		found[v.Name] = v
	}
	return found
}

type fataler interface {
	Helper()
	Fatal(...any)
}

func must(t fataler, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// write writes the vector into dir, with a deployment-id as billet's packages write it.
func write(t fataler, v wirecerttest.Vector, dir string) {
	t.Helper()
	must(t, v.Write(dir))
	must(t, hostsim.MakeIdentity(dir, v.Deployment))
}

func TestJudge_AcceptsDirectoriesWrittenByBillet(t *testing.T) {
	for name, v := range vectors() {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, v, dir)
			before, err := hostsim.Take(dir)
			must(t, err)
			got := hostsim.Judge(dir)
			want := hostsim.Verdict{Kind: hostsim.Whole, Deployment: v.Deployment,
				Fingerprint: v.Fingerprint, Previous: v.Previous}
			if got != want {
				t.Errorf("%+v, want %+v", got, want)
			}
			if after, err := hostsim.Take(dir); err != nil || !after.Equal(before) {
				t.Errorf("judging changed something: %v %v", err, after.Names())
			}
		})
	}
}

// The simulated host passes through the same three states as a real billet host. The format lets a
// certificate name its predecessor, but the vectors do not, so RotateUnnamed omits that name.
func TestRotate_LifecycleWritesSameFilesAsBillet(t *testing.T) {
	for name, rotate := range map[string]func(context.Context, string) (string, string, error){
		"naming what is replaced": hostsim.Rotate, "as the vectors": hostsim.RotateUnnamed,
	} {
		t.Run(name, func(t *testing.T) {
			byName, dir := vectors(), filepath.Join(t.TempDir(), "server")
			started, err := hostsim.Start(t.Context(), dir)
			must(t, err)
			compare(t, dir, byName["minted-0"], "")
			old, fresh, err := rotate(t.Context(), dir)
			must(t, err)
			if old != started.Fingerprint {
				t.Errorf("rotated %s, not %s", old, started.Fingerprint)
			}
			unit := ""
			if name == "naming what is replaced" {
				unit = "billet-replaces:" + old
			}
			compare(t, dir, byName["rotating-0"], unit)
			if _, _, err := rotate(t.Context(), dir); !errors.Is(err, hostsim.ErrRotating) {
				t.Errorf("a second rotation: %v", err)
			}
			must(t, hostsim.Retire(t.Context(), dir))
			compare(t, dir, byName["retired-0"], unit)
			again, err := hostsim.Start(t.Context(), dir)
			must(t, err)
			if again.Fingerprint != fresh || again.Deployment != started.Deployment {
				t.Errorf("after all: %+v", again)
			}
		})
	}
}

// compare checks file names, modes and certificate fields against the vector. unit is the expected
// organizational unit, which the vectors lack.
func compare(t *testing.T, dir string, v wirecerttest.Vector, unit string) {
	t.Helper()
	other := t.TempDir()
	write(t, v, other)
	must(t, os.WriteFile(wirecert.LockPath(other), nil, 0o600))
	got, err := hostsim.Take(dir)
	must(t, err)
	want, err := hostsim.Take(other)
	must(t, err)
	if !slices.Equal(got.Names(), want.Names()) {
		t.Errorf("%s: %v, want %v", v.Name, got.Names(), want.Names())
	}
	a, b := certificate(t, dir), certificate(t, other)
	if a.Subject.CommonName != b.Subject.CommonName || len(a.Subject.Organization) != 1 ||
		strings.Join(a.Subject.OrganizationalUnit, " ") != unit || b.Subject.OrganizationalUnit != nil || a.KeyUsage != b.KeyUsage || a.IsCA != b.IsCA ||
		a.MaxPathLen != b.MaxPathLen || a.MaxPathLenZero != b.MaxPathLenZero ||
		a.SignatureAlgorithm != b.SignatureAlgorithm ||
		a.NotAfter.Sub(a.NotBefore) != b.NotAfter.Sub(b.NotBefore) {
		t.Errorf("%s: another shape: %v %v %v %s, want %v %v %v %s", v.Name, a.Subject, a.KeyUsage,
			a.SignatureAlgorithm, a.NotAfter.Sub(a.NotBefore), b.Subject, b.KeyUsage,
			b.SignatureAlgorithm, b.NotAfter.Sub(b.NotBefore))
	}
}

func certificate(t *testing.T, dir string) *x509.Certificate {
	t.Helper()
	data, err := os.ReadFile(wirecert.Path(dir, wirecert.CertificateName))
	must(t, err)
	block, _ := pem.Decode(data)
	parsed, err := x509.ParseCertificate(block.Bytes)
	must(t, err)
	return parsed
}

func TestStart_RefusesAuthorityWithoutDeploymentID(t *testing.T) {
	dir := t.TempDir()
	write(t, vectors()["minted-0"], dir)
	must(t, os.Remove(filepath.Join(dir, "deployment-id")))
	if got := hostsim.Judge(dir); got.Kind != hostsim.Refused || !errors.Is(got.Reason, hostsim.ErrIdentity) {
		t.Errorf("%+v", got)
	}
	if _, err := hostsim.Start(t.Context(), dir); !errors.Is(err, wirecert.ErrDeployment) {
		t.Errorf("started: %v", err)
	}
	if got := hostsim.Judge(dir); got.Deployment == "" || got.Kind != hostsim.Refused {
		t.Errorf("afterwards: %+v", got)
	}
}

func TestJudge_ReportsMarkerWithoutAuthorityAsLost(t *testing.T) {
	dir := t.TempDir()
	write(t, vectors()["minted-0"], dir)
	must(t, os.RemoveAll(filepath.Join(dir, "ca")))
	for _, what := range []string{"with", "without"} {
		if got := hostsim.Judge(dir); got.Kind != hostsim.Refused || !errors.Is(got.Reason, hostsim.ErrLost) {
			t.Errorf("%s an identity: %+v", what, got)
		}
		_ = os.Remove(filepath.Join(dir, "deployment-id"))
	}
}

func TestJudge_IgnoresProviderTemporaryFiles(t *testing.T) {
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "ca.installing"), 0o700))
	must(t, os.MkdirAll(filepath.Join(dir, "ca"), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "ca", "ca.key.new"), nil, 0o600))
	if got := hostsim.Judge(dir); got.Kind != hostsim.Fresh {
		t.Errorf("%+v", got)
	}
}

func remove(name string) func(string) error {
	return func(dir string) error {
		err := os.Remove(wirecert.Path(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}
}

func TestJudge_NeverTreatsDamagedDirectoryAsFresh(t *testing.T) {
	byName := vectors()
	rapid.Check(t, func(t *rapid.T) {
		v := byName[rapid.SampledFrom([]string{"minted-0", "rotating-0", "retired-0"}).Draw(t, "vector")]
		dir, err := os.MkdirTemp("", "hostsim-")
		must(t, err)
		defer func() { _ = os.RemoveAll(dir) }()
		write(t, v, dir)
		gone := map[string]bool{}
		for _, name := range rapid.SliceOfDistinct(rapid.SampledFrom(wirecert.Names()),
			func(name string) string { return name }).Draw(t, "removed") {
			must(t, remove(name)(dir))
			gone[name] = true
		}
		pair := !gone[wirecert.KeyName] && !gone[wirecert.CertificateName]
		previous := gone[wirecert.PreviousKeyName] == gone[wirecert.PreviousCertificateName]
		left := 0
		for _, f := range v.Files {
			if !strings.HasSuffix(f.Path, "/") && !gone[filepath.Base(f.Path)] {
				left++
			}
		}
		want := hostsim.Refused
		switch {
		case left == 0:
			want = hostsim.Fresh
		case pair && (previous || v.Previous == "") && !gone[wirecert.MarkerName]:
			want = hostsim.Whole
		}
		if got := hostsim.Judge(dir); got.Kind != want {
			t.Fatalf("%s without %v: %+v, want %s", v.Name, gone, got, want)
		}
	})
}

func TestImage_RestoresDirectoryExactly(t *testing.T) {
	dir := t.TempDir()
	_, err := hostsim.Start(t.Context(), dir)
	must(t, err)
	must(t, os.Symlink("nowhere", filepath.Join(dir, "link")))
	image, err := hostsim.Take(dir)
	must(t, err)
	_, _, err = hostsim.Rotate(t.Context(), dir)
	must(t, err)
	if now, err := hostsim.Take(dir); err != nil || now.Equal(image) {
		t.Fatalf("a rotation does not show: %v", err)
	}
	must(t, image.Restore(dir))
	now, err := hostsim.Take(dir)
	must(t, err)
	if !now.Equal(image) {
		t.Errorf("%v, want %v", now.Names(), image.Names())
	}
}
