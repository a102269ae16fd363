package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// readDeploymentID returns the default of --deployment. Its errors never quote the file's content.
func readDeploymentID(stateDir string) (string, error) {
	path := filepath.Join(stateDir, "deployment-id")
	content, _, err := safefile.ReadFile(path)
	id := strings.TrimSpace(string(content)) // as billet does
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("--deployment was not given, and %s does not exist. Check "+
			"--state-dir. If the directory is right, pass --deployment, or run adopt to install "+
			"the file", path)
	case err != nil:
		return "", fmt.Errorf("--deployment was not given, and the ID cannot be read: %w", err)
	case wirecert.CheckDeployment(id) != nil:
		return "", fmt.Errorf("--deployment was not given, and %s is malformed. billet refuses "+
			"the file too. Write only the deployment ID, 32 lower-case hexadecimal characters, as "+
			"UTF-8 without quotes or a byte order mark", path)
	}
	return id, nil
}

// confirmDeployment fails unless the store holds an authority of the deployment. publish calls it
// for an ID that was read from the host: a host on which billet started too early has an ID and an
// authority that match each other, so only the store or the user can show that they are wrong.
func confirmDeployment(ctx context.Context, store wireshare.Store, stateDir, deployment string) error {
	observed, err := wireshare.Observe(ctx, store, stateDir, deployment)
	switch {
	case err != nil:
		return err
	case observed.Published.State == wireshare.Absent:
		return observed.Refuse(wireshare.ErrDeploymentUnconfirmed)
	case observed.Published.State == wireshare.Unreadable:
		return observed.CheckReadable("")
	}
	return nil
}
