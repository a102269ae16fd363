package life_test

import (
	"os"
	"runtime"
	"testing"
)

func TestMain(m *testing.M) {
	runtime.MemProfileRate = 0 // saves 2% of the run time; -memprofilerate overrides this
	os.Exit(m.Run())
}
