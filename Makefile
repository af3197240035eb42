# coldplane. `make demo` and `make test` are all a fresh machine with Go needs.

GO      ?= go
BIN     := bin/coldplane
VERSION ?=
# gRPC's trace pages are left out of the binary.
TAGS    := grpcnotrace
# On amd64, aligning functions to 16 bytes, not 32, saves 0.5 MB of padding.
LDFLAGS := -s -w -funcalign=16 $(if $(VERSION),-X main.version=$(VERSION))
# The commit, for cmd/coldplane/main.go. A source archive has it filled in there.
STAMP_FORMAT := %H:%ct:%(describe:tags=true,match=v[0-9]*)
COMMIT   = $(shell test -e .git && git log -1 --no-show-signature --format='$(STAMP_FORMAT)' 2>/dev/null)
STAMP    = $(if $(COMMIT),-X "main.stamp=$(COMMIT)$(if $(shell git status --porcelain),:dirty)")
FUZZTIME ?= 20s
AS_OF   := 2026-05-12T09:30:00Z

# Builds, tests and linters use the same flags, so that the libraries are compiled once.
# None of them keeps debug information, which the linker would load for each test program.
export CGO_ENABLED := 0
export GOFLAGS     := $(shell $(GO) env GOFLAGS) -trimpath -tags=$(TAGS) -gcflags=all=-dwarf=false

# The compiler, the linker and the linters collect less garbage, at the cost of memory.
build test race lint compat fuzz: export GOGC ?= 400

STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2

.PHONY: help build demo test test-slow race lint compat fuzz peers torture bin/lab lab score campaign docs untranslated release clean
.PHONY: goflags golden man picture sample size supply vulnerable reproducible test-install add-release tables defaults oracle

.DEFAULT_GOAL := build

# The targets without a summary are steps of these or of .ci/run, or generate data: see docs/contributing.md.
help:
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' Makefile

# For go commands outside this file that are to share its builds.
goflags:
	@echo '$(GOFLAGS)'

build: ## write the static binary bin/coldplane
	$(GO) build -ldflags '$(LDFLAGS) $(STAMP)' -o $(BIN) ./cmd/coldplane

