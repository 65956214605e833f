# Every target makes what it needs first; nothing has to be installed by hand but Python 3.14 and make.
.DEFAULT_GOAL := help
SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DELETE_ON_ERROR:

NEEDED_PYTHON := $(shell cat .python-version)
# By its version, since python3 may be a newer one. A build without the GIL, such as 3.14t, lacks wheels.
PYTHON ?= $(if $(shell command -v python$(NEEDED_PYTHON)),python$(NEEDED_PYTHON),python3)
PYTHON_VERSION := $(shell $(PYTHON) -c 'import sys; print("%d.%d" % sys.version_info[:2] + "t" * ("t" in sys.abiflags))' 2>/dev/null)
WRONG_PYTHON = Bayplan needs Python $(NEEDED_PYTHON), but $(PYTHON) is $(or $(PYTHON_VERSION),no Python 3): \
	install it with your package manager or `uv python install $(NEEDED_PYTHON)`, \
	then run `make $(strip $(MAKECMDGOALS) PYTHON=python$(NEEDED_PYTHON))`
# For uv, which takes the word `python3` to mean any version, and would keep an environment of another one.
INTERPRETER = "$$($(PYTHON) -c 'import os, sys; print(os.path.realpath(sys.executable))')"
UV_VERSION := 0.14.0
UV := build/uv/bin/uv
HELM_VERSION := 4.2.0
HELM := build/helm/bin/helm
KUBEADM_VERSION := 1.34.3
KUBEADM := build/kubeadm/bin/kubeadm
ACTIONLINT_VERSION := 1.7.12
ACTIONLINT := build/actionlint/bin/actionlint
SYFT_VERSION := 1.44.0
GRYPE_VERSION := 0.110.0
SCANNERS := build/scanners/bin
PIP_AUDIT_VERSION := 2.10.1
TWINE_VERSION := 7.0.0
ZIZMOR_VERSION := 1.34.0
TOOL := $(UV) tool run --quiet --python $(INTERPRETER)
# Benchmarks run on a Python that was built with profile-guided optimisation (PGO), as the images' Python is.
BENCH_PYTHON ?= build/bench-python/bin/python3
BENCH := build/bench
HAS_PGO := -c 'import sys, sysconfig; sys.exit("--enable-optimizations" not in (sysconfig.get_config_var("CONFIG_ARGS") or ""))'
VENV := .venv
BIN := $(VENV)/bin
# Marks a complete environment. After a change of .python-version there is no mark, and uv replaces the environment.
MARK := .installed-$(NEEDED_PYTHON)
INSTALLED := $(VENV)/$(MARK)
DEMO := build/demo
PACKAGES := bayplan descheduler extender policies simulator sources webhook
CHECKED := $(PACKAGES) $(addprefix tools/,bench controlplane demo evaluation launching manual releasing make_targets.py)
PYTEST_UNIT = $(BIN)/pytest -n auto --dist worksteal $(addprefix --ignore=tests/,e2e evaluation kernels nodes)
# pytest, with one retry for tests in which only a wait timed out.
PYTEST_RETRYING = $(BIN)/python -m tests.retrying
# Debian packages of the tests and the demonstration: the program that shows that each is there, and its package.
DEBIAN := prometheus:prometheus promtool:prometheus prometheus-node-exporter:prometheus-node-exporter ip:iproute2 \
	/usr/sbin/iptables:iptables /usr/sbin/dnsmasq:dnsmasq-base

# Some environments forbid it. Without kept bytecode each start of a service compiles 800 modules: 4 s instead of 1.7.
unexport PYTHONDONTWRITEBYTECODE

TARGETS := $(PYTHON) tools/make_targets.py
TOOLS_PYTHON := PYTHONPATH=tools $(PYTHON)
# Runs the target that SUITE or STEP names, from the groups that have this command in their title.
run-named = target=$$($(TARGETS) $@ $(1)) && $(MAKE) --no-print-directory $$target

.PHONY: help
help:
	@$(TARGETS) help

# Every target that runs Python comes through one of these, so a wrong version fails before anything is downloaded.
help help-all test-long e2e measure release prepare scan $(UV): | supported-python

