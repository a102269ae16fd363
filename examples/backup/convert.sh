#!/usr/bin/env bash
# Converts a backup of "name base64" lines, or of a JSON object from file names to their text, into
# the document that the adopt command reads. Needs jq and openssl. The output holds private keys.
# docs/guides/backup.md has the restore command.
set -euo pipefail
deployment=${1:?usage: convert.sh DEPLOYMENT <backup}
lines=$(cat)
# jq's errors can quote their input.
[[ $lines != '{'* ]] ||
    lines=$(printf '%s\n' "$lines" | jq -r 'to_entries[] | "\(.key) \(.value | @base64)"' 2>/dev/null) || lines=

sum=$(printf '%s\n' "$lines" | sed -n 's/^ca\.crt //p' | base64 -d |
    openssl x509 -pubkey -noout | openssl pkey -pubin -outform DER |
    openssl dgst -sha256 -binary | base64) ||
    { echo 'The input has no valid ca.crt entry. Was it decrypted? A document needs no conversion.' >&2; exit 1; }

printf '%s\n' "$lines" | jq -Rn --arg deployment "$deployment" --arg sum "${sum%=}" '{
    deployment: $deployment,
    fingerprint: "SHA256:\($sum)",
    published_at: (now | todate),
    files: ([inputs | select(. != "") | split(" ") | {(.[0]): .[1]}] | add)
}'
