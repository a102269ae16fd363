# The provider as the registries want it: one zip for each platform, and their checksums.
# tools/goreleaser/release.sh runs GoReleaser and adds the other files of a release.
# The same commit and Go version give the same zips everywhere, because the binaries hold no paths and
# carry the time of the commit.
version: 2
project_name: terraform-provider-billet
before:
  hooks:
    - go mod verify
builds:
  - id: provider
    env: [CGO_ENABLED=0]
    mod_timestamp: "{{ .CommitTimestamp }}"
    flags: [-trimpath, -buildvcs=true] # whatever GOFLAGS says
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    goos: [linux, darwin, windows, freebsd]
    goarch: [amd64, arm64]
    binary: "{{ .ProjectName }}_v{{ .Version }}"
archives:
  - id: zips
    formats: [zip]
    name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    files:
      - src: LICENSE
        info: &text { mode: 0644, mtime: "{{ .CommitDate }}" }
      - src: .cache/licences.txt
        dst: LICENSES-OF-DEPENDENCIES.txt
        info: *text
sboms:
  - cmd: ../tools/syft/sbom.sh # it runs in dist/
    args: ["$artifact", "$document", "{{ .CommitDate }}"]
checksum:
  name_template: "{{ .ProjectName }}_{{ .Version }}_SHA256SUMS"
  algorithm: sha256
  # Only the zips and the manifest: the Terraform Registry rejects a release whose checksums list
  # SBOMs, and listing the signature would change the file after it was signed.
  ids: [zips]
  extra_files:
    - glob: terraform-registry-manifest.json
      name_template: "{{ .ProjectName }}_{{ .Version }}_manifest.json"
# The release workflow signs and uploads, because some files are built after GoReleaser has finished.
release:
  disable: true
# A pre-release does not meet the modules' version constraint, so SNAPSHOT_VERSION can name a plain version.
snapshot:
  version_template: '{{ envOrDefault "SNAPSHOT_VERSION" (print .Version "-snapshot") }}'
changelog:
  disable: true