.PHONY: supported-python
supported-python:
	@$(if $(filter $(NEEDED_PYTHON),$(PYTHON_VERSION)),:,$(error $(WRONG_PYTHON)))

##@ Usage: make TARGET

.PHONY: demo
demo: $(DEMO)/$(MARK) ## run the demo on a simulated cluster (about a minute, no root)
	@mkdir -p build
	$(DEMO)/bin/bayplan demo --picture build/demo.svg --html build/demo.html

.PHONY: test
test: lint imports ## run lint, import and type checks, and the quick unit tests (no cluster, no root)
	@$(MAKE) --no-print-directory -j2 types unit

.PHONY: format
format: $(INSTALLED) ## format the code and apply ruff's automatic fixes
	$(BIN)/ruff check --fix
	$(BIN)/ruff format

.PHONY: docs
docs: $(INSTALLED) ## regenerate the reference pages and the copies in deploy/ (unit tests fail if they are stale)
	$(BIN)/python -m manual
	$(BIN)/python -m manual.crd_outlines
	$(BIN)/python -m manual.chart_schema
	$(BIN)/python -m releasing.pages

.PHONY: site
site: $(UV) ## build the manual's site into build/site; a broken link or an unlisted page fails
	UV_PYTHON_DOWNLOADS=never UV_PROJECT_ENVIRONMENT=build/sphinx $(UV) sync --quiet --frozen --only-group site --python $(INTERPRETER)
	rm -rf build/site
	build/sphinx/bin/sphinx-build --quiet --fail-on-warning --nitpicky --fresh-env --conf-dir docs --doctree-dir build/sphinx/doctrees . build/site
	build/sphinx/bin/python -m pagefind --silent --site build/site --exclude-selectors .headerlink
	@echo "The search needs a web server: python3 -m http.server --bind 127.0.0.1 --directory build/site"

.PHONY: test-long
test-long: ## SUITE=NAME: run a longer test that needs no cluster
	@+$(call run-named,$(SUITE))

.PHONY: e2e
e2e: ## run the end-to-end tests on a real control plane, or another SUITE=NAME (needs root)
ifneq ($(SUITE)$(STEP),)
	@+$(call run-named,$(SUITE))
else ifneq ($(ONLY),)
	@$(MAKE) --no-print-directory e2e-features
else
	@$(MAKE) --no-print-directory -j1 --keep-going e2e-features e2e-as-shipped
endif

.PHONY: measure
measure: ## SUITE=NAME: measure the manual's figures or take its pictures
	@+$(call run-named,$(SUITE))

.PHONY: push
push: ## build both images and push them to REGISTRY=HOST/PATH (PLATFORMS=linux/amd64,linux/arm64)
	deploy/images/push '$(REGISTRY)' $(ARGS)

.PHONY: release
release: ## STEP=NAME: build or check a part of a release
	@+$(call run-named,$(STEP))

.PHONY: clean
clean: ## remove the virtual environment and build output (keeps the cached control plane)
	rm -rf $(VENV) build .coverage .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache
	find . -name __pycache__ -type d -prune -exec rm -rf {} +

.PHONY: help-all
help-all: ## list every NAME for SUITE and STEP, and the other targets
	@$(TARGETS) help-all

##@ Parts of `make test`

.PHONY: lint
lint: $(INSTALLED) ## check style and formatting with ruff
	$(BIN)/ruff check
	$(BIN)/ruff format --check

.PHONY: imports
imports: $(INSTALLED) ## check the package layering with import-linter
	$(BIN)/lint-imports

.PHONY: types
types: $(INSTALLED) ## type-check the source with mypy (strict)
	$(BIN)/mypy $(CHECKED)

.PHONY: unit
unit: $(INSTALLED) ## run the quick unit tests
	$(PYTEST_UNIT) -m 'not slow and not promtool' --durations=5 $(ARGS)

##@ make test-long SUITE=NAME

.PHONY: test-slow
test-slow: $(INSTALLED) ## run the other unit tests: long simulated runs, and those that need promtool
	@$(MAKE) --no-print-directory debian-packages DEBIAN=promtool:prometheus
	$(PYTEST_UNIT) -m 'slow or promtool' --timeout=600 --durations=20 $(ARGS)

