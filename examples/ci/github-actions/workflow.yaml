# Save as .github/workflows/authority.yaml. Limit the role's trust policy to one branch:
#   "token.actions.githubusercontent.com:sub": "repo:OWNER@OWNER_ID/NAME@REPO_ID:ref:refs/heads/main"
# A repository from before 15 July 2026 sends repo:OWNER/NAME:ref:refs/heads/main instead, unless it
# was renamed since or has opted in to immutable subjects.
on:
  schedule: [{ cron: "0 4 * * *" }]
permissions:
  id-token: write # to request the OIDC token
  contents: read
jobs:
  authority:
    runs-on: ubuntu-latest
    env:
      BILLET_AWS_METADATA_ONLY: "true" # the role may not read the private keys
      TF_VAR_role: arn:aws:iam::123456789012:role/billet-check
      TF_VAR_token_file: /tmp/token-of-the-job
      TF_VAR_deployment: 0123456789abcdef0123456789abcdef
      TF_VAR_secret_name: billet/0123456789abcdef0123456789abcdef/node-wire-authority
    steps:
    - uses: actions/checkout@v4
    - uses: hashicorp/setup-terraform@v3
      with: { terraform_wrapper: false } # the wrapper turns exit status 2 into 0
    - uses: actions/checkout@v4
      with: { repository: billetdev/terraform-provider-billet, path: provider }
    - run: make -C provider install # until the provider is in a registry
    - shell: bash # enables pipefail, so a curl error fails the job
      run: |
        curl -sSf -H "Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" \
          "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=sts.amazonaws.com" |
          jq -er .value >"$TF_VAR_token_file"
    - run: terraform init && terraform plan -detailed-exitcode -lock=false