# Analyze an incident that was captured in the lab: the report on the terminal, the HTML beside it.
demo: build ## analyze a sample incident
	@mkdir -p demo
	$(BIN) analyze testdata/demo/*.tar.zst --fail-on none --report html=demo/report.html
	@echo
	@echo "HTML report: demo/report.html"

# A test that is slow by nature, such as one that waits for real servers, is named TestSlow… or FuzzSlow….
# -count=1 turns off Go's cache of results, whose record of every file opened slows the tests down.
# `make lint` runs all of vet. The two longest packages go first, so that no core idles at the end.
SLOW := '^(Test|Fuzz)Slow'
TEST := $(GO) test -count=1 -vet=off -timeout 30m
# internal/tools/testenv lists the tests that lack a program or a privilege in this file.
test: export COLDPLANE_SKIPPED := $(CURDIR)/bin/skipped.txt
test: ## run the tests that need no root and no real servers
	@mkdir -p bin && rm -f "$$COLDPLANE_SKIPPED" && touch "$$COLDPLANE_SKIPPED"
	$(TEST) -skip $(SLOW) ./cmd/coldplane/e2e ./rules ./...
	cd lab && $(TEST) ./...
	cd release && $(TEST) ./...
	@sort -u "$$COLDPLANE_SKIPPED"
	@echo "not run: the tests named TestSlow..., which make test-slow runs"

test-slow: ## run the other tests
	$(TEST) -run $(SLOW) -skip '$(SKIP)' $$(grep -rlE --include='*_test.go' '^func (Test|Fuzz)Slow' . | xargs -n 1 dirname | sort -u)

# The tests of `make test` under the race detector; RACE narrows it to some packages.
# Compiling takes longer than the tests, so Kubernetes' generated code is not optimized.
RACE ?= ./...
race: ## run the tests under the race detector
	CGO_ENABLED=1 $(TEST) -race -gcflags='k8s.io/...=-N -l -dwarf=false' -skip $(SLOW) $(RACE)

lint: ## gofmt, vet and staticcheck
	@bad=$$(gofmt -l $$(git ls-files '*.go')); test -z "$$bad" || { echo "not gofmt-clean: $$bad"; exit 1; }
	$(GO) vet ./...
	$(GO) run ./internal/tools/crossvet ./cmd/coldplane darwin windows
	$(GO) run $(STATICCHECK) ./...
	cd lab && $(GO) vet ./... && $(GO) run $(STATICCHECK) ./...
	cd release && $(GO) vet ./... && $(GO) run $(STATICCHECK) ./...
	$(GO) mod verify
	$(GO) mod tidy -diff

# No importable package has changed in a way that breaks programs written against
# one of RELEASES. Needs those commits in the clone.
RELEASES := 000f7772d47b8073d705f1db8ae24eb007c5d489 c12b6eab5933fd19b7d132db115ad10bd8a2b906 682703d5dfb26310784802b8c3616aeb265b04dc 3384b566d320c6661b62822e1e9135d19011862f 181e68c040188ab847eded69f26b9f0f6ab1ebac 771d67e835b3c3e2ed90f09cd2c4bc42f3833016
AGAINST  ?= $(RELEASES)
APIDIFF  := golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f
compat: ## compare the Go API with that of the releases
	@GO=$(GO) TAGS=$(TAGS) scripts/compat $(APIDIFF) $(AGAINST)

# Every fuzz target for FUZZTIME each, with the processor time that it had.
# ONLY=redact narrows it to packages or targets of such a name.
fuzz: ## fuzz each target for FUZZTIME
	@GO=$(GO) scripts/fuzz $(FUZZTIME) '$(ONLY)'

# ONLY is a pattern of the benchmarks in cmd/coldplane/bench, and DB a database of your own. They need GNU time.
peers: ## benchmarks beside other tools and the last release; ONLY=. for all
	COLDPLANE_BENCH_DB='$(abspath $(DB))' $(GO) test -vet=off -v -timeout 2h -benchtime 1x ./cmd/coldplane/bench \
	  -bench '$(or $(ONLY),Database|Demo|Outage|Logs|Collect|DistinctErrors|MirrorPods|Terminal)'

# Every class of bad input, in one table: hostile archives and node roots, damaged
# stores and logs, killed collections, full disks, planted secrets. TORTURE=short
# tries a part in a few minutes, ONLY=Hostile the tests of such a name.
TORTURE ?= full
torture: ## try damaged and hostile input
	COLDPLANE_TORTURE=$(TORTURE) $(GO) run ./internal/tools/torture/run $(ONLY)

# Break real control planes and fix them by the printed plans (needs root, systemd,
# containerd, runc and micromamba). KUBERNETES is a version, new or old; PROGRAMS a
# directory to take its programs from; ONLY a pattern of the names in lab/scenarios.
# TRAIT, such as customized, and EXTERNAL_ETCD=1 vary the cluster of every scenario.
KUBERNETES ?= new
JOBS       ?= 1
LAB        := --coldplane $(BIN) --kubernetes '$(KUBERNETES)' --programs '$(PROGRAMS)' --only '$(ONLY)'
bin/lab: build
	cd lab && $(GO) build -o ../bin/lab .

lab: bin/lab ## break real clusters and follow the plans (root)
	bin/lab run $(LAB) --jobs $(JOBS) $(if $(FORM),--form $(FORM)) $(if $(TRAIT),--trait $(TRAIT)) $(if $(EXTERNAL_ETCD),--external-etcd)

score: bin/lab ## grade coldplane on the public and the sealed incidents
	bin/lab score testdata/public
	bin/lab score testdata/sealed.tar.zst

# SEED=0 takes a random seed, and ARGS are more flags.
SEED ?= 0
campaign: $(if $(NAME),bin/lab) ## measure on random faults (root); without NAME, list the campaigns
	@SEED=$(SEED) JOBS=$(JOBS) ONLY='$(ONLY)' KUBERNETES='$(KUBERNETES)' PROGRAMS='$(PROGRAMS)' scripts/campaign '$(NAME)' $(ARGS)

# A bundle and a report of format FORMAT for the tests of compatibility. Those that exist are never written again.
FORMAT ?= 1
golden: build
	@cd testdata/golden && b=bundle-$(FORMAT).tar.zst r=report-v$(FORMAT).json && \
	{ test -e $$b || ../../$(BIN) collect --root ../incident/nodes/cp1 -o $$b; } && \
	{ test -e $$r || ../../$(BIN) analyze $$b --as-of $(AS_OF) --fail-on none -o json --out $$r; } && ls -l $$b $$r

# Pages generated from the code, and the output in the manual; CI fails when they are stale.
docs: ## write the generated pages
	COLDPLANE_DOCS=write $(GO) test -count=1 -run '^TestDocs(Output)?$$' ./cmd/coldplane/internal/cli ./cmd/coldplane/e2e

# The messages that have no Korean yet.
untranslated: ## list the messages that have no Korean
	@$(GO) run ./internal/tools/untranslated

# Man pages, into dist/man, dated like the commit.
ARCHIVED = $(shell sed -n 's/^var stamp = "\([0-9a-f]*:[0-9]*\):.*/\1/p' cmd/coldplane/main.go)
man:
	@mkdir -p dist/man
	TZ=UTC SOURCE_DATE_EPOCH=$(word 2,$(subst :, ,$(or $(COMMIT),$(ARCHIVED)))) COLDPLANE_MAN=$(CURDIR)/dist/man \
	  $(GO) test -count=1 -run '^TestManPages$$' ./cmd/coldplane/internal/cli

