# Everything that is built or fetched goes under .cache/. No target rewrites a go.mod.
# macOS has GNU make 3.81, which ignores .SHELLFLAGS. Each recipe therefore joins its commands with &&,
# and sets pipefail before a pipe.
SHELL := bash
# A release does not raise this version: see "Build a package" in docs/guides/install.md.
VERSION ?= 0.1.0
# Without this variable, go test skips every test that starts a program. make test fails instead.
export TF_ACC := 1
BIN := .cache/bin
PROVIDER := $(BIN)/terraform-provider-billet
# Where Terraform looks for providers by itself, before it asks a registry.
PLUGINS ?= $(HOME)/.terraform.d/plugins
# Terraform and OpenTofu look for the provider under different registry host names.
HOSTS := registry.terraform.io registry.opentofu.org
# What test-compat runs. A test compares this list with the install guide's version table.
VERSIONS := terraform-1.8.5 terraform-1.10.3 terraform-1.15.5 opentofu-1.9.1 opentofu-1.11.5
# Prints a program's path, after installing it if necessary: see internal/acctest/programs/table.go.
PROVIDE := go run ./internal/acctest/programs/provide
# Starts a recipe line that needs Terraform: the user's, or else the pinned version.
WITH_CLI := TF_ACC_TERRAFORM_PATH=$${TF_ACC_TERRAFORM_PATH:-$$(command -v terraform || $(PROVIDE) terraform)} \
	&& export TF_ACC_TERRAFORM_PATH &&
PLUGIN := billetdev/billet/$(VERSION)/$(shell go env GOOS)_$(shell go env GOARCH)
# The race detector needs a C compiler; without one the same tests run without it.
RACE = $(if $(filter 1,$(shell go env CGO_ENABLED)),-race)
# -race compiles every dependency again, so it is for the packages with locks of their own, except
# keys, whose tests import much of client-go. The workflow sets RACED=internal to race everything.
RACED := internal/(connect/(awsclient|kube)|redact|wait|provider/(claims|perconn)|startup|wirecert/safefile|wireshare/secretsmanagerstore)$$
# With RACED on the command line, a package runs only once, and so make test races too.
EXPLICIT_RACED := $(filter command,$(origin RACED))
# make test runs the product's packages, and make test-all adds the packages that match this pattern.
SUITES := internal/acctest
# The compiler, the linter and the tests are short-lived programs, which would spend up to a quarter
# of their time on garbage collection.
LESS_GC := GOGC=400
# -vet=off is safe because the linters run vet, which would otherwise analyse every dependency.
GO_TEST := $(LESS_GC) go test -vet=off
# -count 1 disables Go's test cache, which does not notice a new version of Terraform or moto.
# The timeout only ends a hang.
TEST = $(GO_TEST) -count 1 -timeout 90m -parallel 6
# Conditions on a package's path, for awk.
is_raced = $$0 ~ "$(RACED)"
is_suite = $$0 ~ "$(SUITES)"
# $(call test-packages,CONDITION,FLAGS,LOG) tests the packages that meet the condition, if any.
test-packages = set -o pipefail && $(WITH_CLI) chosen=$$(go list ./... | awk '$(1)') && \
	{ [ -z "$$chosen" ] || $(TEST) -p 3 $(2) $$chosen | tee .cache/test-$(3).log; }
# $(call test-once,CONDITION,LOG) is test-packages, with the race detector only for an explicit RACED.
test-once = $(if $(EXPLICIT_RACED),$(call test-packages,$(1) && !($(is_raced)),,$(2)) && \
	$(call test-packages,$(1) && $(is_raced),$(RACE),$(2)-raced),$(call test-packages,$(1),,$(2)))
# A lock file holds the binary's checksum, so the bytes must not depend on the directory, git, a C
# compiler or personal Go settings. GOFLAGS has a value, because an empty GOFLAGS would not override
# go env -w. The build ID is left out, because it changes with the source's line endings.
REPRODUCIBLE_BUILD = $(LESS_GC) CGO_ENABLED=0 GOFLAGS=-mod=readonly GOWORK=off GOAMD64=v1 GOARM64=v8.0 \
	go build -trimpath -buildvcs=false -ldflags "-s -w -buildid= -X main.version=$(VERSION)"
# $(call unavailable,PROGRAM) skips the target that needs the program, or fails in CI.
unavailable = [ -z "$$CI$$BILLET_TEST_REQUIRE_ALL" ] && echo "SKIP: $(1)" && \
	printf 'needs %s\tmake %s\n' $(1) $@ >>"$${BILLET_TEST_SKIP_LOG:-/dev/null}"
# Without one of these programs, the tests that need the program report their own skips.
provide-optional = $(WITH_CLI) for program in $(1); do $(PROVIDE) $$program || [ -z "$$CI" ] || exit 1; done

