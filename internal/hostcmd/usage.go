package hostcmd

import (
	"fmt"
	"slices"
	"strings"
)

// Usage is the help text of the binary.
const Usage = `Usage: terraform-provider-billet COMMAND [FLAGS]

Commands, to run on a billet controller. No command mints an authority.
  adopt     Install deployment-id and the published authority. Never writes the store.
  publish   Publish this host's rotation or retirement, or fill an empty store.
            Never changes the host's authority.
  restore   Make the store and this host hold the authority that you name.
  status    Compare this host with the store. Writes nothing.
  version   Print the version.

For a command's flags, its exit statuses and an example, run:
  terraform-provider-billet help COMMAND

Without a command, the binary is a plugin that Terraform starts:
  -debug    Serve to a debugger, and print how Terraform reaches the plugin.
  -version  Print the version and exit.
`

// VersionUsage is the help text of the version command, which package main runs.
const VersionUsage = `Usage: terraform-provider-billet version

Print the version of this binary. The command has no flags.

Exit status:
  0  The version was printed.

Example:
  terraform-provider-billet version
`

// commandSpec defines a command. The parser and the help text both use it, so the help lists
// exactly the flags that the command accepts.
type commandSpec struct {
	description, exitStatuses, example string
	flags                              []flagSpec
}

// flagSpec defines a flag of one command.
type flagSpec struct {
	name string
	// value is the placeholder for the flag's value. It is empty for a boolean flag.
	value    string
	required bool
	help     string
}

const storeKinds = "secrets_manager=NAME_OR_ARN, ssm_parameter=PREFIX or file=PATH."

// The flags that several commands share.
var (
	stateDirFlag = flagSpec{name: "state-dir", value: "DIR", required: true,
		help: "billet's server.state_dir, or server.identity_dir if that is set.\n" +
			"The directory must exist, and belong to billet's user."}
	readStoreFlag = flagSpec{name: "store", value: "KIND=PLACE", required: true,
		help: storeKinds + "\nfile=- reads the document from standard input."}
	regionFlag = flagSpec{name: "region", value: "REGION",
		help: "The store's AWS region. Default: from the ARN, the AWS configuration\nor the instance."}
	kmsKeyFlag = flagSpec{name: "kms-key-id", value: "KEY",
		help: "The KMS key of the parameter or the secret. An existing secret with a\n" +
			"different key is refused. Default for a parameter: its current key if\n" +
			"the role has ssm:DescribeParameters, otherwise it may be alias/aws/ssm.\n" +
			"Under that key, runner hosts may be able to read the private key."}
	timeoutFlag = flagSpec{name: "timeout", value: "DURATION",
		help: "Time limit, such as 30s or 5m. A bare number is seconds. Default: 2m."}
	jsonFlag = flagSpec{name: "json",
		help: `Print one JSON object with a "changed" field, also on failure.`}
)

