# A tag vX.Y.Z creates a draft release if all tests pass. RELEASING.md has the steps around this workflow.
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
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { fetch-depth: 0 }
      # The newest patch of the pinned Go: its library is a part of what is released. No cache that another run could fill.
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.27", check-latest: true, cache: false }
      # GoReleaser, syft and ansible-core come from conda-forge.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: { micromamba-version: 2.9.0-0, init-shell: none }
      - run: tools/pinned-ansible.sh "$RUNNER_TEMP/ansible" >>"$GITHUB_PATH"
      - run: tools/goreleaser/release.sh
      - name: Sign the checksums
        env:
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
        run: |
          gpg --batch --import <<<"$GPG_PRIVATE_KEY"
          tools/goreleaser/sign.sh signing-key.asc
      - name: Upload a draft
        working-directory: dist
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
        run: |
          mapfile -t files < <(awk '{ print $2 }' checksums.txt)
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" \
            --notes "See CHANGELOG.md, and docs/guides/install.md for how to verify and install these files." \
            "${files[@]}" checksums.txt ./*.sig
