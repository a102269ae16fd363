# Save as .github/workflows/authority.yaml. Start it by hand once, and again after each publish.
# If you commit .terraform.lock.hcl, it must hold the checksum of this job's build:
# see https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/install.md#share-a-lock-file
#
# Limit each role's trust policy by "token.actions.githubusercontent.com:sub":
#   billet-check, metadata-only policy: "repo:OWNER@OWNER_ID/NAME@REPO_ID:ref:refs/heads/main"
#   billet-record, adopt-only policy:   "repo:OWNER@OWNER_ID/NAME@REPO_ID:environment:authority"
# billet-record can read the private keys, so require reviewers for the environment "authority".
# A repository from before 15 July 2026 sends repo:OWNER/NAME:... instead, unless it was renamed
# since or has opted in to immutable subjects.
on:
  schedule: [{ cron: "0 4 * * *" }]
  workflow_dispatch:
permissions:
  id-token: write # to request the OIDC token
  contents: read
env:
  # To download a release instead, see https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/ci.md
  PROVIDER_REPOSITORY: https://github.com/billetdev/terraform-provider-billet.git
  PROVIDER_COMMIT: REPLACE-WITH-A-COMMIT # git rev-parse HEAD, where you ran make install
  GO_VERSION: 1.26.8 # go version, where you ran make install
  TF_VAR_token_file: /tmp/token-of-the-job
  TF_VAR_deployment: 0123456789abcdef0123456789abcdef
  TF_VAR_secret_name: billet/0123456789abcdef0123456789abcdef/node-wire-authority
jobs:
  check:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    env:
      BILLET_AWS_METADATA_ONLY: "true" # the role may not read the private keys
      TF_VAR_role: arn:aws:iam::123456789012:role/billet-check
    steps:
    - &checkout
      uses: actions/checkout@v7
    - &terraform
      uses: hashicorp/setup-terraform@v4
      with: { terraform_wrapper: false } # the wrapper turns exit status 2 into 0
    - &go
      uses: actions/setup-go@v7
      with: { go-version: "${{ env.GO_VERSION }}", cache: false }
    - &install
      name: Install the provider # until it is in a registry
      run: |
        [[ $PROVIDER_COMMIT =~ ^[0-9a-f]{40}$ ]] ||
          { echo "Set PROVIDER_COMMIT to all 40 digits of a commit's hash."; exit 1; }
        source=$RUNNER_TEMP/terraform-provider-billet
        git init --quiet "$source"
        git -C "$source" fetch --depth=1 "$PROVIDER_REPOSITORY" "$PROVIDER_COMMIT"
        git -C "$source" checkout --quiet "$PROVIDER_COMMIT"
        make -C "$source" install
    - &token
      shell: bash # enables pipefail, so a curl error fails the job
      run: |
        curl -sSf -H "Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" \
          "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=sts.amazonaws.com" |
          jq -er .value >"$TF_VAR_token_file"
    - run: terraform init && terraform plan -detailed-exitcode -lock=false

  # Records the secret's version in the state. The apply accepts a rotation, and refuses any other
  # change of the authority.
  record:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    environment: authority
    env:
      TF_VAR_role: arn:aws:iam::123456789012:role/billet-record
    steps:
    - *checkout
    - *terraform
    - *go
    - *install
    - *token
    - run: terraform init && terraform apply -auto-approve
