# "make help" lists the targets. Each runs a plain command that you can also run yourself.
.DEFAULT_GOAL := help
SHELL := /bin/bash
PYTHON_VERSION := $(shell cat .python-version)
PYTHON ?= $(shell command -v python$(PYTHON_VERSION) || echo python3)
INVENTORY ?= inventories/lab
# auto (download, or build with Go if upstream does not answer), go, download, or the URL or folder of a mirror
ARTIFACTS ?= auto
SCENARIO ?=
TIMES ?= 1
TESTS ?= tests/unit
VENV := .venv/bin
# Many container images set this, and then Python compiles Ansible again for each of its thousand processes.
export PYTHONDONTWRITEBYTECODE :=

.PHONY: help
help: ## List the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /  make \1\t/' | expand -t 30

# An older Python cannot even parse the tools.
.PHONY: python
python:
	@$(PYTHON) -c 'import sys; sys.exit(sys.version_info < tuple(map(int, "$(PYTHON_VERSION)".split("."))))' 2>/dev/null || { \
	echo "Install Python $(PYTHON_VERSION) or newer, and put it on PATH or name it with PYTHON=<path>: see docs/requirements.md." >&2; exit 1; }

.PHONY: cluster
cluster: python ## Create a cluster: environment, artifacts, a lab of three hosts, and the cluster. INVENTORY=... for your own hosts
	@$(PYTHON) tools/cluster up --inventory $(INVENTORY) --artifacts $(ARTIFACTS)

.PHONY: inventory
inventory: python ## Write a small inventory for your own hosts: HOSTS="a b c". NAME=... for a name other than mine, ADDRESSES="..." for shared addresses
	@$(PYTHON) tools/inventory --name $(or $(NAME),mine) --addresses "$(ADDRESSES)" $(HOSTS)

.PHONY: destroy
destroy: python ## Remove the lab of make cluster, and nothing else
	@$(PYTHON) tools/cluster destroy --inventory $(INVENTORY)

.PHONY: kubeconfig
kubeconfig: python ## Print the path of the admin kubeconfig, after selecting an API server that answers
	@$(PYTHON) tools/cluster kubeconfig --inventory $(INVENTORY)

.PHONY: execution-environment
execution-environment: python ## Build the image in which AWX runs playbooks, on Debian instead of an image from a registry
	@$(PYTHON) tools/cluster execution-environment

.venv/requirements-dev.txt: requirements.txt requirements-dev.txt constraints.txt $(wildcard tools/startup/plainkube_*) | python
	@$(PYTHON) tools/cluster environment
	@$(VENV)/pip install --quiet --no-compile --disable-pip-version-check -r requirements-dev.txt -c constraints.txt
	@$(VENV)/python tools/other_collections.py awx.awx
	@cp requirements-dev.txt $@

.PHONY: dev
dev: .venv/requirements-dev.txt ## Create the virtual environment for tests and linters

.PHONY: pins
pins: dev ## Renew the pins of all Python packages to their latest releases
	@$(VENV)/python tools/pins

.PHONY: check
check: dev ## Run the quick tests, without root or Go: ruff, mypy, checks of the tree, unit tests and simulations
	@$(VENV)/python tests/run.py --only quick --only unit

.PHONY: test
test: dev ## Run everything that CI runs, beginning with make check. Needs root, and installs packages on this machine
	@$(VENV)/python tests/run.py

.PHONY: unit
unit: dev ## Run the unit tests
	@$(VENV)/python tests/run.py --only unit

.PHONY: fuzz
fuzz: dev ## Try new generated cases in the unit tests. SEED=... repeats a run, TIMES=10 tries ten times as many, TESTS=... selects others
	@seed=$(or $(SEED),$$RANDOM$$RANDOM); echo "Seed $$seed. To repeat: make fuzz SEED=$$seed TIMES=$(TIMES) TESTS='$(TESTS)'"; \
	PLAINKUBE_TIMES=$(TIMES) $(VENV)/pytest -m hypothesis --hypothesis-seed=$$seed $(TESTS)

.PHONY: lint
lint: dev ## Run ansible-lint, yamllint, ruff and mypy
	@$(VENV)/ruff check . && $(VENV)/ruff format --check .
	@$(VENV)/mypy
	@$(VENV)/yamllint --strict .
	@$(VENV)/ansible-lint --offline

.PHONY: repo
repo: dev ## Check the consistency of the repository, and run the linters
	@$(VENV)/pytest tests/repo

.PHONY: sanity
sanity: dev ## Run the checks of the Ansible ecosystem: ansible-test sanity, antsibull-docs and galaxy-importer. TEST=pylint for one test
	@$(VENV)/python tests/sanity/run.py $(addprefix --test ,$(TEST))

.PHONY: integration
integration: dev ## Run the integration tests: plugins and playbooks on this machine, with real etcd and API server processes
	@$(VENV)/python tests/run.py --only integration

