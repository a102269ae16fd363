#!/usr/bin/env bash
# Builds the files of a release in dist/, unsigned. Nothing leaves the machine. RELEASING.md lists
# the files, and internal/acctest/programs/table.go pins the programs.
#
#   release.sh               builds the tagged commit, as the release workflow does
#   release.sh --snapshot    builds any commit, as version SNAPSHOT_VERSION if that variable is set
set -euo pipefail
cd "$(dirname "$0")/../.."
# Otherwise each scan asks syft's server for a newer version.
export SYFT_CHECK_FOR_APP_UPDATE=false
mkdir -p .cache/bin
goreleaser=$(go run ./internal/acctest/programs/provide goreleaser)
syft=$(go run ./internal/acctest/programs/provide syft)
playbook=$(go run ./internal/acctest/programs/provide ansible-core)
# sbom.sh finds syft through this link.
[ "$syft" -ef .cache/bin/syft ] || ln -sf "$syft" .cache/bin/syft
go -C tools/licences run . >.cache/licences.txt
"$goreleaser" release --clean "$@"

sums=$(echo dist/*_SHA256SUMS)
version=${sums#dist/terraform-provider-billet_}
version=${version%_SHA256SUMS}

# GoReleaser lists the manifest in SHA256SUMS without copying the manifest to dist/.
cp terraform-registry-manifest.json "dist/terraform-provider-billet_${version}_manifest.json"

# The binaries of the Linux zips, under the names that the adopt playbook looks for.
for arch in amd64 arm64; do
    cp dist/provider_linux_"$arch"_*/"terraform-provider-billet_v$version" "dist/terraform-provider-billet_linux_$arch"
done
cp .cache/licences.txt dist/LICENSES-OF-DEPENDENCIES.txt

PATH="$(dirname "$playbook"):$PATH" tools/goreleaser/collection.sh "$version" dist

# The Terraform Registry allows only the zips and the manifest in SHA256SUMS, so a second list
# covers every file. The release workflow uploads the files in this list.
cd dist
shasum -a 256 terraform-provider-billet_* "billetdev-authority-$version.tar.gz" LICENSES-OF-DEPENDENCIES.txt >checksums.txt
