#!/usr/bin/env bash
# Links the pinned Ansible's commands into DIRECTORY, and prints that directory for PATH. The make
# targets take any Ansible on PATH, and a GitHub runner's version must not decide a release.
#
#   pinned-ansible.sh DIRECTORY
set -euo pipefail
mkdir -p "$1"
links=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."
playbook=$(go run ./internal/acctest/programs/provide ansible-core-pinned)
# Only these commands, because the same directory has its own Python and OpenSSL.
ln -sf "$(dirname "$playbook")"/ansible* "$links"
echo "$links"
