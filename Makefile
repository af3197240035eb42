# coldplane. `make demo` and `make test` are all a fresh machine with Go needs.

GO      ?= go
BIN     := bin/coldplane
VERSION ?=
# gRPC's trace pages are left out of the binary.
TAGS    := grpcnotrace
# On amd64, aligning functions to 16 bytes, not 32, saves 0.5 MB of padding.
LDFLAGS := -s -w -funcalign=16 $(if $(VERSION),-X main.version=$(VERSION))
# The commit, for cmd/coldplane/version.go. A source archive has it filled in there.
STAMP_FORMAT := %H:%ct:%(describe:tags=true,match=v[0-9]*)
COMMIT   = $(shell test -e .git && git log -1 --no-show-signature --format='$(STAMP_FORMAT)' 2>/dev/null)
STAMP    = $(if $(COMMIT),-X "main.stamp=$(COMMIT)$(if $(shell git status --porcelain),:dirty)")
FUZZTIME ?= 20s
AS_OF   := 2026-05-12T09:30:00Z

# Builds, tests and linters use the same flags, so that the libraries are compiled once.
export CGO_ENABLED := 0
export GOFLAGS     := $(shell $(GO) env GOFLAGS) -trimpath -tags=$(TAGS)

# The compiler, the linker and the linters collect less garbage, at the cost of memory.
build test race lint compat fuzz: export GOGC ?= 400

STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2

.PHONY: tables defaults oracle build demo test race lint fuzz bench golden docs man picture size release torture damage sample clean supply vulnerable reproducible

# For go commands outside this file that are to share its builds.
.PHONY: goflags
goflags:
	@echo '$(GOFLAGS)'

build:
	$(GO) build -ldflags '$(LDFLAGS) $(STAMP)' -o $(BIN) ./cmd/coldplane