.PHONY: test-deep
test-deep: $(INSTALLED) ## run the property tests with many more examples and fresh seeds (1 hour)
	$(BIN)/pytest -n auto --dist worksteal -m hypothesis --hypothesis-profile=deep --timeout=3600

.PHONY: test-crashes
test-crashes: $(INSTALLED) ## 2,000 simulated runs that kill the services during surges and drains (20 processor minutes; ARGS=--help)
	$(BIN)/python -m evaluation.crashes $(ARGS)

.PHONY: test-gains
test-gains: $(INSTALLED) ## the gain that Bayplan claims, against simulated runs without it (ARGS=--help)
	$(BIN)/python -m evaluation.gains $(ARGS)

.PHONY: test-differential
test-differential: $(INSTALLED) ## 500 simulated drains and other evictions, each without and with Bayplan (11 processor minutes; ARGS=--help)
	$(BIN)/python -m evaluation.differential $(ARGS)

.PHONY: test-spread
test-spread: $(INSTALLED) ## 35 simulated clusters with rollouts, each placed without and with Bayplan (9 processor minutes; ARGS=--help)
	$(BIN)/python -m evaluation.spread $(ARGS)

.PHONY: test-troubles
test-troubles: $(INSTALLED) ## 30 simulated clusters whose usage misleads, each without and with Bayplan (2 processor minutes; ARGS=--help)
	$(BIN)/python -m evaluation.troubles $(ARGS)

.PHONY: test-evidence
test-evidence: $(INSTALLED) ## a simulated day of noisy latencies in a real Prometheus, in which hardly a pod may move (7 processor minutes)
	@$(MAKE) --no-print-directory debian-packages DEBIAN=promtool:prometheus
	$(BIN)/pytest tests/evaluation/test_day_of_noise.py $(ARGS)

.PHONY: test-soak
test-soak: $(INSTALLED) ## 20 audited runs of three simulated hours with every feature on (about a processor hour; ARGS=--help)
	$(BIN)/python -m evaluation.soak $(ARGS)

.PHONY: test-mutants
test-mutants: $(INSTALLED) ## mutate the code that permits evictions and holds; 95% of a sample must die (ARGS="--seed 2", RESUME=1)
	$(UV) pip install --quiet --python $(BIN)/python --reinstall --target build/mutmut --no-deps mutmut==3.10.0 libcst==1.10.0
	$(if $(RESUME),,rm -rf build/mutants && mkdir build/mutants && cp -a $(PACKAGES) tools deploy docs pyproject.toml build/mutants)
	cp -a tests build/mutants
	cd build/mutants && PYTHONPATH=../mutmut ../../$(BIN)/python -m pytest -p tests.mutants.plugin -q --tb=no --timeout=0 \
		-m 'not hypothesis' $(ARGS)

.PHONY: record-behaviour
record-behaviour: $(INSTALLED) ## record what the services do in 260 simulated runs, for `diff -r` (TO=FOLDER; ARGS=--help)
	$(BIN)/python -m evaluation.behaviour $(or $(TO),build/behaviour) $(ARGS)

.PHONY: test-versions
test-versions: build/oldest build/newest ## run the unit tests with the oldest and the newest of every dependency (10 minutes)
	for each in $^; do $$each/bin/pytest -n auto --dist worksteal -W ignore::DeprecationWarning $(ARGS); done

.PHONY: build/oldest build/newest
build/oldest: $(UV)
	$(UV) venv --quiet --clear --python $(INTERPRETER) $@
	$(UV) pip install --quiet --python $@ --group dev
	$(UV) pip install --quiet --python $@ --upgrade --resolution lowest-direct --all-extras -r pyproject.toml -e .

build/newest: $(UV)
	$(UV) venv --quiet --clear --python $(INTERPRETER) $@
	$(UV) pip install --quiet --python $@ --all-extras -r pyproject.toml -e . --group dev

