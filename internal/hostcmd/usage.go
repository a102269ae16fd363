package hostcmd

// Usage is the help text of the binary.
const Usage = `Usage: terraform-provider-billet COMMAND --deployment ID --state-dir DIR --store KIND=PLACE

Commands, to run on a billet controller. No command mints an authority.
  adopt     Install deployment-id and the published authority. Never writes the store.
  publish   Publish this host's rotation or retirement, or fill an empty store.
            Never changes the host's authority.
  status    Compare this host with the store. Writes nothing.
  version   Print the version.

Flags:
  --deployment ID     billet's deployment id.
  --state-dir DIR     billet's state directory, or its identity_dir if that is set.
                      The directory must exist; installed files get its owner.
  --store KIND=PLACE  file=PATH, secrets_manager=NAME_OR_ARN or ssm_parameter=PREFIX.
                      For adopt and status, file=- reads the document from standard input.
  --region REGION     AWS region. Default: from the ARN, the AWS configuration or the instance.
  --fingerprint FP    The expected authority, from Terraform's output.
                      publish also accepts that authority's direct successor,
                      unless the store is empty.
  --allow-replacing-local FP
                      adopt only: consent to move authority FP aside on this host.
  --allow-replacing-published FP
                      publish only: consent to overwrite authority FP in the store.
  --kms-key-id KEY    publish only: the KMS key of the SSM parameter or the secret. An existing
                      secret with a different key is refused.
                      Default: the parameter's key if the role has ssm:DescribeParameters,
                      otherwise alias/aws/ssm.
  --wait              adopt only: until the timeout, wait for the network, the credentials,
                      the permission and the authority. A refusal ends the wait.
  --timeout DURATION  Time limit, such as 30s or 5m. A bare number is seconds. Default: 2m.
  --json              Print one JSON object with a "changed" field, also on failure.

AWS credentials come from the environment, the shared files, or the container or instance role.

Exit status: 0 on success, 1 on an error or a refusal, 2 if status finds a difference
or files that billet cannot use.

Without a command, the binary is a plugin that Terraform starts:
  -debug    Serve to a debugger, and print how Terraform reaches the plugin.
  -version  Print the version and exit.
`
