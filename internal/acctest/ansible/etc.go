package ansible

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// PythonWithPackagedConfig returns an ansible_python_interpreter for a host whose
// /etc/billet/billet.yaml holds config. The host's /etc holds nothing else, and exists only in a mount
// namespace. The test skips where it cannot create that namespace.
func PythonWithPackagedConfig(t *testing.T, config []byte) string {
	t.Helper()
	etc, interpreter := t.TempDir(), filepath.Join(t.TempDir(), "python")
	unshare := []string{"--mount", "sh", "-ec", `mount --bind "$0" /etc; exec "$@"`, etc}
	if os.Getuid() != 0 {
		unshare = slices.Insert(unshare, 0, "--map-root-user")
	}
	if output, err := exec.Command("unshare", append(unshare, "true")...).CombinedOutput(); err != nil {
		programs.Missing(t, "root or a user namespace, to give a host its own /etc: %v: %s", err, output)
	}
	python := cmp.Or(os.Getenv(hostPythonVariable), "python3")
	script := "#!/bin/sh\nexec unshare " + paste.Command(append(unshare, python)...) + " \"$@\"\n"
	if err := errors.Join(os.WriteFile(interpreter, []byte(script), 0o755), os.Mkdir(filepath.Join(etc, "billet"), 0o755),
		os.WriteFile(filepath.Join(etc, "billet", "billet.yaml"), config, 0o644)); err != nil {
		t.Fatal(err)
	}
	return interpreter
}
