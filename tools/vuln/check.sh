#!/usr/bin/env bash
# Checks whether a built provider contains a module with a known vulnerability:
#
#   check.sh PROVIDER
#
# The script builds the vulnerability database from the golang.org/x/vulndb version in go.mod, using
# only the reports about the provider's modules. The result therefore depends on the commit and not
# on the date, and only the first run needs the network. To update to today's database:
#
#   go -C tools/vuln get -tool golang.org/x/vulndb/cmd/gendb@latest
#
# Go's standard library is not checked, because its version depends on who builds the provider. A
# release is built with the Go that .github/workflows/release.yml pins.
set -euo pipefail
provider=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
cd "$(dirname "$0")"
cache=$(cd ../.. && pwd)/.cache
modules=$(go version -m "$provider" | awk '$1 == "dep" || $1 == "=>" { print "\"" $2 "\"" }')
database=$cache/$(go list -m -f 'vulndb-{{.Version}}' golang.org/x/vulndb)-$(cksum <<<"$modules" | cut -d' ' -f1)

if [ ! -e "$database" ]; then
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    go mod download golang.org/x/vulndb
    mkdir -p "$scratch/repo/data/osv" "$cache"
    (cd "$(go list -m -f '{{.Dir}}' golang.org/x/vulndb)/data/osv" &&
        grep -lrF "$modules" . | xargs -I{} cp {} "$scratch/repo/data/osv/")
    # The database generator takes its dates from Git history, so it needs a commit.
    git -C "$scratch/repo" init -q
    git -C "$scratch/repo" add .
    git -C "$scratch/repo" -c user.name=vuln -c user.email=vuln@localhost -c commit.gpgSign=false \
        commit -q -m "The database"
    rm -rf "$cache"/vulndb-v*
    go tool gendb -repo "$scratch/repo" -out "$database.tmp"
    mv "$database.tmp" "$database"
fi
go build -o "$cache/bin/govulncheck" golang.org/x/vuln/cmd/govulncheck
found=$("$cache/bin/govulncheck" -db "file://$database" -mode binary -format json "$provider" |
    awk -F'"' '
        $2 == "osv" { id = $4; mended = "no version yet" }
        $2 == "fixed_version" { mended = $4 }
        $2 == "module" { module = $4 }
        $2 == "function" && module != "stdlib" { print module ": " id ", mended in " mended }' | sort -u)
[ -z "$found" ] || {
    printf 'vuln: the provider is made with what has a known vulnerability:\n%s\n' "$found" >&2
    exit 1
}