.PHONY: fuzz
fuzz: $(INSTALLED) ## fuzz each of Bayplan's own parsers for ten minutes (SECONDS_EACH=600)
	$(UV) pip install --quiet --python $(BIN)/python --reinstall --target build/atheris atheris
	for target in names quantities durations recordings; do \
		PYTHONPATH=build/atheris $(BIN)/python -m tests.fuzz $$target -max_total_time=$(or $(SECONDS_EACH),600); done

.PHONY: coverage
coverage: $(INSTALLED) ## run the unit tests and enforce the branch coverage thresholds
	$(BIN)/pytest -n auto --dist worksteal --cov --cov-report=
	$(BIN)/coverage json -q -o build/coverage.json
	$(BIN)/python -m tests.coverage_floors build/coverage.json

##@ make e2e SUITE=NAME, on a real control plane (KUBERNETES=1.32 to 1.37)

AS_SHIPPED := $(addprefix tests/e2e/test_,as_shipped.py assess_commands.py rollback.py)
# Fewer garbage collections in the control plane and Prometheus, for twice their memory.
e2e-features e2e-as-shipped e2e-installations: export GOGC = 300

.PHONY: e2e-features
e2e-features: $(INSTALLED) $(HELM) debian-packages chromium build-control-plane ## run the tests of each feature, three at a time (WORKERS=3, ONLY=WORD)
	@# Several at a time, except those marked `alone` (tests/e2e/schedule.py).
	$(PYTEST_RETRYING) -m e2e -n $(or $(WORKERS),3) --dist loadgroup --no-loadscope-reorder --durations=30 \
		-k '$(ONLY)' $(ARGS) $(AS_SHIPPED:%=--ignore=%) tests/e2e

.PHONY: e2e-as-shipped
e2e-as-shipped: $(INSTALLED) $(HELM) debian-packages build-control-plane ## install with the chart's defaults and as the README says, and upgrade from 0.3.0
	$(PYTEST_RETRYING) -m e2e $(AS_SHIPPED)

INSTALLATIONS := $(addprefix tests/e2e/test_,versions.py deploy.py as_shipped.py assess_commands.py drains_as_shipped.py removal.py webhook_layout_changes.py rollback.py readme_walk.py)
VERSIONS ?= $(shell $(BIN)/python -c 'from controlplane.versions import VERSIONS; print(*VERSIONS)')

.PHONY: e2e-installations
e2e-installations: $(INSTALLED) $(HELM) debian-packages build-control-plane ## run every installation on one version (KUBERNETES=1.32, IP_FAMILY=IPv6, ONLY=WORD)
	$(PYTEST_RETRYING) -m 'e2e or long_installation' -k '$(ONLY)' $(INSTALLATIONS)

WALKS := $(addprefix tests/e2e/test_,jobs.py from_overlays.py chart_notes.py chart_removed.py)

.PHONY: e2e-jobs
e2e-jobs: $(INSTALLED) $(HELM) debian-packages build-control-plane ## follow the pages of docs/tasks, the upgrades from 0.3.0 and Helm's notes; filter with ONLY=WORD
	$(PYTEST_RETRYING) -m 'e2e or long_installation' -k '$(ONLY)' $(WALKS)

.PHONY: e2e-oldest
e2e-oldest: ## install as the README says on Kubernetes 1.32: the layout webhook, on IPv6 only
	@$(MAKE) --no-print-directory e2e-installations KUBERNETES=1.32 IP_FAMILY=IPv6 \
		INSTALLATIONS='tests/e2e/test_versions.py "tests/e2e/test_as_shipped.py::test_works_as_shipped[QuickStart]"'

.PHONY: e2e-versions
e2e-versions: $(INSTALLED) ## run every installation on all six versions (VERSIONS='1.32 1.35', ONLY=WORD)
	@failed=""; for version in $(VERSIONS); do echo "=== Kubernetes $$version"; \
		$(MAKE) --no-print-directory e2e-installations KUBERNETES=$$version || failed="$$failed $$version"; done; \
	if [ -n "$$failed" ]; then echo "failed on Kubernetes$$failed" >&2; exit 1; fi

