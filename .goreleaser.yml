# Releases as the registries want them: one zip for each platform, their checksums, and a signature of the
# checksums. tools/goreleaser/release.sh runs it. The same commit and Go give the same checksums everywhere:
# no path is in the programs, and the time of the commit stands in place of that of the build.
version: 2
project_name: terraform-provider-billet
before:
  hooks:
    - go mod verify
builds:
  - env: [CGO_ENABLED=0]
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
# The key must be RSA or DSA: the Terraform Registry does not accept ECC keys. See SECURITY.md.
signs:
  - id: signature
    artifacts: checksum
    cmd: gpg
    args:
      - --batch
      - --local-user
      - "{{ .Env.GPG_FINGERPRINT }}"
      - --output
      - "${signature}"
      - --detach-sign
      - "${artifact}"
release:
  draft: true
  extra_files:
    - glob: terraform-registry-manifest.json
      name_template: "{{ .ProjectName }}_{{ .Version }}_manifest.json"
snapshot:
  version_template: "{{ .Version }}-snapshot"
changelog:
  disable: true
