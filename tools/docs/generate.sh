#!/usr/bin/env bash
# Generates the reference pages from the provider's schemas, templates/ and examples/. With --check,
# verifies instead that the pages are up to date and that each example is a valid configuration.
# Examples that also use another provider are not validated here; the tests apply them.
#
#   generate.sh [--check] PROVIDER
#
# The script works in a temporary copy. It writes only the generated pages of docs/, and with --check
# it writes nothing.
set -euo pipefail
check=
if [ "${1:-}" = --check ]; then check=1; shift; fi
provider=$(cd "$(dirname "$1")" && pwd)
root=$(cd "$(dirname "$0")/../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

terraform() { command "${TF_ACC_TERRAFORM_PATH:-terraform}" "$@"; }

# The user's own Terraform configuration and credentials stay out.
export TF_CLI_CONFIG_FILE="$scratch/terraformrc" TF_DATA_DIR="$scratch/data" CHECKPOINT_DISABLE=1
unset TF_LOG TF_CLI_ARGS TF_WORKSPACE
cat >"$TF_CLI_CONFIG_FILE" <<EOF
provider_installation {
  dev_overrides { "registry.terraform.io/billetdev/billet" = "$provider" }
}
EOF

copy="$scratch/copy"
mkdir -p "$copy/schema"
cp -R "$root/templates" "$root/examples" "$root/modules" "$copy/"
cat >"$copy/schema/main.tf" <<'EOF'
terraform {
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}
EOF
terraform -chdir="$copy/schema" providers schema -json |
    python3 "$root/tools/docs/schemas.py" prepare "$copy/templates" >"$copy/schema.json"

generator="$root/.cache/bin/tfplugindocs"
go -C "$root/tools/docs" build -o "$generator" github.com/hashicorp/terraform-plugin-docs/cmd/tfplugindocs
"$generator" generate --provider-dir "$copy" --provider-name billet \
    --rendered-provider-name billet --providers-schema "$copy/schema.json" >"$scratch/log" 2>&1 ||
    { cat "$scratch/log" >&2; exit 1; }
python3 "$root/tools/docs/schemas.py" share "$copy/docs"

"$root/tools/docs/sync.sh" ${check:+--check} "$copy/docs" "$root/docs"
[ -n "$check" ] || exit 0

terraform fmt -check -diff -recursive "$copy/examples" >&2 ||
    { echo "examples/ is not formatted. Run 'terraform fmt -recursive examples'." >&2; exit 1; }
# All examples share one provider process. Otherwise Terraform would start the provider twice per
# example.
"$provider/terraform-provider-billet" -debug >"$scratch/served" 2>"$scratch/log" &
trap 'kill $!; rm -rf "$scratch"' EXIT
until grep -qs "TF_REATTACH_PROVIDERS='.*'" "$scratch/served"; do kill -0 $!; sleep 0.1; done
TF_REATTACH_PROVIDERS=$(sed -n "s/.*TF_REATTACH_PROVIDERS='\(.*\)'.*/\1/p" "$scratch/served")
export TF_REATTACH_PROVIDERS
find "$copy/examples" -name '*.tf' -exec dirname {} \; | sort -u | while read -r example; do
    ! grep -qE '"hashicorp/|^provider "aws"' "$example"/*.tf || continue
    # FINGERPRINT and ID stand for the reader's own values, and are not valid as they are.
    sed -i.bak 's/"FINGERPRINT"/"SHA256:47DEQpj8HBSa+\/TImW+5JCeuQeRkm5NMpJWZG3hSuFU"/' "$example"/*.tf
    sed -i.bak 's/"ID"/"0123456789abcdef0123456789abcdef"/' "$example"/*.tf
    ! grep -q '^module ' "$example"/*.tf || terraform -chdir="$example" get >/dev/null
    # Resource examples leave the provider's source to examples/provider.
    grep -q required_providers "$example"/*.tf || cp "$copy/schema/main.tf" "$example/source.tf"
    terraform -chdir="$example" validate -no-color >"$scratch/said" 2>&1 || {
        echo "${example#"$copy/"} is not a valid configuration:" >&2
        cat "$scratch/said" >&2
        exit 1
    }
done
echo "docs: docs/ and examples/ are as they should be"
