package moto

import (
	"context"
	"os"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// shared is the server that all tests of a test binary use.
var shared struct {
	sync.Mutex
	server *Server
}

// Shared returns the test binary's server, and starts it on first use. Without TF_ACC it skips the
// test.
func Shared(t testing.TB) *Server {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	shared.Lock()
	defer shared.Unlock()
	if shared.server == nil {
		server, err := Start(context.Background(), os.Stderr)
		if err != nil {
			t.Fatal(err)
		}
		shared.server = server
	}
	return shared.server
}

// Main runs a package's tests and then stops the shared server. Call it from TestMain.
func Main(m *testing.M) int {
	code := m.Run()
	shared.Lock()
	defer shared.Unlock()
	if shared.server != nil {
		shared.server.Close()
	}
	return code
}
