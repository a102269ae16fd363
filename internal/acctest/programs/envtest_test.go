package programs

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha512"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
)

// serveIndex publishes archive as release 1.34.1 on loopback.
func serveIndex(t *testing.T, archive []byte, hash [sha512.Size]byte) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/archive" {
			w.Write(archive)
			return
		}
		fmt.Fprintf(w, `releases:
  v1.34.1:
    envtest-v1.34.1-%s-%s.tar.gz: {hash: "%x", selfLink: "http://%s/archive"}
`, runtime.GOOS, runtime.GOARCH, hash, r.Host)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestEnvtestDownload_InstallsWorkingControlPlane(t *testing.T) {
	SkipUnlessAcceptance(t)
	assets, err := Provide(t.Context(), "controlplane", t.Output())
	if err != nil {
		t.Fatal(err)
	}
	// Launchers of the real programs keep the archive small.
	t.Setenv("REAL_ASSETS", assets)
	launcher := &fstest.MapFile{Mode: 0o755,
		Data: []byte("#!/bin/sh\n" + `exec "$REAL_ASSETS/${0##*/}" "$@"`)}
	files := fstest.MapFS{"envtest/etcd": launcher, "envtest/kube-apiserver": launcher}
	var archive bytes.Buffer
	compressor := gzip.NewWriter(&archive)
	writer := tar.NewWriter(compressor)
	if err := errors.Join(writer.AddFS(files), writer.Close(), compressor.Close()); err != nil {
		t.Fatal(err)
	}
	prefix := filepath.Join(t.TempDir(), "prefix")
	index := serveIndex(t, archive.Bytes(), sha512.Sum512(archive.Bytes()))
	if err := envtestDownload("1.34", "--index", index).install(t.Context(), "", prefix); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"etcd", "kube-apiserver"} {
		if err := exec.Command(filepath.Join(prefix, "bin", name), "--version").Run(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEnvtestDownload_RejectsCorruptArchive(t *testing.T) {
	SkipUnlessAcceptance(t)
	index := serveIndex(t, []byte("corrupt"), sha512.Sum512(nil))
	err := envtestDownload("1.34", "--index", index).install(t.Context(), "", t.TempDir())
	if err == nil || !strings.Contains(err.Error(), "checksum mismatch") {
		t.Errorf("got %v", err)
	}
}
