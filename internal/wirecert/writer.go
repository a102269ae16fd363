package wirecert

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Writer installs authorities in one state directory. The caller must hold the locks from Lock.
type Writer struct {
	stateDir   string
	deployment string
	now        func() time.Time
	step       safefile.Step
	moved      []string
	// beforeMovingCA runs just before ca/ is exchanged or moved aside. An error prevents that step.
	beforeMovingCA func() error
}

// Option adjusts a Writer.
type Option func(*Writer)

// WithClock sets the clock for the timestamps in superseded names.
func WithClock(now func() time.Time) Option { return func(w *Writer) { w.now = now } }

// WithSteps sets a hook that runs before every change on disk; an error from the hook stops the
// Writer. Tests kill the process in the hook, to prove that no crash leaves a mismatched pair.
func WithSteps(step safefile.Step) Option { return func(w *Writer) { w.step = step } }

// NewWriter returns a writer for the state directory of a deployment.
func NewWriter(stateDir, deployment string, options ...Option) *Writer {
	w := &Writer{stateDir: filepath.Clean(stateDir), deployment: deployment, now: time.Now,
		beforeMovingCA: func() error { return nil }}
	for _, option := range options {
		option(w)
	}
	return w
}

// Moved returns the new paths of everything that the Writer moved aside, oldest first.
func (w *Writer) Moved() []string { return slices.Clone(w.moved) }

// moveAside renames an entry of the state directory to ca.superseded-<UTC time>.
func (w *Writer) moveAside(name string) error {
	target, err := w.rename(name)
	if err != nil {
		return err
	}
	w.moved = append(w.moved, target)
	return w.sync(w.stateDir)
}

// rename moves the entry to an unused superseded name, and returns the new path.
func (w *Writer) rename(name string) (string, error) {
	base := w.path(dirName + asideInfix + w.now().UTC().Format(asideTime))
	target := base
	err := w.change("move "+name+" aside", func() error {
		if name == dirName {
			if err := w.beforeMovingCA(); err != nil {
				return err
			}
		}
		err := safefile.RenameNew(w.path(name), target)
		for i := 2; errors.Is(err, fs.ErrExist) && i < 1000; i++ {
			target = fmt.Sprintf("%s-%d", base, i)
			err = safefile.RenameNew(w.path(name), target)
		}
		return err
	})
	return target, err
}

func (w *Writer) path(name string) string { return filepath.Join(w.stateDir, name) }

// change calls the step hook, and then makes one change on disk.
func (w *Writer) change(name string, do func() error) error {
	if err := w.step.Before(name); err != nil {
		return err
	}
	return do()
}

func (w *Writer) sync(dir string) error {
	return w.change("sync "+filepath.Base(dir), func() error { return safefile.SyncDir(dir) })
}