.PHONY: build build-for-checks install host-binaries quick
.PHONY: test test-all test-steps test-product test-suites test-docs test-others test-raced
.PHONY: test-compat test-cli test-aws testacc-aws
.PHONY: test-python test-playbooks test-billet test-playbook-failures test-corpus test-oldest-ansible
.PHONY: lint lint-go lint-ansible lint-python docs simulate demo bench release-snapshot

build: ## the provider, into .cache/bin
	$(REPRODUCIBLE_BUILD) -o $(PROVIDER) .

# This build shares its compiled packages with go test. The flags of build would compile them all again.
build-for-checks:
	$(LESS_GC) go build -buildvcs=false -ldflags "-s -w -X main.version=$(VERSION)" -o $(PROVIDER) .

# The binary is replaced by a rename, because macOS may kill a program that was overwritten in place.
install: build ## the provider, to where Terraform and OpenTofu find it
	for host in $(HOSTS); do dir="$(PLUGINS)/$$host/$(PLUGIN)"; \
		mkdir -p "$$dir" && cp $(PROVIDER) "$$dir/.new" && \
		mv -f "$$dir/.new" "$$dir/terraform-provider-billet_v$(VERSION)" || { rm -f "$$dir/.new"; exit 1; }; done

host-binaries: ## the binary for Linux controllers of both architectures, into .cache/host-binaries
	for arch in amd64 arm64; do GOOS=linux GOARCH=$$arch $(REPRODUCIBLE_BUILD) \
		-o .cache/host-binaries/terraform-provider-billet_linux_$$arch . || exit 1; done

quick: ## the tests that need only Go
	$(GO_TEST) -short ./...

# go test hides skips, so programs.Missing logs them, and the summary follows even a failure.
test test-all: export BILLET_TEST_SKIP_LOG := $(CURDIR)/.cache/skipped.log
with-skip-summary = mkdir -p .cache && rm -f .cache/test-*.log && : >"$$BILLET_TEST_SKIP_LOG" && \
	trap 'awk -f tools/skipped.awk "$$BILLET_TEST_SKIP_LOG" || exit 1' EXIT && $(MAKE) --no-print-directory

test: ## the provider and the host commands: unit tests, simulation and acceptance tests
	@$(with-skip-summary) test-product
	@echo "make test-all also runs the linters, the race detector, and the tests of the guides, modules and playbooks."

test-all: ## the linters, make test, and the other suites that must pass before a change lands
	@$(with-skip-summary) test-steps

test-steps: build-for-checks lint-python lint-go lint-ansible
	$(MAKE) --no-print-directory test-product
	@$(call provide-optional,terraform-provider-helm helm ansible-core)
	$(MAKE) --no-print-directory -j --keep-going test-suites test-docs test-python $(if $(EXPLICIT_RACED),,test-raced)
	@set -o pipefail && echo "These took longest:" && \
		awk '/^ok / && sub(/s$$/, "", $$3) { print $$3, "s", $$2 }' .cache/test-*.log | sort -rn | sed -n 1,5p
	@echo "These targets run separately: test-compat, test-billet, test-playbook-failures, testacc-aws, simulate."

test-product: build-for-checks
	$(PROVIDE) controlplane moto
	@$(call provide-optional,terraform-provider-kubernetes terraform-provider-random terraform-provider-time)
	@$(call test-once,!($(is_suite)),product)

test-suites:
	@$(call test-once,$(is_suite),suites)

test-others:
	@$(call test-packages,!($(is_raced)),,others)

test-raced:
	@$(call test-packages,$(is_raced),$(RACE),raced)

test-python: ## the unit tests of the collection's plugins
	@if pytest=$$($(PROVIDE) pytest); then "$$pytest"; else $(call unavailable,pytest); fi

test-docs:
	@$(WITH_CLI) tools/docs/generate.sh --check $(PROVIDER)

test-compat: ## the install guide's version table, then hashicorp/aws, a shared lock file, the corpus of fleets and the oldest Ansible
	for cli in $(VERSIONS); do \
		$(MAKE) --no-print-directory test-cli CLI=$$cli \
		ARGS='-v -run "TestAcc(ThisVersion|Pin|Authority)_" ./internal/acctest/guides ./internal/acctest/modules' || exit 1; done
	$(MAKE) --no-print-directory test-aws test-corpus test-oldest-ansible

COMPAT_PACKAGES = $(sort $(dir $(shell grep -rl '^func TestAccCompat' ./internal)))
test-aws:
	@$(WITH_CLI) $(PROVIDE) terraform-provider-aws
	BILLET_TEST_COMPAT=1 $(MAKE) --no-print-directory test-cli CLI=terraform \
		ARGS='-v -run ^TestAccCompat $(COMPAT_PACKAGES)'

testacc-aws: ## the stores and the resource against the AWS account that the environment names; see RELEASING.md
	@$(WITH_CLI) go run ./internal/acctest/realaws

test-corpus:
	@$(WITH_CLI) BILLET_TEST_COMPAT=1 $(TEST) -v -run TestCorpus ./internal/acctest/playbooks