# The picture in the README: the demo's report in headless Chromium.
picture: demo
	scripts/picture demo/report.html docs/report.png

# testdata/incident, made again by real etcd servers (needs root for the addresses).
sample:
	cd internal/tools/mksample && $(GO) run .

size: build
	@ls -l $(BIN) | awk '{print $$5, "bytes (budget 85000000)"; exit ($$5 > 85000000)}'

# Binaries, SBOMs, packages, archives and images, into dist. docs/reference/releases.md explains the variables.
PLATFORMS   ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
IMAGE       ?= registry.example/coldplane
MAINTAINER  ?= unspecified
HOMEPAGE    ?=
RELEASE_URL ?=
release: build ## write binaries, packages and images into dist
	@rm -rf dist
	@$(MAKE) --no-print-directory man
	@for t in $(PLATFORMS); do \
	  os=$${t%/*}; arch=$${t#*/}; b=dist/coldplane-$$os-$$arch; [ $$os = windows ] && b=$$b.exe; echo "building $$b"; \
	  GOOS=$$os GOARCH=$$arch $(GO) build -buildvcs=false -ldflags '$(LDFLAGS) $(STAMP)' -o $$b ./cmd/coldplane && \
	  $(GO) run ./internal/tools/mksbom -version "$$($(BIN) --version | cut -d' ' -f2)" $$b > $$b.cdx.json && \
	  $(GO) run ./internal/tools/mksbom -notices $$b > $$b.notices.txt || exit 1; \
	  [ $$os != linux ] || GOOS=$$os GOARCH=$$arch $(GO) build -C release -buildvcs=false -ldflags '-s -w' -o ../bin/collect-on-host-$$arch ./collect-on-host || exit 1; \
	done
	$(GO) run -C release . -root .. -image "$(IMAGE)" -maintainer "$(MAINTAINER)" -homepage "$(HOMEPAGE)" -url "$(RELEASE_URL)" $(PLATFORMS)
	@cd dist && LC_ALL=C && sha256sum coldplane* > SHA256SUMS && cat SHA256SUMS

