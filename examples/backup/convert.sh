#!/usr/bin/env bash
# Converts a backup of "name base64" lines, which earlier versions of main.tf wrote, into the
# JSON document that the adopt command reads. Needs jq and openssl. The output holds private keys.
#
#   (
#     set -o pipefail
#     document=$(gpg --decrypt node-wire-authority.gpg | bash convert.sh DEPLOYMENT) &&
#       printf %s "$document" | terraform-provider-billet adopt --deployment DEPLOYMENT \
#         --fingerprint FINGERPRINT --state-dir /var/lib/billet/server --store file=-
#   )
set -euo pipefail
deployment=${1:?usage: convert.sh DEPLOYMENT <backup}
lines=$(cat)

sum=$(printf '%s\n' "$lines" | sed -n 's/^ca\.crt //p' | base64 -d |
    openssl x509 -pubkey -noout | openssl pkey -pubin -outform DER |
    openssl dgst -sha256 -binary | base64) ||
    { echo 'The input has no valid "ca.crt BASE64" line. Was it decrypted?' >&2; exit 1; }

printf '%s\n' "$lines" | jq -Rn --arg deployment "$deployment" --arg sum "${sum%=}" '{
    deployment: $deployment,
    fingerprint: "SHA256:\($sum)",
    published_at: (now | todate),
    files: ([inputs | select(. != "") | split(" ") | {(.[0]): .[1]}] | add)
}'
