package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/mitchellh/go-wordwrap"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// part is a titled sequence of steps.
type part struct {
	title string
	run   func(*stage) error
}

// stage is the environment in which a part runs.
type stage struct {
	ctx context.Context
	out io.Writer
	// directory belongs to this part alone, and starts empty.
	directory string
	// mirror holds the provider, for acctest.NewTerraform.
	mirror string
	// cluster waits for the control plane, which is built and started in the background.
	cluster func(context.Context) (*acctest.Cluster, error)

	steps int
}

// step prints the step's description and runs the step. An error is prefixed with the description.
func (s *stage) step(what string, do func() error) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	s.steps++
	fmt.Fprintf(s.out, "\n%d. %s\n", s.steps, what)
	if err := do(); err != nil {
		return fmt.Errorf("step %d, %s: %w", s.steps, what, err)
	}
	return nil
}

// say prints one line of a step's output.
func (s *stage) say(format string, arguments ...any) {
	fmt.Fprintf(s.out, "   "+format+"\n", arguments...)
}

// write puts a file into the part's directory.
func (s *stage) write(name, text string) error {
	return os.WriteFile(filepath.Join(s.directory, name), []byte(text), 0o600)
}

// quote prints a diagnostic as a quotation.
func (s *stage) quote(text string) {
	const width = 88
	for line := range strings.SplitSeq(text, "\n") {
		if !strings.HasPrefix(line, " ") { // Terraform does not wrap an indented line either
			line = wordwrap.WrapString(line, width)
		}
		for row := range strings.SplitSeq(line, "\n") {
			s.say("| %s", row)
		}
	}
}
