package hostcmd_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// inUserNamespace runs the command as in a rootless container. Only the test's own user and group
// are mapped, to id. With any id but 0, the command has no privileges, even if root runs the test.
func inUserNamespace(t *testing.T, id int, cmd *exec.Cmd) *exec.Cmd {
	t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getegid(), Size: 1}},
	}
	probe := programs.Command(t, "true")
	probe.SysProcAttr = cmd.SysProcAttr
	if err := probe.Run(); err != nil {
		programs.Missing(t, "a user namespace: %v", err)
	}
	// Inside the namespace, root cannot enter a checkout that is in a different user's home directory.
	binary, err := os.Open(cmd.Path)
	must(t, err)
	t.Cleanup(func() { must(t, binary.Close()) })
	cmd.Path, cmd.ExtraFiles = "/proc/self/fd/3", []*os.File{binary}
	return cmd
}

func TestRootlessContainer_WritesDespiteUnmappedGroup(t *testing.T) {
	programs.RequireRoot(t)
	for _, mode := range []string{"700", "2750"} {
		f, dir, share := harness.NewFleet(t), t.TempDir(), t.TempDir()
		_, want := f.Publisher()
		shellIn(t, dir, paste.Command("chgrp", "4711", dir, share)+"; "+paste.Command("chmod", mode, dir, share))
		h := &hosts{t: t, store: "file=" + f.Store}
		exitsWith(t, 0, inUserNamespace(t, 0, h.command("adopt", dir)))
		h.store = "file=" + filepath.Join(share, "ca.json")
		exitsWith(t, 0, inUserNamespace(t, 0, h.command("publish", dir)))
		exitsWith(t, 0, h.command("status", dir, "--fingerprint", want))
	}
}

func TestRootlessContainer_InstallsNoKeyForUnmappedOwner(t *testing.T) {
	programs.RequireRoot(t)
	f, dir := harness.NewFleet(t), t.TempDir()
	f.Publisher()
	shellIn(t, dir, "chown 4711 .; chmod 770 .")
	h := &hosts{t: t, store: "file=" + f.Store}
	adopt := func() string { return exitsWith(t, 1, inUserNamespace(t, 0, h.command("adopt", dir))) }
	harness.Wants(t, adopt(), "ca.lock", "owner is not mapped", "give this file to that owner")
	harness.Wants(t, adopt(), "owner is not mapped")
	if _, err := os.Stat(wirecert.Path(dir, wirecert.KeyName)); !os.IsNotExist(err) {
		t.Errorf("a key that the directory's owner cannot read was installed: %v", err)
	}

	h.store, h.stdin = "file=-", document(t, f)
	owner := h.command("adopt", dir)
	shellIn(t, dir, "chown 4711 ca.lock; chmod 755 ..; install -m 755 "+paste.Quote(owner.Path)+" ../provider")
	owner.Path = filepath.Join(filepath.Dir(dir), "provider")
	owner.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: billetID, Gid: billetID}}
	exitsWith(t, 0, owner)
}

func TestWritableStoreDirectory_SaysWhoCanRunChmod(t *testing.T) {
	programs.RequireRoot(t)
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	h, share := &hosts{t: t, store: "file=" + f.Store}, filepath.Dir(f.Store)
	status := func(want int) string {
		return exitsWith(t, want, inUserNamespace(t, billetID, h.command("status", dir)))
	}
	shellIn(t, share, "chmod 2775 .")
	harness.WantsNot(t, status(1), "owner or root")

	shellIn(t, share, "chown 4712 .")
	output := status(1)
	harness.Wants(t, output, "owner or root must run", "only they can write")
	shellIn(t, share, harness.Pasted(t, output, "chmod"))
	harness.WantsNot(t, exitsWith(t, 0, h.command("adopt", t.TempDir())), "chmod")
}

func TestClosedAWSDirectory_IsNamedOnlyIfASettingIsMissing(t *testing.T) {
	c, home := harness.NewCloud(t), t.TempDir()
	h, closed := awsHosts(t, c, harness.InParameterStore), filepath.Join(home, ".aws")
	endpoint, keys := h.env[0], strings.Join(h.env[1:], "\n")
	shellIn(t, home, `mkdir -m 0 .aws; mkdir linked; ln -s ../.aws/inner linked/.aws; install -m 0 /dev/null unreadable
printf '[default]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = keys\n' >config`)
	t.Cleanup(func() { must(t, os.Chmod(closed, 0o700)) })
	status := func(want int, region, variables string) string {
		h.env = append([]string{endpoint, "HOME=" + home}, strings.Split(variables, "\n")...)
		return exitsWith(t, want, inUserNamespace(t, billetID, h.command("status", t.TempDir(), "--region", region)))
	}
	for _, test := range []struct{ variables, region, finding, denied string }{
		{"AWS_PROFILE=dev", harness.TestRegion, `there is no profile "dev"`, closed},
		{"AWS_PROFILE=", harness.TestRegion, "no AWS credentials", closed},
		{"SUDO_USER=alice", harness.TestRegion, "under sudo", closed},
		{keys, "", "no region", closed},
		{keys + "\nAWS_CONFIG_FILE=~/unreadable", "", "no region", home + "/unreadable or " + closed},
		{"AWS_CONFIG_FILE=~/config", harness.TestRegion, "source_profile", closed},
		{"AWS_CONFIG_FILE=~/.aws/pasted-7Qx/pasted-7Qx", harness.TestRegion, "no AWS credentials", closed},
		{"HOME=" + home + "/linked", harness.TestRegion, "no AWS credentials", home + "/linked/.aws"},
	} {
		output := status(1, test.region, test.variables)
		harness.Wants(t, output, test.finding)
		harness.Wants(t, output, "cannot read "+test.denied+": permission denied")
		harness.WantsNot(t, output, "pasted-7Qx")
	}
	harness.WantsNot(t, status(1, harness.TestRegion, "HOME="+t.TempDir()), "permission denied")
	harness.WantsNot(t, status(2, harness.TestRegion, keys), "permission denied")
}
