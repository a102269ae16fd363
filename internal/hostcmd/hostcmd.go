// Package hostcmd implements adopt, publish and status, the commands that keep a controller in step
// with the published authority without Terraform.
package hostcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsaccount"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/mask"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Run runs the command args[0] with the flags args[1:], and returns the exit status.
func Run(ctx context.Context, version string, args []string, stdout, stderr io.Writer) int {
	// A signal cancels waiting. An installation that has begun finishes, and the lock is released.
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process

	var r report
	redactor := mask.New()
	o, err := parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(stdout, Usage)
		return 0
	case err != nil:
		err = fmt.Errorf("%w\nSee terraform-provider-billet --help", err)
	default:
		redactor.Show(o.deployment)
		ctx, cancel := context.WithTimeout(ctx, o.timeout)
		defer cancel()
		r, err = o.run(ctx, setting.Process{
			Env: os.LookupEnv, Known: redactor, UserAgent: setting.Product + "/" + version,
		})
		if errors.Is(err, context.Canceled) && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			err = fmt.Errorf("%w: %w", ctx.Err(), err) // a credential lookup sees only a cancellation
		}
	}
	if err != nil {
		r.Outcome, r.Error = outcomeFailed, errorText(err)
	}
	r.Warnings = append(r.Warnings, o.warnings...)
	r.redact(redactor)
	r.printProblems(stderr)
	write := r.printText
	if o.json {
		write = r.printJSON
	}
	if err := write(stdout); err != nil {
		fmt.Fprintln(stderr, "Error:", err)
		return 1
	}
	return r.exitStatus()
}

func (o options) run(ctx context.Context, process setting.Process) (report, error) {
	if err := wirecert.CheckNotRetired(); err != nil {
		return report{}, err
	}
	// A directory created here would have the wrong owner, or hide a typo or an unmounted disk.
	if _, err := os.Stat(o.stateDir); err != nil {
		return report{}, fmt.Errorf("--state-dir must be an existing directory that billet's user "+
			"owns: %w", err)
	}
	store, err := o.openStore(ctx, process)
	if err != nil {
		return report{}, err
	}
	if o.command == status {
		return o.compare(ctx, store)
	}
	return o.transfer(ctx, store)
}

func (o options) openStore(ctx context.Context, process setting.Process) (wireshare.ConditionalStore, error) {
	register := func(content []byte) { awsaccount.LearnValue(process.Known, string(content)) }
	wireshare.RegisterLocalKeys(o.stateDir, register)
	if o.store.Kind == stores.File {
		return o.store.Open(nil, register), nil
	}
	// A controller in a private subnet may reach its store but not STS.
	settings := awsaccount.Settings{Region: o.store.OwnRegion(), SkipCredentialsValidation: true}
	account, err := awsaccount.NewLazy(settings, process).OpenFor(ctx, settings.Region)
	if err != nil {
		return nil, fmt.Errorf("AWS configuration: %w", err)
	}
	return o.store.Open(account, register), nil
}

// transfer runs adopt or publish.
func (o options) transfer(ctx context.Context, store wireshare.ConditionalStore) (report, error) {
	result, err := wireshare.NewEngine(store, o.stateDir, o.deployment).Run(ctx, wireshare.Command{
		Action: wireshare.Action(o.command), Expected: o.fingerprint, Consent: o.consent,
	})
	r := o.newReport(result.Observation, result.Decision.Warnings)
	r.Outcome, r.MovedAside = result.Outcome, result.MovedAside
	r.Changed = result.Sent.State() > sent.Refused
	if err == nil && r.Changed && o.command == adopt {
		r.Message = "Restart billet-server on this host if it is running."
	}
	if r.Changed && o.command == publish && o.store.Kind == stores.SSMParameter &&
		o.store.KMSKeyID == "" {
		r.Warnings = append(r.Warnings, "Without --kms-key-id, SSM encrypts the new version with "+
			"alias/aws/ssm, even if the parameter had its own key.")
	}
	return r, err
}

// compare runs status.
func (o options) compare(ctx context.Context, store wireshare.ConditionalStore) (report, error) {
	seen, err := wireshare.Observe(ctx, store, o.stateDir, o.deployment)
	if err != nil {
		return report{}, err
	}
	decision, refusal := wireshare.Decide(seen, "", wireshare.Settings{}, time.Now())
	r := o.newReport(seen, decision.Warnings)
	r.Outcome = outcomeDiffer
	switch {
	case seen.Local.Err() != nil || seen.Published.Err() != nil:
		return r, refusal
	case seen.Published.State == wireshare.Absent:
		r.Message = "No authority is published. " + remedyEmptyStore
	case o.fingerprint != "" && o.fingerprint != seen.Published.Info.Fingerprint:
		r.Message = "The published authority is not the expected " + o.fingerprint + ". " +
			remedyUnexpected
	case seen.Agree() && !seen.Local.DeploymentIDMissing:
		r.Outcome = outcomeAgree
	case refusal != nil:
		r.Message = errorText(refusal)
	default:
		r.Message = "This host lacks the authority or deployment-id. Run adopt."
	}
	return r, nil
}
