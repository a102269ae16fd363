# A tag vX.Y.Z makes a draft of a release, if all tests pass. Its checksums are signed with the secret
# GPG_PRIVATE_KEY: a key for this alone, without a passphrase, whose public half the registry knows.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  release:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { fetch-depth: 0 }
      # The newest Go: its library is a part of what is released. No cache that another run could fill.
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.26", check-latest: true, cache: false }
      # GoReleaser and syft come from conda-forge.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: { micromamba-version: 2.9.0-0, init-shell: none }
      # The key must be RSA or DSA: the Terraform Registry does not accept ECC keys. See SECURITY.md.
      - name: Import the key
        env:
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
        run: |
          gpg --batch --import <<<"$GPG_PRIVATE_KEY"
          gpg --list-secret-keys --with-colons | awk -F: '/^fpr/ { print "GPG_FINGERPRINT=" $10; exit }' >>"$GITHUB_ENV"
      - run: tools/goreleaser/release.sh
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
