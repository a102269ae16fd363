#!/bin/sh
# Plans the configuration in the current directory. It ends with 0 only if Terraform ended
# with 0, said that the plan is finished, and reported no warning and no error. Everything
# else is an alarm, so that a check that did not run is never taken for one that found
# nothing.
#
# TERRAFORM names another program, such as tofu.
set -u
terraform=${TERRAFORM:-terraform}
said=

alarm() {
    [ -z "$said" ] || cat "$said" >&2
    echo "ALARM: $1" >&2
    exit 1
}

said=$(mktemp) || { said= && alarm "there is no place for a temporary file"; }
trap 'rm -f "$said"' EXIT

"$terraform" init -input=false -no-color >"$said" 2>&1 ||
    alarm "$terraform init ended with $?"
"$terraform" plan -input=false -json >"$said" 2>&1 ||
    alarm "$terraform plan ended with $?"
grep -q '"type":"change_summary"' "$said" ||
    alarm "the plan did not come to its end"
! grep -Eq '"@level":"(warn|error)"' "$said" ||
    alarm "the plan warns"
echo "no drift"