.PHONY: molecule
molecule: dev ## Run a molecule scenario on its own hosts: SCENARIO=default, ha, external-etcd, debian13 or vm
	@$(VENV)/python tests/run.py --only molecule:$(or $(SCENARIO),default)

.PHONY: proof
proof: dev ## Prove the code for a release: the manual with the defaults, the life of one cluster, and the update. It goes on where it stopped
	@$(VENV)/python tests/run.py --only proof

.PHONY: faults
faults: dev ## Run the fault tests file by file, going on where the last run stopped. FILE=test_update.py for one file
	@$(VENV)/python tests/run.py --only faults $(addprefix --file ,$(notdir $(FILE)))

.PHONY: mutants
mutants: dev ## Run mutation tests on the code that protects quorum, data and keys. FILE=units.py for one file
	@$(VENV)/pip install --quiet --disable-pip-version-check -r tests/mutants/requirements.txt -c constraints.txt
	@$(VENV)/python tests/mutants/run.py $(FILE)

.PHONY: bench
bench: dev ## Measure each job, labs of 1, 3 and 6 hosts, and 83 replayed ones, beside kubeadm and the latest release or COMPARE=<commit>
	@$(VENV)/python tests/bench/bench_jobs.py
	@$(VENV)/python tests/bench/bench.py
	@$(VENV)/python tests/bench/bench_replay.py

.PHONY: reference
reference: dev ## Show which rendered files and objects differ from those of the latest release or COMPARE=<commit>
	@$(VENV)/python tests/bench/reference.py

.PHONY: bench-etcd
bench-etcd: dev ## Compare etcd snapshots and v2 migrations with etcdctl: time and memory, as lines of JSON
	@$(VENV)/python tests/bench/bench_etcd.py
	@$(VENV)/python tests/bench/bench_etcd_migration.py

.PHONY: bench-tenancy
bench-tenancy: dev ## Measure quotas for 1,000 namespaces, compared with kubernetes.core, and an audit of 5,000 pods: time, requests, memory
	@$(VENV)/python tools/other_collections.py kubernetes.core
	@$(VENV)/python tests/bench/bench_tenancy.py
	@$(VENV)/python tests/bench/compare.py bench_audit.py

.PHONY: bench-volumes
bench-volumes: dev ## Compare backups and restores of local volumes with plain restic, and measure moves and many claims
	@$(VENV)/python tests/bench/bench_volumes.py

.PHONY: bench-growth
bench-growth: dev ## Measure how drains, plans and the dealing of addresses grow at ten times the size
	@$(VENV)/python tests/bench/bench_growth.py

.PHONY: bench-services
bench-services: dev ## Measure kube-proxy with 10 and 1,000 Services: number of rules, and the time until a new Service answers on each host
	@$(VENV)/python tests/bench/compare.py bench_services.py

.PHONY: bench-dns
bench-dns: dev ## Measure cluster DNS with and without the node-local cache: queries, and failed lookups during restarts and outages
	@$(VENV)/python tests/bench/compare.py bench_dns.py

.PHONY: bench-ingress
bench-ingress: dev ## Measure requests that are lost when an ingress changes: Traefik and F5's NGINX, compared with plain nginx and haproxy
	@$(VENV)/python tests/bench/bench_ingress.py

.PHONY: bench-ingress-audit
bench-ingress-audit: dev ## Measure the audit of 5,000 Ingresses: who answers which request with ingress-nginx, and who with Traefik
	@$(VENV)/python tests/bench/compare.py bench_ingress_audit.py

.PHONY: scale
scale: dev ## Test a large cluster: 80 hollow nodes and 4,000 pods on the control plane of a lab. NODES=20 PODS=1000 for fewer
	@NODES=$(NODES) PODS=$(PODS) $(VENV)/python tests/bench/compare.py bench_scale.py

.PHONY: collection
collection: dev ## Build the tarball of the collection from the last commit
	@$(VENV)/python tools/collection build

.PHONY: changelog
changelog: dev ## Print what the next release changes, from the last commit
	@$(VENV)/python tools/collection changelog

.PHONY: release
release: dev ## Prepare a release: changelog, tarball, commit and tag. VERSION=1.2.3. Publishes nothing
	@$(VENV)/python tools/collection release "$(VERSION)"

.PHONY: docs
docs: dev ## Regenerate the reference documentation
	@$(VENV)/python tools/generate-docs

.cache/site/requirements.txt: tools/website/requirements.txt constraints.txt | python
	@$(PYTHON) -m venv --clear .cache/site/venv
	@.cache/site/venv/bin/pip install --quiet --no-compile --disable-pip-version-check -r $< -c constraints.txt
	@cp $< $@

.PHONY: site
site: .cache/site/requirements.txt ## Build the documentation as a website with search
	@.cache/site/venv/bin/python tools/website/build.py
