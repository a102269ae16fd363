# Each action is pinned to the commit of the version beside it.
# These inputs float in every run, and can fail the tag of a commit that has passed: the runners of the job unit,
# GitHub's updates of the other runners, Go's patch release, and the database of the job vulnerabilities.
# Each job may take at least twice as long as it takes on two local cores.
name: test
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 4 * * 1"
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        terraform: [1.11.4, 1.15.5]
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - &checkout
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - &go
        uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.27", check-latest: true }
      # make installs its programs from conda-forge, and Ubuntu 26.04 runners have no conda.
      - &micromamba
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: { micromamba-version: 2.9.0-0, init-shell: none }
      - &ansible
        run: tools/pinned-ansible.sh "$RUNNER_TEMP/ansible" >>"$GITHUB_PATH"
      - uses: hashicorp/setup-terraform@5e8dbf3c6d9deaf4193ca7a8fb23f2ac83bb6c85 # v4.0.0
        with: { terraform_version: "${{ matrix.terraform }}", terraform_wrapper: false }
      - run: make test-all
  # The job above skips the tests that need root or a namespace. Here a missing prerequisite fails.
  no-skips:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - *checkout
      - *go
      - *micromamba
      - *ansible
      # Some tests switch to the user nobody, who must reach the programs in the checkout.
      - run: chmod o+x "$HOME"
      - run: sudo apt-get update && sudo apt-get install -y bindfs busybox zsh
      - run: sudo env "PATH=$PATH" BILLET_TEST_REQUIRE_ALL=1 .ci/run
  # The oldest supported release of Go, which go.mod names.
  oldest-go:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - *checkout
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.26", check-latest: true }
      - *micromamba
      - run: make test
  # The newest stable Go runs only weekly, so that its next release is noticed, but cannot block a tag.
  newest-go:
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        target: [test, lint-go]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - *checkout
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: stable, check-latest: true }
      - *micromamba
      - run: make ${{ matrix.target }}
  # The latest Terraform, OpenTofu, ansible-core and Ubuntu run only weekly, so that their release cannot block a change.
  latest:
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        include:
          - { cli: terraform, name: terraform }
          - { cli: tofu, name: opentofu }
          - { cli: ansible-playbook, name: ansible-core }
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - *checkout
      - *go
      - *micromamba
      - if: matrix.cli == 'terraform'
        uses: hashicorp/setup-terraform@5e8dbf3c6d9deaf4193ca7a8fb23f2ac83bb6c85 # v4.0.0
        with: { terraform_version: latest, terraform_wrapper: false }
      - if: matrix.cli == 'tofu'
        uses: opentofu/setup-opentofu@a1320f892987e89d278cc92dc5adc984fb93aca4 # v2.0.2
        with: { tofu_version: latest, tofu_wrapper: false }
      # test-cli takes the program on PATH if that program has the requested version.
      - if: matrix.name != 'ansible-core'
        run: |
          version=$(${{ matrix.cli }} version -json | jq -er .terraform_version)
          make test-cli "CLI=${{ matrix.name }}-$version"
      # The collection uses Ansible's private API, which any release may change. PyPI has a release
      # before conda-forge does, and the newest ansible-core may need a newer Python than the runner's.
      - if: matrix.name == 'ansible-core'
        run: |
          prefix=$RUNNER_TEMP/ansible
          micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge python pip
          "$prefix/bin/python" -m pip install ansible-core
          PATH="$prefix/bin:$PATH" make test-playbooks
  # macOS has GNU make 3.81 and Bash 3.2.
  quick-macos:
    if: github.event_name == 'schedule'
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - *checkout
      - *go
      - run: make quick
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - *checkout
      - *go
      - *micromamba
      - run: make lint
  compat:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      # A test of the modules upgrades from an earlier commit.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { fetch-depth: 0 }
      - *go
      - *micromamba
      - *ansible
      - run: make test-compat
  tofu:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - *checkout
      - *go
      - *micromamba
      - *ansible
      - run: make test-cli CLI=opentofu
  # Runs all packages under the race detector, with more random sequences of operations.
  race:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - *checkout
      - *go
      - *micromamba
      - *ansible
      - run: make test-all RACED=internal
        env:
          # Seed 0 draws new seeds. Only the weekly run does so, because a tag must repeat its commit's sequences.
          RAPID_SEED: ${{ github.event_name != 'schedule' && 1 || 0 }}
          RAPID_CHECKS: 100
  # The simulation must find each fault that is planted in a copy of the provider.
  planted-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - *checkout
      - *go
      - *micromamba
      - run: make simulate PLANTED=1
  # Runs the tests that need neither Terraform nor a control plane on the other operating systems.
  unit:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - *checkout
      - *go
      - run: go build .
      # Only the packages of the next step have tests that are written for Windows too.
      - run: go vet ./...
        if: runner.os != 'Windows'
      - run: go test ./internal/redact ./internal/failure ./internal/pathname ./internal/wirecert/...
        env: { TF_ACC: "1" }
  # Checks the provider and Go's standard library against today's vulnerability database. make lint
  # uses only the pinned version of the database.
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - *checkout
      - *go
      - run: go -C tools/vuln build -o "$RUNNER_TEMP/govulncheck" golang.org/x/vuln/cmd/govulncheck
      - run: '"$RUNNER_TEMP/govulncheck" .'
