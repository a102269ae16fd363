#!/usr/bin/env bash
# Builds the Ansible collection's tarball, with the project's licence and changelog:
#
#   collection.sh VERSION DIRECTORY
#
# ansible-galaxy takes the version only from galaxy.yml, so the script builds an edited copy.
set -euo pipefail
root=$(dirname "$0")/../..
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R "$root/ansible/." "$root/LICENSE" "$root/CHANGELOG.md" "$root/UPGRADING.md" "$copy"
sed "s/^version: .*/version: $1/" "$root/ansible/galaxy.yml" >"$copy/galaxy.yml"
ansible-galaxy collection build --output-path "$2" "$copy"