# Make the release for this machine, then install and run it in each way.
test-install:
	$(MAKE) release PLATFORMS=$$($(GO) env GOOS)/$$($(GO) env GOARCH)
	cd release && COLDPLANE_INSTALL=1 $(GO) test -count=1 -timeout 20m -v -run '^TestInstall' .

# What is linked: its sums, licences and bill of materials, known vulnerabilities,
# and that two builds are the same bytes.
supply: build reproducible vulnerable
	$(GO) mod verify
	$(GO) run ./internal/tools/mksbom -licences $(BIN) > docs/licences.md
	$(GO) run ./internal/tools/mksbom $(BIN) > $(BIN).cdx.json

# VULNDB is a directory with a copy of the Go vulnerability database: nothing here
# needs a network.
GOVULNCHECK := golang.org/x/vuln/cmd/govulncheck@v1.9.0
vulnerable:
	@if [ -n "$(VULNDB)" ]; then $(GO) run $(GOVULNCHECK) -db "file://$(VULNDB)" ./cmd/coldplane; \
	else echo "known vulnerabilities: skipped, VULNDB names no copy of the database"; fi

# Two builds of the release binary, from two directories, must be the same bytes.
reproducible:
	@a=$$(mktemp -d) && b=$$(mktemp -d) && trap "rm -rf $$a $$b" EXIT && \
	for d in $$a $$b; do git archive HEAD | tar -x -C $$d && (cd $$d && CGO_ENABLED=0 GOOS=linux GOARCH=amd64 $(GO) build -trimpath -buildvcs=false -tags $(TAGS) -ldflags '$(LDFLAGS)' -o out ./cmd/coldplane) || exit 1; done && \
	sha256sum $$a/out $$b/out && cmp $$a/out $$b/out && echo "reproducible"

clean: ## remove what was built
	rm -rf bin demo dist

# VERSION is a release of Kubernetes, or of etcd (v3.…). The test at the end names what is left to do by hand.
# Each step is a make of its own, so that it reads the new list.
add-release: ## generate the data of a new Kubernetes or etcd release, VERSION
	@test -n '$(VERSION)' || { echo 'name the release, as in: make add-release VERSION=v1.38.0' >&2; exit 2; }
	$(MAKE) tables ADD='$(VERSION)'
	$(MAKE) defaults
	$(if $(filter v1.%,$(VERSION)),$(MAKE) oracle ORACLE_VERSIONS='$(VERSION)')
	$(TEST) ./analyze/releases ./analyze/kubeadm/render ./internal/model/flagvalue

# The tables of what each release accepts, from the sources (needs a module proxy).
RELEASE_LIST := internal/tools/tablegen/releases.txt
tables:
	$(GO) run ./internal/tools/tablegen -out analyze/releases/data -list $(RELEASE_LIST) -add '$(ADD)'

# The default values of flags, from programs built of the sources (needs a module proxy and several minutes
# per version): Kubernetes 1.28 and the newest, and etcd from 3.6, the first that lets others add its flags.
LISTED = $(shell grep '^v' $(RELEASE_LIST))
DEFAULTS_VERSIONS ?= $(filter v1.28.%,$(LISTED)) $(lastword $(filter v1.%,$(LISTED))) $(filter-out v1.% v3.5.%,$(LISTED))
defaults:
	mkdir -p bin/oracle
	cd oracle && $(GO) run . -defaults ../analyze/releases/data/defaults.txt -work ../bin/oracle $(DEFAULTS_VERSIONS)

# What the real kubeadm writes, for the tests of its rendering (needs a module
# proxy, root and several minutes per version). By itself, it records the same versions again.
ORACLE_DIR := analyze/kubeadm/render/testdata/oracle
ORACLE_VERSIONS ?= $(notdir $(wildcard $(ORACLE_DIR)/v*))
ORACLE_STAGING ?= k8s.io/kube-proxy=v0.31.11
oracle:
	mkdir -p bin/oracle
	cd oracle && $(GO) run . -out ../$(ORACLE_DIR) -work ../bin/oracle -staging $(ORACLE_STAGING) $(ORACLE_VERSIONS)