test-playbooks: ## the playbook tests alone, with the ansible-playbook on PATH or else the pinned version
	playbook=$$($(PROVIDE) ansible-core) && "$$playbook" --version
	@$(WITH_CLI) $(TEST) ./internal/acctest/playbooks

test-oldest-ansible:
	@$(WITH_CLI) playbook=$$($(PROVIDE) ansible-core-oldest) && python=$$($(PROVIDE) python-oldest) && \
		BILLET_TEST_COMPAT=1 BILLET_TEST_HOST_PYTHON="$$python" \
		PATH="$$(dirname "$$playbook"):$$PATH" $(TEST) ./internal/acctest/playbooks

test-billet: ## the playbooks and the rotation guide with a running billet; needs root and BILLET=path/to/billet
	@[ -x "$(BILLET)" ] || { echo "Set BILLET to the path of a billet binary."; exit 1; }
	$(PROVIDE) ansible-core
	@$(WITH_CLI) BILLET="$$(realpath "$(BILLET)")" $(TEST) ./internal/acctest/livebillet ./internal/acctest/playbooks

test-playbook-failures: ## fails each host, and makes it unreachable, at each task of rotate and retire
	$(PROVIDE) ansible-core
	@$(WITH_CLI) BILLET_TEST_PLAYBOOK_FAILURES=1 $(TEST) -timeout 0 -v -run CutOffNoNode ./internal/acctest/playbooks

CLI := terraform
ARGS := ./internal/provider/... ./internal/acctest/...
test-cli: ## go test ARGS under CLI, such as opentofu or terraform-1.8.5
	@cli=$$($(PROVIDE) $(subst -,@,$(CLI))) && TF_ACC_TERRAFORM_PATH=$$cli \
		TF_ACC_PROVIDER_HOST=registry.$(if $(filter opentofu%,$(CLI)),opentofu.org,terraform.io) \
		$(TEST) $(ARGS)

# golangci-lint caches findings by file content, with absolute paths. A shared cache would replay
# the findings of another checkout, whose nolint comments cannot be read once it is deleted.
lint-go:
	linter=$$($(PROVIDE) golangci-lint) && $(LESS_GC) GOLANGCI_LINT_CACHE="$(CURDIR)/.cache/golangci-lint" \
		"$$linter" run --allow-serial-runners ./...

# ansible-lint runs the ansible-playbook beside it, which finds the plugins only in an installed collection.
lint-ansible:
	@if linter=$$($(PROVIDE) ansible-lint); then cd ansible && \
		export PATH="$$(dirname "$$linter"):$$PATH" ANSIBLE_HOME="$(CURDIR)/.cache/ansible" && \
		ansible-galaxy collection install --offline --force . >/dev/null && "$$linter" --nocolor; \
	else $(call unavailable,ansible-lint); fi

lint-python: ## ruff and mypy
	@if ruff=$$($(PROVIDE) ruff); then "$$ruff" check && "$$ruff" format --check; \
	else $(call unavailable,ruff); fi
	@if mypy=$$($(PROVIDE) mypy); then "$$mypy"; else $(call unavailable,mypy); fi

lint: build-for-checks lint-python lint-go lint-ansible ## ruff, mypy, golangci-lint, ansible-lint, actionlint, go vet for macOS, known vulnerabilities and licences
	linter=$$($(PROVIDE) actionlint) && shellcheck=$$($(PROVIDE) shellcheck) && \
		"$$linter" -shellcheck "$$shellcheck" -pyflakes ""
	$(LESS_GC) GOOS=darwin go vet ./...
	tools/vuln/check.sh $(PROVIDER)
	go -C tools/licences run . >.cache/licences.txt

docs: build-for-checks ## the reference pages of docs/, from the schemas, templates/ and examples/
	@$(WITH_CLI) tools/docs/generate.sh $(PROVIDER)

simulate: ## random scenarios for SECONDS or until stopped; PLANTED=1 checks that mutations are caught
	$(if $(PLANTED),PLANTED=,SECONDS=$(SECONDS)) go test -count 1 -timeout 0 -v \
		-run '$(if $(PLANTED),TestMutations_AreAllCaught,TestSimulation_RandomSeedsViolateNoRule)$$' ./internal/simulate/life

demo: ## the provider at work on a real API server, step by step
	@echo "Compiling the demo. The first time, Go compiles its Kubernetes libraries for a few minutes."
	@$(LESS_GC) go build -o $(BIN)/demo ./internal/acctest/demo
	@$(WITH_CLI) $(LESS_GC) $(BIN)/demo

bench: build-for-checks ## CPU, memory and requests beside hashicorp/kubernetes; BENCH="-aws -sizes 1,1000 -runs 5" for more
	go build -o $(BIN)/bench ./internal/acctest/bench
	@$(WITH_CLI) $(BIN)/bench $(BENCH)

release-snapshot: ## the files of a release, unsigned, in dist/; SNAPSHOT_VERSION=0.1.1 sets a version that the modules accept
	tools/goreleaser/release.sh --snapshot
