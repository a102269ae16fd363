// Package hostcmd implements adopt, publish, restore and status, the commands that keep a controller in step
// with the published authority without Terraform.
package hostcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// Streams are the standard streams of a command.
type Streams struct {
	In       *os.File
	Out, Err io.Writer
}

// invocation is one run of a command.
type invocation struct {
	options
	streams Streams
	process setting.Process
	// region is the store's AWS region. It is empty until resolved, and for a file store.
	region string
	// defaultDeployment says that the deployment ID was read from the host.
	defaultDeployment bool
}

// Run runs the command args[0] with the flags args[1:], and returns the exit status.
func Run(ctx context.Context, version string, args []string, streams Streams) int {
	// A signal cancels waiting. An installation that has begun finishes, and the lock is released.
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process

	var r report
	redactor := redact.New()
	o, err := parse(args)
	c := &invocation{options: o, streams: streams, process: setting.Process{
		Env: os.LookupEnv, Redactor: redactor, UserAgent: setting.Product + "/" + version,
	}}
	if o.store.Kind != stores.File {
		c.region = o.store.OwnRegion()
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(streams.Out, helpText(o.command))
		return 0
	case err != nil:
		err = fmt.Errorf("%w\nSee %s", err, helpCommand(o.command))
	default:
		ctx, cancel := context.WithTimeout(ctx, o.timeout)
		defer cancel()
		r, err = c.run(ctx)
		if errors.Is(err, context.Canceled) && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			err = fmt.Errorf("%w: %w", ctx.Err(), err) // a credential lookup sees only a cancellation
		}
		if errors.Is(err, context.DeadlineExceeded) && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			err = timeoutError{err}
		}
		r.steps = situation.SectionOf(err)
		if errors.As(err, new(backupError)) {
			r.steps = situation.FindKey
		}
	}
	if err != nil {
		r.Outcome = outcomeFailed
		c.explain(&r, err)
	}
	if o.store.Kind != "" {
		r.Store, r.Region = o.store.Kind+"="+o.store.Place, c.region
	}
	r.Warnings = append(r.Warnings, o.warnings...)
	r.redact(redactor)
	r.printProblems(streams.Err)
	write := r.printText
	if o.json {
		write = r.printJSON
	}
	if err := write(streams.Out); err != nil {
		fmt.Fprintln(streams.Err, "Error:", err)
		return 1
	}
	return r.exitStatus()
}

func (c *invocation) run(ctx context.Context) (report, error) {
	if err := wirecert.CheckNotRetired(); err != nil {
		return report{}, err
	}
	// A directory created here would have the wrong owner, or hide a typo or an unmounted disk.
	if _, err := os.Stat(c.stateDir); err != nil {
		return report{}, fmt.Errorf("--state-dir must be an existing directory that billet's user "+
			"owns: %w", safefile.WithAccessRemedy(err))
	}
	if c.deployment == "" {
		id, err := readDeploymentID(c.stateDir)
		if err != nil {
			return report{}, err
		}
		c.deployment, c.defaultDeployment = id, true
	}
	c.process.Redactor.Show(c.deployment) // a placeholder in the store may quote the ID
	wireshare.RegisterLocalKeys(c.stateDir, c.process.Redactor)
	// Standard input can be read only once.
	if !c.wait || c.readsStdin() {
		return c.attempt(ctx)
	}
	return retry(ctx, func() (report, error) { return c.attempt(ctx) }, func(progress string) {
		fmt.Fprintf(c.streams.Err, "%s\n\n", paste.Tidy(c.process.Redactor.CleanMessage(progress)))
	})
}

// attempt reopens the store, so that a retry finds credentials that have appeared meanwhile.
func (c *invocation) attempt(ctx context.Context) (report, error) {
	store, err := c.openStore(ctx)
	if err != nil {
		return report{}, err
	}
	r, err := c.useStore(ctx, store)
	// Skip the warning for an unreadable value, whose refusal already reports the automatic rotation.
	if reporter, ok := store.(wireshare.RotationReporter); ok && reporter.RotationWarning() != "" &&
		!errors.Is(err, wireshare.ErrPublishedUnreadable) {
		r.Warnings = append(r.Warnings, reporter.RotationWarning())
	}
	return r, err
}

func (c *invocation) useStore(ctx context.Context, store wireshare.Store) (report, error) {
	if c.command == status {
		return c.compare(ctx, store)
	}
	if c.defaultDeployment {
		if err := confirmDeployment(ctx, store, c.stateDir, c.deployment); err != nil {
			return report{}, err
		}
	}
	return c.transfer(ctx, store)
}

func (o options) readsStdin() bool {
	return o.store.Kind == stores.File && o.store.Place == stdinPlace
}

func (c *invocation) openStore(ctx context.Context) (wireshare.Store, error) {
	if c.readsStdin() {
		return readStdin(ctx, c.streams.In, c.deployment, c.process.Redactor)
	}
	if c.store.Kind == stores.File {
		return c.store.Open(nil, c.process.Redactor), nil
	}
	// A controller in a private subnet may reach its store but not STS.
	settings := awsclient.Settings{Region: c.store.OwnRegion(), SkipCredentialsValidation: true}
	account, err := awsclient.NewLazy(settings, c.process).OpenFor(ctx, settings.Region)
	if account != nil { // the region is known even if the credentials are missing
		c.region = c.store.RegionIn(account)
	}
	if err != nil {
		return nil, fmt.Errorf("AWS configuration: %w", err)
	}
	return c.store.Open(account, c.process.Redactor), nil
}