var commands = map[string]commandSpec{
	adopt: {
		description: `Install deployment-id and the published authority on this host, owned by the
state directory's owner. adopt never mints and never writes the store. Run adopt
before billet first starts, and restart billet-server after any later change.`,
		flags: []flagSpec{
			{name: "deployment", value: "ID", required: true,
				help: "The deployment ID, from the Terraform configuration."},
			stateDirFlag, readStoreFlag, regionFlag,
			{name: "fingerprint", value: "FINGERPRINT",
				help: "Refuse unless the store holds this authority, from Terraform's output."},
			{name: "allow-replacing-local", value: "FINGERPRINT",
				help: "Consent to replace this authority on the host. The old files move to\n" +
					"ca.superseded-TIME."},
			{name: "wait",
				help: "Until the timeout, wait for the network, the credentials, the\n" +
					"permission and the authority. A refusal ends the wait."},
			timeoutFlag, jsonFlag,
		},
		exitStatuses: `  0  The host holds the published authority, whether or not anything changed.
  1  An error or a refusal. An empty store is an error.`,
		example: `  install -d -o billet -g billet -m 700 /var/lib/billet/server &&
    terraform-provider-billet adopt --deployment 0123456789abcdef0123456789abcdef \
      --state-dir /var/lib/billet/server \
      --store secrets_manager=billet/authority --region eu-west-1`,
	},
	publish: {
		description: `Publish this host's rotation or retirement, or fill an empty store with this
host's authority. publish never mints and never changes the host's authority.
If publish drops an authority from the store, the output names the copy or the
version that keeps the old document.`,
		flags: []flagSpec{
			stateDirFlag,
			{name: "store", value: "KIND=PLACE", required: true, help: storeKinds},
			{name: "deployment", value: "ID",
				help: "The deployment ID. Default: the ID in DIR/deployment-id.\n" +
					"To fill an empty store, you must give this flag."},
			regionFlag,
			{name: "fingerprint", value: "FINGERPRINT",
				help: "Refuse unless the host holds this authority, from Terraform's output.\n" +
					"The authority's direct successor passes too, unless the store is empty."},
			{name: "allow-replacing-published", value: "FINGERPRINT",
				help: "Consent to overwrite this authority in the store. A direct rotation\n" +
					"needs no consent."},
			kmsKeyFlag,
			timeoutFlag, jsonFlag,
		},
		exitStatuses: `  0  The store holds this host's authority, whether or not anything changed.
  1  An error or a refusal.`,
		example: `  # After billet ca rotate:
  terraform-provider-billet publish --state-dir /var/lib/billet/server \
    --store secrets_manager=billet/authority --region eu-west-1`,
	},
	restore: {
		description: `Make the store, and then this host, hold the target: the current and the previous
authority that you name. restore writes only a side that differs, keeps whatever
it replaces, and never restarts billet. It finds each key pair on this host, in
the store, in the copies beside them, or in a backup. If a consent is missing, it
says what would change, and writes nothing. An empty side needs no consent, so a
mistyped --store or --region creates a second store, with the private keys. Nor
do damaged host files that have no legible fingerprint need a consent.`,
		flags: []flagSpec{
			{name: "deployment", value: "ID", required: true,
				help: "The deployment ID, from the Terraform configuration."},
			stateDirFlag,
			{name: "store", value: "KIND=PLACE", required: true, help: storeKinds},
			{name: "fingerprint", value: "FINGERPRINT", required: true, help: "The target's current authority."},
			{name: "previous", value: "FINGERPRINT|none", required: true,
				help: "The target's previous authority, or none outside an overlap."},
			{name: "from", value: "PATH|-",
				help: "A decrypted backup or an earlier version of the store, to search for\n" +
					"a key pair. - reads the document from standard input."},
			{name: "allow-replacing-local", value: "FINGERPRINT",
				help: "Consent to change the host, as the refusal prints it."},
			{name: "allow-replacing-published", value: "FINGERPRINT",
				help: "Consent to change the store, as the refusal prints it."},
			regionFlag, kmsKeyFlag, timeoutFlag, jsonFlag,
		},
		exitStatuses: `  0  The store and the host hold the target, whether or not anything changed.
  1  An error or a refusal.`,
		example: `  terraform-provider-billet restore --deployment 0123456789abcdef0123456789abcdef \
    --state-dir /var/lib/billet/server \
    --store secrets_manager=billet/authority --region eu-west-1 \
    --fingerprint FINGERPRINT --previous none`,
	},
	status: {
		description: `Compare this host's files with the store, and write nothing. For each side,
status prints the fingerprint, the expiry date and the stage:
  steady      One authority. No rotation is in progress.
  rotating    A new authority, and the previous authority, which is not retired yet.
  absent      No authority.
  unreadable  The files or the store are damaged, or could not be read. Only
              --json shows this stage; otherwise status prints the error.`,
		flags: []flagSpec{
			stateDirFlag, readStoreFlag,
			{name: "deployment", value: "ID",
				help: "The deployment ID. Default: the ID in DIR/deployment-id."},
			regionFlag,
			{name: "fingerprint", value: "FINGERPRINT",
				help: "Report a difference unless the store holds this authority, from\n" +
					"Terraform's output."},
			timeoutFlag, jsonFlag,
		},
		exitStatuses: `  0  The host and the store hold the same authority.
  1  An error: the host or the store could not be checked.
  2  The host and the store differ, one of them has no authority, the fingerprint
     is not the expected one, or billet's user cannot use a file.`,
		example: `  terraform-provider-billet status --state-dir /var/lib/billet/server \
    --store secrets_manager=billet/authority --region eu-west-1`,
	},
}

func (c commandSpec) accepts(flag string) bool {
	return slices.ContainsFunc(c.flags, func(f flagSpec) bool { return f.name == flag })
}

// helpCommand returns the command line that prints the help for name. An unknown name is left out,
// because it may be a pasted secret.
func helpCommand(name string) string {
	if _, known := commands[name]; known {
		return "terraform-provider-billet " + name + " --help"
	}
	return "terraform-provider-billet --help"
}

// helpText returns the help of the named command, or Usage if there is no such command.
func helpText(name string) string {
	command, known := commands[name]
	switch {
	case name == "version":
		return VersionUsage
	case !known:
		return Usage
	}
	var synopsis, required, optional string
	for _, f := range command.flags {
		syntax := strings.TrimSpace("--" + f.name + " " + f.value)
		entry := "  " + syntax + strings.ReplaceAll("\n"+f.help, "\n", "\n        ") + "\n"
		if f.required {
			synopsis += " " + syntax
			required += entry
		} else {
			optional += entry
		}
	}
	return fmt.Sprintf(`Usage: terraform-provider-billet %s%s [FLAGS]

%s

Required flags:
%s
Optional flags:
%s
AWS credentials come from the environment, the shared files, or the container or
instance role.

Exit status:
%s

Example, as root:
%s
`, name, synopsis, command.description, required, optional, command.exitStatuses, command.example)
}