.PHONY: e2e-surge
e2e-surge: $(INSTALLED) debian-packages build-control-plane ## the end-to-end tests of surges, with a kill after every write
	E2E_EVERY_WRITE=1 $(BIN)/pytest -m e2e tests/e2e/test_surge.py

.PHONY: e2e-drain-faults
e2e-drain-faults: $(INSTALLED) debian-packages build-control-plane ## drain with every fault of the webhook, and a kill after every write (15 min)
	E2E_EVERY_WRITE=1 $(BIN)/pytest -m e2e tests/e2e/test_drain_faults.py

# These tests mostly wait, each on a control plane of its own, and print their figures.
PYTEST_SIDE_BY_SIDE = $(BIN)/pytest -n 4 -rfEP

.PHONY: e2e-autoscaler
e2e-autoscaler: $(INSTALLED) debian-packages build-control-plane ## run the tests with Cluster Autoscaler (35 min, and 4 to build it)
	$(BIN)/python -m controlplane.autoscaler
	$(BIN)/pytest -m 'e2e and autoscaler' tests/e2e/test_autoscaler.py
	$(PYTEST_SIDE_BY_SIDE) -m 'e2e and autoscaler' tests/e2e/test_drains_autoscaler.py

.PHONY: e2e-karpenter
e2e-karpenter: $(INSTALLED) debian-packages build-control-plane ## run the drains of two Karpenter releases (40 min, and 8 to build them)
	$(BIN)/python -m controlplane.karpenter
	$(PYTEST_SIDE_BY_SIDE) -m 'e2e and karpenter' tests/e2e

.PHONY: e2e-evictors
e2e-evictors: $(INSTALLED) debian-packages build-control-plane ## run VPA, kubernetes-sigs/descheduler and Ansible with and without Bayplan (15 min, and 3 to build them)
	$(BIN)/python -m controlplane.evictors
	$(PYTEST_SIDE_BY_SIDE) -m 'e2e and evictors' tests/e2e/test_drains_evictors.py tests/e2e/test_simulated_peer.py

.PHONY: e2e-rollouts
e2e-rollouts: $(INSTALLED) debian-packages build-control-plane ## run the tests with Argo Rollouts (2 min, and 5 to build it)
	$(BIN)/python -m controlplane.rollouts
	$(BIN)/pytest -m 'e2e and rollouts' tests/e2e

##@ make e2e SUITE=NAME, to measure on a real control plane

.PHONY: e2e-savings
e2e-savings: $(INSTALLED) debian-packages build-control-plane ## measure how Karpenter consolidates 50 nodes, alone and with Bayplan (about an hour); filter with ONLY=WORD
	$(BIN)/python -m controlplane.karpenter v1.15.2
	$(BIN)/pytest -n 2 -rfEP -m 'e2e and savings' -k '$(ONLY)' tests/e2e/test_savings.py

.PHONY: e2e-node-upgrade
e2e-node-upgrade: $(INSTALLED) debian-packages build-control-plane ## drain 20 nodes in turn, with and without Bayplan (25 min)
	$(BIN)/pytest -rfEP -m 'e2e and node_upgrade' tests/e2e

.PHONY: e2e-churn
e2e-churn: $(INSTALLED) debian-packages build-control-plane ## measure how many Pending pods get room without the extender (15 min; ONLY=plain or keeper, SEED=0)
	$(BIN)/pytest -rfEP -m 'e2e and landings' -k '$(ONLY)' tests/e2e/test_churn.py

.PHONY: e2e-landings
e2e-landings: $(INSTALLED) debian-packages build-control-plane ## measure where steered replacements land among 50 and 500 nodes; filter with ONLY=WORD
	$(BIN)/pytest -rfEP -m 'e2e and landings' -k '$(ONLY)' tests/e2e/test_landings.py

##@ make e2e SUITE=NAME, on real nodes

.PHONY: e2e-nodes-short
e2e-nodes-short: $(HELM) build-nodes ## run CI's tests on real nodes: moves relieve CPU contention, let a pod grow, and cure a slow service (11 min)
	$(PYTEST_RETRYING) -m nodes tests/nodes/test_contention.py::test_cpu_contention_is_relieved_by_one_move tests/nodes/test_resize.py \
		tests/nodes/latency/test_cures.py::test_a_single_replica_that_is_slow_from_its_start_tries_a_quiet_node

