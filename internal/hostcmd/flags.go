package hostcmd

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsaccount"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// Usage is the help text of the binary.
const Usage = `Usage: terraform-provider-billet COMMAND --deployment ID --state-dir DIR --store KIND=PLACE

Commands, to run on a billet controller. No command mints an authority.
  adopt     Install deployment-id and the published authority. Never writes the store.
  publish   Publish this host's rotation or retirement, or fill an empty store.
            Never changes the host's authority.
  status    Compare this host with the store. Writes nothing.

Flags:
  --deployment ID     billet's deployment id.
  --state-dir DIR     billet's state directory, or its identity_dir if that is set.
                      The directory must exist; installed files get its owner.
  --store KIND=PLACE  file=PATH, secrets_manager=NAME_OR_ARN or ssm_parameter=PREFIX.
  --region REGION     AWS region. Default: from the ARN, the AWS configuration or the instance.
  --fingerprint FP    The expected authority, from Terraform's output.
                      publish also accepts that authority's direct successor.
  --allow-replacing-local FP
                      adopt only: consent to move authority FP aside on this host.
  --allow-replacing-published FP
                      publish only: consent to overwrite authority FP in the store.
  --kms-key-id KEY    publish only: the KMS key of the SSM parameter, or of a new secret.
                      Without the flag, SSM encrypts the new version with alias/aws/ssm.
  --timeout DURATION  Time limit. Default: 2m.
  --json              Print one JSON object with a "changed" field, also on failure.

AWS credentials come from the environment, the shared files, or the container or instance role.

Exit status: 0 on success, 1 on an error or a refusal, 2 if status finds a difference.

Without a command, the binary is a plugin that Terraform starts:
  -debug    Serve to a debugger, and print how Terraform reaches the plugin.
  -version  Print the version and exit.
`

const (
	adopt   = "adopt"
	publish = "publish"
	status  = "status"
)

// options is a parsed command line.
type options struct {
	command, deployment, stateDir string
	store                         stores.Config
	fingerprint, consent          string
	timeout                       time.Duration
	json                          bool
	warnings                      []string
}

// parse reads a command and its flags. The json option is valid even beside an error.
func parse(args []string) (options, error) {
	o := options{command: args[0]}
	flags := flag.NewFlagSet(o.command, flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	// Parsing stops at the first bad argument, which may come before --json.
	flags.BoolVar(&o.json, "json", slices.Contains(args, "--json") || slices.Contains(args, "-json"), "")
	flags.StringVar(&o.deployment, "deployment", "", "")
	flags.StringVar(&o.stateDir, "state-dir", "", "")
	flags.StringVar(&o.store.Region, "region", "", "")
	flags.StringVar(&o.fingerprint, "fingerprint", "", "")
	flags.DurationVar(&o.timeout, "timeout", 2*time.Minute, "")
	store := flags.String("store", "", "")
	switch o.command {
	case adopt:
		flags.StringVar(&o.consent, "allow-replacing-local", "", "")
	case publish:
		flags.StringVar(&o.consent, "allow-replacing-published", "", "")
		flags.StringVar(&o.store.KMSKeyID, "kms-key-id", "", "")
	case status:
	case "help":
		return o, flag.ErrHelp
	default:
		return o, errors.New("unknown command: expected adopt, publish or status")
	}
	switch err := flags.Parse(args[1:]); {
	case err != nil:
		return o, fmt.Errorf("%s: %w", o.command, err)
	case flags.NArg() > 0:
		return o, fmt.Errorf("%s takes flags only", o.command)
	case o.deployment == "" || o.stateDir == "" || *store == "":
		return o, errors.New("--deployment, --state-dir and --store are required")
	}
	o.store.Kind, o.store.Place, _ = strings.Cut(*store, "=")
	var errs []error
	flags.Visit(func(f *flag.Flag) { // in alphabetical order, so state-dir comes before store
		if err := o.normalize(f.Name); err != nil {
			errs = append(errs, fmt.Errorf("--%s: %w", f.Name, err))
		}
	})
	return o, errors.Join(errs...)
}

// normalize checks the value of a flag that was given, and stores its canonical form.
func (o *options) normalize(name string) (err error) {
	switch name {
	case "deployment":
		err = wirecert.CheckDeployment(o.deployment)
	case "fingerprint": // an empty value, as from an unset variable, must not disable the check
		o.fingerprint, err = wirecert.ParseFingerprint(o.fingerprint)
	case "allow-replacing-local", "allow-replacing-published":
		if o.consent != "" {
			o.consent, err = wirecert.ParseFingerprint(o.consent)
		}
	case "region":
		if o.store.Region != "" && !awsaccount.IsRegion(o.store.Region) {
			err = errors.New("not a region. " + awsaccount.RegionCure)
		}
	case "timeout":
		if o.timeout <= 0 {
			err = errors.New("must be positive, such as 30s")
		}
	case "state-dir":
		o.stateDir, err = filepath.Abs(o.stateDir)
	case "store":
		if err := o.store.Validate(); err != nil || o.store.Kind != stores.File {
			return err
		}
		if strings.HasPrefix(o.store.Place, "~") {
			return errors.New("the shell did not expand ~; give the full path")
		}
		if warning := filestore.PathWarning(o.store.Place); warning != "" {
			o.warnings = append(o.warnings, warning)
		}
		if o.store.Place, err = filepath.Abs(o.store.Place); err == nil {
			err = filestore.CheckPlaces(o.stateDir, o.store.Place)
		}
	}
	return err
}