// write runs adopt, publish or restore.
func (c *invocation) write(ctx context.Context, store wireshare.Store) (wireshare.Result, error) {
	switch c.command {
	case adopt:
		return wireshare.Adopt(ctx, store, c.stateDir, c.deployment,
			wireshare.Command{Expected: c.fingerprint, Consent: c.allowLocal})
	case publish:
		return wireshare.Publish(ctx, store, c.stateDir, c.deployment,
			wireshare.Command{Expected: c.fingerprint, Consent: c.allowPublished})
	default:
		return c.restore(ctx, store)
	}
}

// transfer runs a command that writes, and reports the result.
func (c *invocation) transfer(ctx context.Context, store wireshare.Store) (report, error) {
	result, err := c.write(ctx, store)
	if result.Outcome == wireshare.OutcomeNothingPublished {
		// billet must not start without the authority, so the command fails, or waits with --wait.
		err = result.Observation.Refuse(wireshare.ErrNoAuthority)
	}
	r := c.newReport(result.Observation, result.Decision.Warnings)
	r.Outcome, r.MovedAside = result.Outcome, result.MovedAside
	r.keptReport, r.Sources = newKeptReport(result.Kept), result.Origins
	if c.command == restore {
		r.Kept = keptPlace{result.Kept.Copy, result.Kept.Version}
	}
	r.Changed = result.Writes.MayHaveWritten()
	warns := func(kind wireshare.WarningKind) bool {
		return slices.ContainsFunc(result.Decision.Warnings, func(w wireshare.Warning) bool { return w.Kind == kind })
	}
	r.StoreCreated = err == nil && warns(wireshare.WarnStoreEmpty)
	switch {
	case r.StoreCreated && c.inAWS():
		r.Message = messageStoreCreated + messageCreatedInAWS
	case r.StoreCreated:
		r.Message = messageStoreCreated
	case err == nil && warns(wireshare.WarnPreviousUnchecked):
		// The repair must come before a restart, so the warning's link stays the only link.
		r.Message = "Resolve the warning about the previous authority first. " + restartIfRunning + "."
	case err == nil && r.Changed && c.command == adopt:
		r.Message = messageAdopted
	case err == nil && r.Outcome == wireshare.OutcomePublished:
		r.Message = messagePublished
	}
	if r.Outcome == wireshare.OutcomeRestored {
		r.Message = strings.TrimSpace(r.Message + "\n\n" + restoredMessage(result))
	}
	if r.Inaccessible != nil {
		r.Warnings = append(r.Warnings, r.Inaccessible.Remedy)
	}
	// A write under the wrong KMS key has already been refused, so a doubt is only a warning here.
	if keyed, ok := store.(awssettings.Store); ok && (err == nil || r.Changed) {
		switch doubt := keyed.CheckKey(ctx); {
		case errors.Is(doubt, awssettings.ErrDefaultKeyUsed):
			r.Warnings = append(r.Warnings, warningDefaultKey)
		case doubt != nil && err == nil:
			r.Warnings = append(r.Warnings, "--kms-key-id may not be the store's key: "+errorText(doubt))
		}
	}
	return r, err
}

// compare runs status.
func (c *invocation) compare(ctx context.Context, store wireshare.Store) (report, error) {
	observation, err := wireshare.Observe(ctx, store, c.stateDir, c.deployment)
	if err != nil {
		return report{}, err
	}
	decision, refusal := wireshare.Decide(observation, "", wireshare.Settings{}, time.Now())
	if wirecert.OnlyLinkChowned(c.stateDir) {
		decision.Warnings = append(decision.Warnings,
			wireshare.RootOwnerWarning(c.stateDir, wirecert.ListEntries(c.stateDir)))
	}
	r := c.newReport(observation, decision.Warnings)
	r.Outcome = outcomeDiffer
	difference := wireshare.Command{Expected: c.fingerprint}.Compare(observation, time.Now())
	switch {
	case r.Inaccessible != nil && errors.Is(observation.Local.Err(), fs.ErrPermission) &&
		observation.Published.Err() == nil:
		// Give billet's user the same result as root, who can read the files.
	case observation.Local.Err() != nil || observation.Published.Err() != nil:
		if r.Inaccessible != nil {
			r.Warnings = append(r.Warnings, r.Inaccessible.Remedy)
		}
		return r, refusal
	case difference != nil:
		r.Message = c.refusalText(c.statusSummary(difference), difference, &r)
	case observation.Local.DeploymentIDMissing:
		r.Message = "This host lacks deployment-id. Run adopt."
	default:
		r.Outcome = outcomeAgree
	}
	if r.Inaccessible != nil {
		r.Outcome, r.Message = outcomeDiffer, r.Inaccessible.Remedy+r.Message
	}
	return r, nil
}