# Analyze an incident that was captured in the lab: the report on the terminal, the HTML beside it.
demo: build
	@mkdir -p demo
	$(BIN) analyze testdata/demo/*.tar.zst --fail-on none --report html=demo/report.html
	@echo
	@echo "HTML report: demo/report.html"

# A test that is slow by nature, such as one that waits for real servers, is named TestSlow… or FuzzSlow….
# -count=1 turns off Go's cache of results, whose record of every file opened slows the tests down.
# `make lint` runs all of vet.
SLOW := '^(Test|Fuzz)Slow'
TEST := $(GO) test -count=1 -vet=off -timeout 30m
test:
	$(TEST) -skip $(SLOW) ./...
	cd lab && $(TEST) ./...
	cd release && $(TEST) ./...

.PHONY: test-slow
test-slow:
	$(TEST) -run $(SLOW) $$(grep -rlE --include='*_test.go' '^func (Test|Fuzz)Slow' . | xargs -n 1 dirname | sort -u)

# The tests of `make test` under the race detector; RACE narrows it to some packages.
# Compiling takes longer than the tests, so Kubernetes' generated code is not optimized.
RACE ?= ./...
race:
	CGO_ENABLED=1 $(TEST) -race -gcflags=all=-dwarf=false -gcflags='k8s.io/...=-N -l -dwarf=false' -skip $(SLOW) $(RACE)

lint:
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
RELEASES := 000f7772d47b8073d705f1db8ae24eb007c5d489 c12b6eab5933fd19b7d132db115ad10bd8a2b906 682703d5dfb26310784802b8c3616aeb265b04dc 3384b566d320c6661b62822e1e9135d19011862f
AGAINST  ?= $(RELEASES)
APIDIFF  := golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f
.PHONY: compat
compat:
	@GO=$(GO) TAGS=$(TAGS) scripts/compat $(APIDIFF) $(AGAINST)

# Every fuzz target for FUZZTIME each, with the processor time that it had.
# ONLY=redact narrows it to packages or targets of such a name.
fuzz:
	@GO=$(GO) scripts/fuzz $(FUZZTIME) '$(ONLY)'

# Whole commands beside etcdutl, then the benchmarks. PEERS lists generated inputs, or
# absolute paths of databases.
PEERS ?= 256MiB key-dense 2GiB valid demo logs nodes serve
.PHONY: peers
bench: peers
	$(GO) test -run '^$$' -bench . -benchmem ./...

peers:
	COLDPLANE_PEERS='$(PEERS)' $(GO) test -count=1 -timeout 30m -v -run '^TestPeers(Serve|Drill)?$$' ./cmd/coldplane

# `coldplane rescue` beside etcdutl defrag.
RESCUE_PEERS ?= with-log 205MiB 2GiB
.PHONY: peers-rescue
peers-rescue:
	COLDPLANE_PEERS_RESCUE='$(RESCUE_PEERS)' $(GO) test -count=1 -timeout 30m -v -run '^TestPeersRescue$$' ./cmd/coldplane

# `coldplane fleet analyze` on generated fleets of these sizes.
FLEET ?= 100 1000
.PHONY: bench-fleet
bench-fleet:
	COLDPLANE_FLEET='$(FLEET)' $(GO) test -count=1 -timeout 60m -v -run '^TestFleetScale$$' ./cmd/coldplane

# `coldplane analyze` on a generated cluster with 30 pods on each Node, and on a tenth of it.
CLUSTER_NODES ?= 5000
.PHONY: bench-cluster
bench-cluster:
	COLDPLANE_NODES=$(CLUSTER_NODES) $(GO) test -count=1 -timeout 30m -v -run '^TestClusterScale$$' ./cmd/coldplane

# `coldplane audit` beside jq, on a generated log of AUDIT_MIB.
AUDIT_MIB ?= 2048
.PHONY: peers-audit
peers-audit:
	COLDPLANE_AUDIT_MIB=$(AUDIT_MIB) $(GO) test -count=1 -timeout 60m -v -run '^TestAuditPeers$$' ./cmd/coldplane

# `coldplane logs` beside zstd and grep, on a bundle with LOGS_MIB of logs.
LOGS_MIB ?= 1024
.PHONY: peers-logs
peers-logs:
	COLDPLANE_LOGS_MIB=$(LOGS_MIB) $(GO) test -count=1 -timeout 60m -v -run '^TestLogsPeers$$' ./cmd/coldplane

# `coldplane collect` beside tar and zstd, on a node with a large database or with large logs, and `coldplane scrub` beside cp.
.PHONY: peers-collect
peers-collect:
	COLDPLANE_PEERS_COLLECT=1 $(GO) test -count=1 -timeout 30m -v -run '^Test(Collect|Scrub)Peers$$' ./cmd/coldplane

# Every class of bad input, in one table: hostile archives and node roots, damaged
# stores and logs, killed collections, full disks, planted secrets. TORTURE=short
# tries a part in a few minutes, ONLY=Hostile the tests of such a name.
TORTURE ?= full
torture:
	COLDPLANE_TORTURE=$(TORTURE) $(GO) run ./internal/tools/torture/run $(ONLY)

# Break real control planes and fix them by the printed plans (needs root, systemd,
# containerd, runc and micromamba). KUBERNETES is a version, new or old; PROGRAMS a
# directory to take its programs from; ONLY a pattern of the names in lab/scenarios.
KUBERNETES ?= new
JOBS       ?= 1
LAB        := --coldplane $(BIN) --kubernetes '$(KUBERNETES)' --programs '$(PROGRAMS)' --only '$(ONLY)'
.PHONY: bin/lab lab campaign postmortem lab-examples
bin/lab: build
	cd lab && $(GO) build -o ../bin/lab .

lab: bin/lab
	bin/lab run $(LAB) --jobs $(JOBS)

# Start the real components with wrong flags and files. SEED=0 takes a random seed.
SEED ?= 0
campaign: bin/lab
	bin/lab campaign $(LAB) --seed $(SEED)

# Restart, upgrade, harden and repair clusters, and expect no alarm (needs nftables too).
.PHONY: harmless
harmless: bin/lab
	bin/lab harmless $(LAB) --seed $(SEED) --jobs $(JOBS)

# Break what a control plane depends on, and expect the cause (needs nftables, haproxy and openssh-server too).
.PHONY: faults faults-unsigned
faults: bin/lab
	bin/lab faults $(LAB) --seed $(SEED) --jobs $(JOBS)

# Judge the collections in RESULTS again, with a coldplane in which no signature of a failure matches.
faults-unsigned: bin/lab
	$(GO) build -ldflags '-X coldplane/analyze/logs/signature.failures=off' -o bin/coldplane-unsigned ./cmd/coldplane
	bin/lab faults --coldplane bin/coldplane-unsigned --reanalyze '$(RESULTS)'

# Follow documented procedures with a mistake, or change a setting to another valid value (need what faults needs).
# HELD_OUT=1 adds the procedures that are kept for a measuring run.
.PHONY: procedures settings
procedures: bin/lab
	bin/lab procedures $(LAB) --seed $(SEED) --jobs $(JOBS) --max-delay 2m $(if $(HELD_OUT),--held-out)

settings: bin/lab
	bin/lab settings $(LAB) --seed $(SEED) --jobs $(JOBS) --max-delay 1m

# Break and repair a cluster, and compare the story with the lab's probes (needs what faults needs).
.PHONY: incidents
incidents: bin/lab
	bin/lab incidents $(LAB) --seed $(SEED) --jobs $(JOBS) --max-delay 2m

# Throttle a disk, a CPU or a link, or start a greedy client, and expect it named (needs nftables and cgroup v1 too).
.PHONY: slow
slow: bin/lab
	bin/lab slow $(LAB) --seed $(SEED) --jobs $(JOBS) --max-delay 1m

# Fill etcd, and expect the writer named and a plan that leaves room.
.PHONY: bloat
bloat: bin/lab
	bin/lab bloat $(LAB) --seed $(SEED) --jobs $(JOBS)

# Customize, audit and upgrade clusters, and expect the audit to be right (needs containernetworking-plugins too).
.PHONY: upgrades
upgrades: bin/lab
	bin/lab upgrades $(LAB) --seed $(SEED) --jobs $(JOBS) --max-delay 30s

# Record what the real programs accept and serve, for the tests of the release tables (needs root and micromamba).
SURVEY ?= 1.22.4 1.23.6 1.24.3 1.25.3 1.29.4 1.30.3 1.31.4 1.32.3 1.33.4 1.34.3 3.5.33 3.6.8
.PHONY: survey
survey: bin/lab
	bin/lab survey $(SURVEY)
	bin/lab survey --values $(filter 1.34.% 3.%,$(SURVEY))
	bin/lab survey --examples $(filter 1.34.%,$(SURVEY))

# Run a kube-apiserver on kine, and check get, etcd top, the scrub and the rules on its files (needs sqlite3, jq and zstd).
.PHONY: kine
kine: bin/lab
	bin/lab kine --coldplane $(BIN)

# Stage an incident; check analyze, audit, get and serve against the real cluster (needs tmux too).
postmortem: bin/lab
	bin/lab postmortem --coldplane $(BIN) --kubernetes '$(KUBERNETES)' --programs '$(PROGRAMS)'

# Run the example Jobs and the DaemonSet on a real cluster, from the release's image. It replaces dist.
lab-examples: bin/lab
	$(MAKE) release PLATFORMS=linux/$$($(GO) env GOARCH)
	bin/lab examples --coldplane $(BIN) --kubernetes '$(KUBERNETES)' --programs '$(PROGRAMS)'

# Damage the files of real etcd 3.4, 3.5 and 3.6, and judge each `coldplane rescue` (needs micromamba).
# KEEP is a directory for the recordings, ONLY the name of one trial.
COUNT ?= 500
.PHONY: rescue-campaign
rescue-campaign: bin/lab
	etcd=$$(bin/lab programs --etcd) && $(GO) run ./internal/tools/rescuecampaign/run \
	  --coldplane $(BIN) --seed $(SEED) --count $(COUNT) --keep '$(KEEP)' --only '$(ONLY)' $$etcd

# Take the same releases through restores and other events, and judge rescues from any mix of their files.
.PHONY: rescue-histories
rescue-histories: bin/lab
	etcd=$$(bin/lab programs --etcd) && $(GO) run ./internal/tools/rescuecampaign/run --lives 12 \
	  --coldplane $(BIN) --seed $(SEED) --count $(COUNT) --keep '$(KEEP)' --only '$(ONLY)' $$etcd

# Damaged stores and logs alone.
damage:
	$(MAKE) torture ONLY=Damage

# A bundle and a report of format FORMAT for the tests of compatibility. Those that exist are never written again.
FORMAT ?= 1
golden: build
	@cd testdata/golden && b=bundle-$(FORMAT).tar.zst r=report-v$(FORMAT).json && \
	{ test -e $$b || ../../$(BIN) collect --root ../incident/nodes/cp1 -o $$b; } && \
	{ test -e $$r || ../../$(BIN) analyze $$b --as-of $(AS_OF) --fail-on none -o json --out $$r; } && ls -l $$b $$r

# Pages generated from the code, and the output in the manual; CI fails when they are stale.
docs:
	COLDPLANE_DOCS=write $(GO) test -count=1 -run '^TestDocs(Output)?$$' ./cmd/coldplane

# The messages that have no Korean yet.
.PHONY: untranslated
untranslated:
	@$(GO) run ./internal/tools/untranslated

# Man pages, into dist/man, dated like the commit.
ARCHIVED = $(shell sed -n 's/^var stamp = "\([0-9a-f]*:[0-9]*\):.*/\1/p' cmd/coldplane/version.go)
man:
	@mkdir -p dist/man
	TZ=UTC SOURCE_DATE_EPOCH=$(word 2,$(subst :, ,$(or $(COMMIT),$(ARCHIVED)))) COLDPLANE_MAN=$(CURDIR)/dist/man \
	  $(GO) test -count=1 -run '^TestManPages$$' ./cmd/coldplane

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
release: build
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
.PHONY: test-install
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

clean:
	rm -rf bin demo dist

# The tables of what each release accepts, from the sources (needs a module proxy).
tables:
	$(GO) run ./internal/tools/tablegen -out analyze/releases/data

# The default values of flags, from programs built of the sources (needs a module
# proxy and several minutes per version).
DEFAULTS_VERSIONS ?= v1.28.15 v1.37.2
defaults:
	mkdir -p bin/oracle
	cd oracle && $(GO) run . -defaults ../analyze/releases/data/defaults.txt -work ../bin/oracle $(DEFAULTS_VERSIONS)

# What the real kubeadm writes, for the tests of its rendering (needs a module
# proxy, root and several minutes per version).
ORACLE_VERSIONS ?= v1.28.15 v1.31.14 v1.33.13 v1.34.4 v1.36.3 v1.37.2
ORACLE_STAGING ?= k8s.io/kube-proxy=v0.31.11
oracle:
	mkdir -p bin/oracle
	cd oracle && $(GO) run . -out ../analyze/kubeadm/render/testdata/oracle -work ../bin/oracle -staging $(ORACLE_STAGING) $(ORACLE_VERSIONS)
