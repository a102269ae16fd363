# Everything that is built or fetched goes under .cache/. No target rewrites a go.mod.
SHELL := bash
.SHELLFLAGS := -o pipefail -ec
VERSION ?= 0.1.0
BIN := .cache/bin
PROVIDER := $(BIN)/terraform-provider-billet
# Where Terraform looks for providers by itself, before it asks a registry.
PLUGINS ?= $(HOME)/.terraform.d/plugins
# Terraform and OpenTofu ask different hosts for it.
HOSTS := registry.terraform.io registry.opentofu.org
# What test-compat runs beside the terraform on PATH.
VERSIONS := terraform-1.8.5 terraform-1.10.5 terraform-1.13.3 opentofu-1.8.11 opentofu-1.12.6
PLUGIN := billetdev/billet/$(VERSION)/$(shell go env GOOS)_$(shell go env GOARCH)
# The race detector needs a C compiler; without one the same tests run without it.
RACE = $(if $(filter 1,$(shell go env CGO_ENABLED)),-race)
# It is for the packages with locks and goroutines of their own: the others wait for Terraform, or
# count, and take twice as long under it. RACED=internal has it everywhere.
RACED := internal/(connect/(awsaccount|cluster|flight|grant)|keys|mask|provider/(apart|run)|startup|wirecert/safefile|wireshare/secretsmanagerstore)$$
# The results hang on Terraform and moto as well, whose versions Go does not look at: none is taken from
# its cache. The linters vet. Most of the programs would spend an eighth of their short lives on
# collecting garbage.
TEST = GOGC=400 go test -count 1 -vet=off -timeout 25m -parallel 6

.PHONY: build install test test-docs test-others test-raced test-compat lint docs simulate demo bench release-snapshot

build: ## the provider, into .cache/bin
	go build -ldflags "-s -w -X main.version=$(VERSION)" -o $(PROVIDER) .

install: build ## the provider, to where Terraform and OpenTofu find it
	for host in $(HOSTS); do \
		mkdir -p "$(PLUGINS)/$$host/$(PLUGIN)" && cp $(PROVIDER) \
		"$(PLUGINS)/$$host/$(PLUGIN)/terraform-provider-billet_v$(VERSION)" || exit 1; done

test: build lint ## the linters and all tests; needs Go, Terraform and Python 3
	tools/controlplane/build.sh
	$(MAKE) --no-print-directory -j test-docs test-others test-raced
	@echo "These took longest:" && \
		sed -n 's/^ok *\t\([^\t]*\)\t\([0-9.]*\)s.*/\2 s \1/p' .cache/test-*.log | sort -rn | sed 5q

test-others:
	all=$$(go list ./... | grep -vE '$(RACED)') && $(TEST) -p 3 $$all | tee .cache/test-others.log

test-raced:
	all=$$(go list ./... | grep -E '$(RACED)') && $(TEST) -p 2 $(RACE) $$all | tee .cache/test-raced.log

test-docs:
	tools/docs/generate.sh --check $(PROVIDER)

test-compat: ## what other versions of Terraform and OpenTofu can: the rows of the README's table
	for cli in $(VERSIONS); do \
		tools/cli/test.sh $${cli%-*} $${cli#*-} -v -run TestAccThisVersion ./internal/provider || exit 1; done

lint: build ## linters, known vulnerabilities, licences; the first time takes minutes
	go -C tools/lint build -o $(CURDIR)/$(BIN)/ github.com/golangci/golangci-lint/v2/cmd/golangci-lint
	go -C tools/actionlint build -o $(CURDIR)/$(BIN)/ github.com/rhysd/actionlint/cmd/actionlint
	$(BIN)/golangci-lint run --allow-serial-runners ./...
	$(BIN)/actionlint
	tools/vuln/check.sh $(PROVIDER)
	go -C tools/licences run . >.cache/licences.txt

docs: build ## docs/, from the schemas, templates/ and examples/
	tools/docs/generate.sh $(PROVIDER)

simulate: ## whole lives of the objects, for SECONDS or until it is stopped; PLANTED=1: with planted faults
	$(if $(PLANTED),PLANTED=,SECONDS=$(SECONDS)) go test -count 1 -timeout 0 -v \
		-run '$(if $(PLANTED),TestEveryPlantedFaultIsFound,TestSimulate)$$' ./internal/simulate/life

demo: ## the provider at work on a real API server, step by step
	go build -o $(BIN)/demo ./internal/acctest/demo
	@$(BIN)/demo

bench: build ## CPU, memory and requests beside a bare provider; BENCH="-sizes 200 -runs 1" for less
	go build -o $(BIN)/bench ./internal/acctest/bench
	go build -ldflags "-s -w" -o $(BIN)/bench-floor ./internal/acctest/bench/floor
	@$(BIN)/bench $(BENCH)

release-snapshot: ## the files of a release, unsigned, in dist/
	tools/goreleaser/release.sh --snapshot --skip=sign
