package life_test

import (
	"os"
	"runtime"
	"strings"
	"testing"
)

// The world of a life has nothing of the machine: the AWS SDK reads its environment by itself.
func TestMain(m *testing.M) {
	runtime.MemProfileRate = 0 // a fiftieth of the time; -memprofilerate sets it again
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "AWS_") {
			_ = os.Unsetenv(name)
		}
	}
	_ = os.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	os.Exit(m.Run())
}
