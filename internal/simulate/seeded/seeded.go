// Package seeded is a test helper that makes property-based tests deterministic, so that every
// failure can be reproduced.
package seeded

import (
	"flag"
	"os"
	"strings"
)

// Rapid gives pgregory.net/rapid a fixed seed and a small number of checks. The flags -rapid.seed
// and -rapid.checks, or RAPID_SEED and RAPID_CHECKS, override these defaults. Seed 0 selects a
// random seed, for separate exploratory runs such as the workflow's weekly run.
//
// Call Rapid from TestMain before the tests run. It panics if the test binary does not import
// rapid.
func Rapid() {
	for name, value := range map[string]string{"seed": "1", "checks": "30"} {
		if _, named := os.LookupEnv("RAPID_" + strings.ToUpper(name)); named {
			continue
		}
		// Command-line flags are parsed later, so they take precedence.
		if err := flag.Set("rapid."+name, value); err != nil {
			panic(err)
		}
	}
}