.PHONY: e2e-latency
e2e-latency: $(HELM) build-nodes ## slow down services on real nodes, and print their latency before and after each cure (30 min)
	$(BIN)/pytest -m nodes -k '$(ONLY)' tests/nodes/latency

.PHONY: e2e-nodes
e2e-nodes: $(HELM) build-nodes ## run the tests on real kubelets and containers (needs root); filter with ONLY=WORD
	$(BIN)/pytest -m nodes -k '$(ONLY)' tests/nodes

.PHONY: e2e-kernels
e2e-kernels: build-virtual-nodes ## run the tests on nodes with their own kernel, on an idle machine (hours); filter with ONLY=WORD
	$(BIN)/pytest -rfEP -m kernels -k '$(ONLY)' tests/kernels

##@ make measure SUITE=NAME

.PHONY: bench
bench: $(BENCH)/.installed chromium build-control-plane ## measure the outdated rows of docs/measurements/benchmarks.json; print all with ROW=--page; select with ROW=filter, ROW=placements (solver), ROW=simulated or ROW=repair; compare a row with BESIDE=COMMIT
	$(BENCH)/bin/python -m bench $(ROW) $(if $(BESIDE),--beside='$(BESIDE)') $(if $(NODES),--nodes='$(NODES)')

.PHONY: evaluate
evaluate: $(INSTALLED) ## run the unfinished experiments of docs/measurements/, 30 minutes at a time, then their tests (ARGS=--help)
	$(BIN)/python -m evaluation $(ARGS)
	$(if $(ARGS),,$(BIN)/pytest -n auto --dist worksteal tests/evaluation)

.PHONY: screenshots
screenshots: $(INSTALLED) chromium demo ## regenerate the pictures in docs/; ONLY=demo for the demo's
	$(BIN)/python -m demo.screenshots $(ONLY)

##@ make release STEP=NAME

.PHONY: prepare
prepare: ## make the pages and the command name this version in REGISTRY=ghcr.io/OWNER; commit that before the tag
	$(TOOLS_PYTHON) -m releasing.tag prepare '$(REGISTRY)'

.PHONY: images
images: ## build both images into build/images, without a container engine or registry (needs root and micromamba)
	@$(MAKE) --no-print-directory debian-packages DEBIAN="buildah:buildah mmdebstrap:mmdebstrap"
	deploy/images/build

.PHONY: rehearse
rehearse: $(SCANNERS)/syft ## build a release's images, SBOMs and chart for REGISTRY=HOST/PATH into build/release; publishes nothing
	@$(MAKE) --no-print-directory debian-packages DEBIAN="buildah:buildah skopeo:skopeo jq:jq"
	PATH="$(CURDIR)/$(SCANNERS):$$PATH" deploy/images/assemble '$(REGISTRY)' $(ARGS)

