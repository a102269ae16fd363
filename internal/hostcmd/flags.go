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

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

const (
	adopt   = "adopt"
	publish = "publish"
	restore = "restore"
	status  = "status"
)

// options is a parsed command line.
type options struct {
	command, stateDir string
	// deployment is empty if --deployment is absent, until run reads the ID from the host.
	deployment string
	// store has a Kind only if --store is valid.
	store stores.Config
	// previous is empty for --previous none.
	fingerprint, previous, from string
	allowLocal, allowPublished  string
	timeout                     time.Duration
	json, wait                  bool
	warnings                    []string
}

// parse reads a command and its flags. The json option is set even if parse fails.
func parse(args []string) (options, error) {
	o := options{command: args[0], timeout: 2 * time.Minute}
	flags := flag.NewFlagSet(o.command, flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	// Parsing stops at the first bad argument, which may come before --json.
	flags.BoolVar(&o.json, "json", slices.Contains(args, "--json") || slices.Contains(args, "-json"), "")
	flags.BoolVar(&o.wait, "wait", false, "")
	// The values are checked after parsing, because the flag package quotes a value that it rejects.
	// The other commands' flags are defined too, so that the error can name the right command.
	for _, command := range commands {
		for _, f := range command.flags {
			if flags.Lookup(f.name) == nil {
				flags.String(f.name, "", "")
			}
		}
	}
	switch o.command {
	case adopt, publish, restore, status:
	case "help":
		if len(args) > 1 {
			o.command = args[1]
		}
		return o, flag.ErrHelp
	default:
		return o, errors.New("unknown command: expected adopt, publish, restore, status or version")
	}
	parseErr := flags.Parse(args[1:])
	var errs []error
	flags.Visit(func(f *flag.Flag) { // in alphabetical order, so state-dir comes before store
		if err := o.set(f.Name, f.Value.String()); err != nil {
			errs = append(errs, fmt.Errorf("--%s: %s", f.Name, errorText(err)))
		}
	})
	switch {
	case parseErr != nil:
		return o, fmt.Errorf("%s: %w", o.command, FlagError(parseErr))
	case flags.NArg() > 0:
		errs = append(errs, fmt.Errorf("%s takes flags only. Quote a value that has spaces. "+
			"--wait and --json take no value", o.command))
	case o.previous != "" && o.previous == o.fingerprint:
		errs = append(errs, errSameAuthority)
	case len(errs) == 0:
		return o, checkRequired(commands[o.command], flags)
	}
	return o, errors.Join(errs...)
}

// checkRequired returns an error that names the required flags that are missing.
func checkRequired(command commandSpec, flags *flag.FlagSet) error {
	var missing []string
	for _, f := range command.flags {
		if f.required && flags.Lookup(f.name).Value.String() == "" {
			missing = append(missing, "--"+f.name)
		}
	}
	switch len(missing) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("%s is required", missing[0])
	default:
		last := len(missing) - 1
		return fmt.Errorf("%s and %s are required", strings.Join(missing[:last], ", "), missing[last])
	}
}

// checkAccepted returns an error if the flag belongs to a different command.
func checkAccepted(command, name string) error {
	if commands[command].accepts(name) {
		return nil
	}
	owners := slices.DeleteFunc([]string{adopt, publish, restore}, func(c string) bool { return !commands[c].accepts(name) })
	return fmt.Errorf("this flag belongs to %s. Remove the flag, or run %s instead of %s",
		strings.Join(owners, " and "), owners[0], command)
}

// set checks the value of a flag that was given, and stores its canonical form.
func (o *options) set(name, raw string) error {
	if err := checkAccepted(o.command, name); err != nil {
		return err
	}
	value, err := cleanValue(raw)
	if err != nil {
		return err
	}
	// An empty value, as from an unset variable, must neither disable a check nor select the host's
	// own deployment ID.
	if value == "" {
		switch name {
		case "deployment", "state-dir", "store", "from":
			return errors.New("a value is required. Check for an empty shell variable")
		case "fingerprint", "previous", "timeout": // their parsers refuse an empty value
		default:
			return nil
		}
	}
	switch name {
	case "deployment":
		if err = wirecert.CheckDeployment(value); err == nil {
			o.deployment = value
		}
	case "fingerprint":
		o.fingerprint, err = wirecert.ParseFingerprint(value)
	case "previous":
		if strings.EqualFold(value, noPrevious) {
			return nil
		}
		if o.previous, err = wirecert.ParseFingerprint(value); err != nil {
			err = fmt.Errorf("%w. Outside an overlap, give %s", err, noPrevious)
		}
	case "from":
		o.from = value
	case "allow-replacing-local":
		o.allowLocal, err = wirecert.ParseFingerprint(value)
	case "allow-replacing-published":
		o.allowPublished, err = wirecert.ParseFingerprint(value)
	case "kms-key-id":
		o.store.KMSKeyID = value
	case "region":
		if !awsclient.IsRegion(value) {
			return errors.New("not a region. " + awsclient.RegionRemedy)
		}
		o.store.Region = value
	case "timeout":
		o.timeout, err = parseTimeout(value)
	case "state-dir":
		o.stateDir, err = filepath.Abs(value)
	case "store":
		err = o.setStore(value)
	}
	return err
}

func (o *options) setStore(value string) (err error) {
	store := o.store
	store.Kind, store.Place, _ = strings.Cut(value, "=")
	if value == stdinPlace {
		return errors.New("to read standard input, write --store file=-")
	}
	if store.Place, err = cleanValue(store.Place); err != nil {
		return err
	}
	if err := store.Validate(); err != nil {
		if invalid, ok := errors.AsType[*awscall.ConfigError](err); ok { // omit the Terraform attribute's name
			return errors.New(invalid.Problem + ". " + invalid.Remedy)
		}
		return err
	}
	switch {
	case store.Kind != stores.File:
	case store.Place == stdinPlace && o.command == publish:
		return errors.New("file=- is standard input, which only adopt and status can use. To " +
			"publish a backup, run restore with --from -")
	case store.Place == stdinPlace && o.command == restore:
		return errors.New("restore needs the real store. To read a backup from standard input, add --from -")
	case store.Place == stdinPlace:
	default:
		if store.Place, err = o.storePath(store.Place); err != nil {
			return err
		}
	}
	o.store = store
	return nil
}

// storePath returns the absolute path of a file store.
func (o *options) storePath(place string) (string, error) {
	switch {
	case strings.HasPrefix(place, "~"):
		return "", errors.New("the shell did not expand ~; give the full path")
	case strings.HasPrefix(place, "{"):
		return "", errors.New("this is a document, not a path. Pipe the document into --store file=-")
	case isDescriptor(place):
		return "", errors.New("a file store must be a regular file. To read from a pipe, use " +
			"--store file=- with adopt or status")
	}
	if warning := filestore.PathWarning(place); warning != "" {
		o.warnings = append(o.warnings, warning)
	}
	path, err := filepath.Abs(place)
	if err != nil || o.stateDir == "" {
		return path, err
	}
	return path, filestore.CheckPlaces(o.stateDir, path)
}
