# Save as .github/workflows/fleet.yaml. The job fails if any cluster's key is lost, changed or
# unreadable, or if a change has not been applied. It writes nothing to the clusters.
#
# Before the first run:
# - Add your state backend to main.tf, give this job its credentials, and apply.
# - Commit main.tf and clusters.tfvars at the repository's root. If you commit .terraform.lock.hcl,
#   it must hold the checksum of this job's build:
#   see https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/install.md#share-a-lock-file
# - Store a kubeconfig with the same context names in the repository secret FLEET_KUBECONFIG. Its
#   users need only get on the Secret, and on the namespace kube-system where a cluster has a uid.
#   They can read the gossip keys, so prefer a credential plugin to a long-lived token.
# - Add a step that logs in to your cloud, if a cluster or the kubeconfig uses a credential plugin.
on:
  schedule: [{ cron: "0 4 * * *" }]
  workflow_dispatch:
permissions:
  contents: read
env:
  # To download a release instead, see https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/ci.md
  PROVIDER_REPOSITORY: https://github.com/billetdev/terraform-provider-billet.git
  PROVIDER_COMMIT: REPLACE-WITH-A-COMMIT # git rev-parse HEAD, where you ran make install
  GO_VERSION: 1.26.8 # go version, where you ran make install
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v7
    - uses: hashicorp/setup-terraform@v4
      with: { terraform_wrapper: false } # the wrapper turns exit status 2 into 0
    - uses: actions/setup-go@v7
      with: { go-version: "${{ env.GO_VERSION }}", cache: false }
    - name: Install the provider # until it is in a registry
      run: |
        [[ $PROVIDER_COMMIT =~ ^[0-9a-f]{40}$ ]] ||
          { echo "Set PROVIDER_COMMIT to all 40 digits of a commit's hash."; exit 1; }
        source=$RUNNER_TEMP/terraform-provider-billet
        git init --quiet "$source"
        git -C "$source" fetch --depth=1 "$PROVIDER_REPOSITORY" "$PROVIDER_COMMIT"
        git -C "$source" checkout --quiet "$PROVIDER_COMMIT"
        make -C "$source" install
    - name: Write the kubeconfig
      env:
        FLEET_KUBECONFIG: ${{ secrets.FLEET_KUBECONFIG }}
      run: |
        umask 077
        mkdir -p ~/.kube
        printf '%s\n' "$FLEET_KUBECONFIG" >~/.kube/fleet
    - name: Check for drift
      run: |
        terraform init -input=false
        terraform plan -input=false -lock=false -detailed-exitcode -var-file=clusters.tfvars