.PHONY: scan
scan: $(SCANNERS)/syft ## look up the known vulnerabilities of the images that `make rehearse` built
	@sboms=$$(compgen -G 'build/release/sbom/*.syft.json') || { echo "expected SBOMs in build/release: run make rehearse" >&2; exit 1; }; \
	rm -rf build/release/scan; mkdir build/release/scan; \
	for sbom in $$sboms; do \
		$(SCANNERS)/grype --config deploy/images/grype.yaml --output json "sbom:$$sbom" >"build/release/scan/$$(basename "$$sbom" .syft.json).json"; done
	$(TOOLS_PYTHON) -m releasing.scan build/release/scan/*.json

.PHONY: chart
chart: $(HELM) ## check the Helm chart and package it into build/, with REGISTRY as its images' default
	rm -rf build/chart && cp -r deploy/chart build/chart
	sed 's|^  registry: ""|  registry: "$(REGISTRY)"|' deploy/chart/values.yaml >build/chart/values.yaml
	grep -qF 'registry: "$(REGISTRY)"' build/chart/values.yaml
	$(if $(DIGESTS),cp $(DIGESTS) build/chart/files/digests.yaml)
	$(HELM) lint --strict build/chart
	$(HELM) package --destination build build/chart

.PHONY: dist
dist: $(UV) ## build sdist and wheel into build/dist, then install and run each, and the last commit by its git URL
	$(UV) build --quiet --clear --no-create-gitignore --python $(INTERPRETER) --out-dir build/dist
	$(TOOL) twine@$(TWINE_VERSION) check --strict build/dist/*
	.ci/check-dist $(UV) $(INTERPRETER) build/dist/*.tar.gz build/dist/*.whl

.PHONY: audit
audit: $(UV) ## look up the locked dependencies' known vulnerabilities (ARGS are pip-audit's)
	$(UV) export --quiet --frozen --no-dev --all-extras --no-emit-project --output-file build/requirements.txt
	rm -f build/audit.json
	@# pip-audit exits with 1 for any finding. If it breaks, it leaves no report, which fails the next step.
	$(TOOL) pip-audit@$(PIP_AUDIT_VERSION) --strict --disable-pip --requirement build/requirements.txt \
		--format json --output build/audit.json $(ARGS) || [ $$? = 1 ]
	$(TOOLS_PYTHON) -m releasing.scan build/audit.json

.PHONY: lint-workflows
lint-workflows: $(UV) $(ACTIONLINT) ## check the GitHub workflows and the release's scripts (needs micromamba)
	$(ACTIONLINT) -shellcheck $(dir $(ACTIONLINT))shellcheck
	$(dir $(ACTIONLINT))shellcheck .ci/check-dist deploy/images/{assemble,install,prune,push}
	$(TOOL) zizmor@$(ZIZMOR_VERSION) --offline --quiet --strict-collection .github

##@ Another demo

.PHONY: demo-cluster
demo-cluster: $(INSTALLED) debian-packages build-control-plane ## run the demo on a real control plane (2 min once built)
	$(BIN)/python -m demo

##@ Setting up (the other targets do it for you)

.PHONY: venv
venv: $(INSTALLED) ## install the locked packages into .venv (PYTHON=PROGRAM, VENV=FOLDER)

.PHONY: build-control-plane
build-control-plane: $(INSTALLED) ## build and cache etcd, Kubernetes and KWOK (about 10 minutes)
	$(BIN)/python -m controlplane

.PHONY: build-nodes
build-nodes: debian-packages build-control-plane ## build and cache kubelet and kube-proxy, and fetch containerd (3 more minutes)
	$(BIN)/python -m controlplane.nodes

.PHONY: build-virtual-nodes
build-virtual-nodes: build-nodes ## install QEMU, and fetch Debian's kernel for nodes that have their own
	@$(MAKE) --no-print-directory debian-packages DEBIAN="qemu-system-x86_64:qemu-system-x86 openssl:openssl /sbin/mke2fs:e2fsprogs"
	$(BIN)/python -m controlplane.nodes virtual

.PHONY: install-prerequisites
install-prerequisites: images $(HELM) $(KUBEADM)
	@$(MAKE) --no-print-directory debian-packages DEBIAN=openssl:openssl

.PHONY: debian-packages
debian-packages: ## install the Debian packages that the demo and the tests need
	@missing=""; \
	for pair in $(DEBIAN); do command -v "$${pair%%:*}" >/dev/null || missing="$$missing $${pair#*:}"; done; \
	if [ -z "$$missing" ]; then exit 0; fi; \
	if [ "$$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then \
		echo "not installed:$$missing. Install with: sudo apt-get install$$missing" >&2; exit 1; fi; \
	echo "installing$$missing with apt-get"; \
	apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends $$missing

.PHONY: chromium
chromium: ## install Debian's Chromium, to test and benchmark the page
	@$(MAKE) --no-print-directory debian-packages DEBIAN=chromium:chromium

# From conda-forge; without micromamba built from source, which needs Go.
$(HELM):
	if command -v micromamba >/dev/null; then \
		micromamba create -q -y -p $(CURDIR)/build/helm --override-channels -c conda-forge kubernetes-helm=$(HELM_VERSION); \
	else GOBIN=$(CURDIR)/$(@D) go install helm.sh/helm/v4/cmd/helm@v$(HELM_VERSION); fi

# From conda-forge; without micromamba the machine's own.
$(KUBEADM):
	if command -v micromamba >/dev/null; then \
		micromamba create -q -y -p $(CURDIR)/build/kubeadm --override-channels -c conda-forge kubernetes-node=$(KUBEADM_VERSION); \
	elif command -v kubeadm >/dev/null; then install -D "$$(command -v kubeadm)" $@; \
	else echo "the tests of the installation need micromamba or kubeadm on PATH" >&2; exit 1; fi

# The machine's own if it has PGO, otherwise conda-forge's.
build/bench-python/bin/python3:
	@if $(PYTHON) $(HAS_PGO); then \
		mkdir -p $(@D) && ln -sf "$$($(PYTHON) -c 'import sys; print(sys.executable)')" $@; \
	elif command -v micromamba >/dev/null; then \
		echo "installing a Python with PGO from conda-forge into build/bench-python"; \
		micromamba create -q -y -p $(CURDIR)/build/bench-python --override-channels -c conda-forge python=$(NEEDED_PYTHON); \
	else \
		echo "Benchmarks need a Python built with PGO (--enable-optimizations), and $(PYTHON) does not report that." >&2; \
		echo "Install micromamba, and make will fetch one. Or name one, such as that of 'uv python install $(NEEDED_PYTHON)':" >&2; \
		echo "    make bench BENCH_PYTHON=/path/to/python3" >&2; exit 1; fi

$(ACTIONLINT):
	micromamba create -q -y -p $(CURDIR)/build/actionlint --override-channels -c conda-forge actionlint=$(ACTIONLINT_VERSION) shellcheck

$(SCANNERS)/syft:
	micromamba create -q -y -p $(CURDIR)/build/scanners --override-channels -c conda-forge syft=$(SYFT_VERSION) grype=$(GRYPE_VERSION)

$(UV):
	@echo "fetching uv $(UV_VERSION) from PyPI (25 MB)"
	$(PYTHON) -m venv --clear build/uv || { echo "Python's module venv is missing: apt-get install python$(PYTHON_VERSION)-venv" >&2; exit 1; }
	build/uv/bin/python -m pip install --quiet --disable-pip-version-check uv==$(UV_VERSION)

# Of its own, as it holds a sixth of what .venv does; the checkout is in it as it stands. No pod of the demo uses DRA.
$(DEMO)/$(MARK): pyproject.toml uv.lock $(UV)
	@echo "installing what the demonstration needs into $(DEMO)"
	UV_PYTHON_DOWNLOADS=never UV_PROJECT_ENVIRONMENT=$(DEMO) \
		$(UV) sync --quiet --frozen --no-dev --extra optimiser --no-install-package cel-expr-python --python $(INTERPRETER)
	rm -f $(@D)/.installed* && touch $@

# With bytecode, so that no measured start has to compile its imports.
$(BENCH)/.installed: pyproject.toml uv.lock $(UV) $(filter build/%,$(BENCH_PYTHON))
	@$(BENCH_PYTHON) $(HAS_PGO) || { echo "BENCH_PYTHON: expected a Python built with PGO (--enable-optimizations), got $(BENCH_PYTHON)" >&2; exit 1; }
	@echo "installing the locked packages into $(BENCH)"
	UV_PYTHON_DOWNLOADS=never UV_PROJECT_ENVIRONMENT=$(BENCH) \
		$(UV) sync --quiet --frozen --all-extras --compile-bytecode --python $(BENCH_PYTHON)
	touch $@

# No --python-downloads: the interpreter is the machine's own.
$(INSTALLED): pyproject.toml uv.lock $(UV)
	@echo "installing the locked packages into $(VENV) (about 700 MB)"
	UV_PYTHON_DOWNLOADS=never UV_PROJECT_ENVIRONMENT=$(VENV) $(UV) sync --frozen --all-extras --python $(INTERPRETER)
	rm -f $(@D)/.installed* && touch $@
