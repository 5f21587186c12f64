# pyplay: `make demo` shows it at work, `make test` runs the short tests. Both need Python 3.15 or newer and nothing else.
PYTHON ?= python3
VENV ?= .venv
BIN = $(VENV)/bin
INSTALL = $(BIN)/python -m pip install --quiet --disable-pip-version-check -c constraints.txt
PYTEST = $(BIN)/python -m pytest
# what ansible-core 2.16 runs on, in the parity tests: Python 3.10 to 3.12
OLD_ORACLE_PYTHON ?= python3.12
ORACLE = .venvs/oracle
ORACLE_BIN = $(or $(PYPLAY_ORACLE),$(CURDIR)/$(ORACLE)/bin)
OLD_ORACLE = .venvs/old-oracle
OLD_ORACLE_BIN = $(or $(PYPLAY_OLD_ORACLE),$(CURDIR)/$(OLD_ORACLE)/bin)
LAB_DIR ?= /var/tmp/lab
# Which cases the targets that run pytest take: SUITE=gate, full, both, or any, which includes the sweeps.
SUITE = gate
SUITE_gate = not (full or heavy or sweep)
SUITE_full = (full or heavy) and not sweep
SUITE_both = not sweep
SUITE_any = (sweep or not sweep)
IN_SUITE = $(or $(SUITE_$(SUITE)),$(error SUITE must be gate, full, both or any))
HERE = not lab and not tools and not selinux and $(IN_SUITE)
# One worker more than cores, since many long tests wait.
WORKERS = $(shell expr $$(getconf _NPROCESSORS_ONLN) + 1)
PARALLEL = -n $(WORKERS) --dist worksteal
# Container images often set this. Tests start pyplay thousands of times, and each start would compile it anew.
unexport PYTHONDONTWRITEBYTECODE

.PHONY: demo demo-cluster setup lint test test-long test-parity test-hosts test-modules module-reach inventory-reach
.PHONY: test-release test-collections test-full search mutants agreed constraints coverage docs picture wheel clean
.PHONY: bench bench-scaling bench-heavy bench-full bench-roles

demo: $(VENV)/.installed
	$(BIN)/python examples/demo.py --dir .demo

# The same on a throw-away cluster. It needs redis-server.
demo-cluster: $(VENV)/.installed-cluster
	$(BIN)/python examples/demo.py --dir .demo --cluster

setup: $(VENV)/.installed-dev

lint: $(VENV)/.installed-dev
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/pyright --pythonpath $(BIN)/python
	$(BIN)/python .ci/pyright-hosts

# For this and the other targets that run pytest, TESTS names some files or directories.
test: WORKERS = auto
test: $(VENV)/.installed-dev
	@$(PYTEST) -q -m '$(HERE) and not parity and not long' $(PARALLEL) $(TESTS)

# The tests that need one machine and no ansible-core.
test-long: $(VENV)/.installed-dev
	$(PYTEST) -q -m '$(HERE) and not parity' $(PARALLEL) $(TESTS)

# Those, and the comparisons with ansible-core.
test-parity: $(VENV)/.installed-dev $(if $(PYPLAY_ORACLE),,$(ORACLE)/.installed) $(if $(PYPLAY_OLD_ORACLE),,$(OLD_ORACLE)/.installed)
	PYPLAY_ORACLE="$(ORACLE_BIN)" PYPLAY_OLD_ORACLE="$(OLD_ORACLE_BIN)" $(PYTEST) -q -m '$(HERE)' $(PARALLEL) $(TESTS)

# Generated cases of modules, beside ansible-core: CASES for each module, starting at the seed FIRST.
# EDGES=1 adds null and empty options, delegation and drawn surroundings. WHERE=local or WHERE=lab leaves out the other cases.
# module-reach gives the share of ansible-core's statements that they reach. CACHE keeps ansible-core's records.
test-modules: MODULE_FLAGS = $(if $(EDGES),--edges --surroundings) $(if $(WHERE),--where $(WHERE))
module-reach: MODULE_FLAGS = --measure --lines $(if $(OURS),--ours --edges --surroundings)
test-modules module-reach: $(VENV)/.installed-dev $(if $(PYPLAY_ORACLE),,$(ORACLE)/.installed)
	PYPLAY_ORACLE="$(ORACLE_BIN)" PYTHONPATH=tests/parity LAB_DIR=$(LAB_DIR) \
		$(if $(filter local,$(WHERE)),,lab/with-hosts) $(BIN)/python -m random_modules --first $(or $(FIRST),1) --count $(or $(CASES),10) \
		$(if $(CACHE),--cache $(CACHE)) $(MODULE_FLAGS) $(MODULES)

# The generated modules, projects and applies under two commits: OLD, by default the last release, and NEW, by default the working tree.
# PARTS names some modules, `projects` or `applies`. CASES, FIRST and WHERE are as for test-modules.
test-release: $(VENV)/.installed-dev $(if $(PYPLAY_ORACLE),,$(ORACLE)/.installed)
	PYPLAY_ORACLE="$(ORACLE_BIN)" PYTHONPATH=tests/parity:tests/support LAB_DIR=$(LAB_DIR) \
		$(if $(filter local,$(WHERE)),,lab/with-hosts) $(BIN)/python -m releases $(if $(OLD),--old $(OLD)) $(if $(NEW),--new $(NEW)) \
		$(if $(FIRST),--first $(FIRST)) $(if $(CASES),--count $(CASES)) $(if $(WHERE),--where $(WHERE)) $(PARTS)

# The share of ansible-core's plugin API and inventory that the comparisons of inventories reach.
# It needs the variables that `.ci/setup` writes.
inventory-reach: $(VENV)/.installed-dev
	trace=$$(mktemp) && REACH=$$trace $(PYTEST) -q $(PARALLEL) -m parity -k '2.22 and not another_form' \
		tests/parity/test_inventory_api.py tests/parity/test_cloud_inventories.py && \
		PYTHONPATH=tests/parity $(BIN)/python -m inventories.reach $$trace --lines

# The integration targets of four collections, or those in TARGETS. With CORE=1, ansible-core runs them.
test-collections: $(VENV)/.installed-dev
	$(if $(PYPLAY_LAB),,LAB_DIR=$(LAB_DIR) lab/lab build)
	PYTHONPATH=tests/parity:tests/support LAB_DIR=$(LAB_DIR) $(BIN)/python -m collection_targets $(if $(CORE),--core) $(TARGETS)

# One test at a time, since some cut off or kill hosts that others need.
test-hosts: $(VENV)/.installed-dev
	LAB_DIR=$(LAB_DIR) FLEET=60 lab/with-hosts $(PYTEST) -q -m 'lab and $(IN_SUITE)' $(TESTS)

# Pins what is not pinned yet. UPGRADE=--upgrade moves all pins to the newest releases. It needs uv.
LOCK = uv pip compile --quiet --universal --python-version 3.15 --no-annotate --custom-compile-command 'make constraints' $(UPGRADE)
constraints:
	$(LOCK) --all-extras pyproject.toml -o constraints.txt
	printf '%s\n' ansible-lint molecule pytest-testinfra | $(LOCK) - -o tests/tools/requirements.txt

test-full:
	.ci/run full

# Fresh examples of the generated tests, chosen by SEED, and the sweeps. With MINUTES, as much as fits into that time.
search:
	.ci/run search $(if $(SEED),--seed $(SEED)) $(if $(MINUTES),--minutes $(MINUTES))

# Adds what this machine has compared with ansible-core to tests/parity/agreed.txt.
agreed:
	. .venvs/environment && LC_ALL=C sort -u -o tests/parity/agreed.txt tests/parity/agreed.txt "$$PYPLAY_AGREED"

# COUNT small changes to the source, or to the directory SOURCE, chosen by SEED, and the test that notices each. It needs .ci/setup.
mutants: $(VENV)/.installed-all
	. .venvs/environment && .ci/throwaway $(BIN)/python tests/mutants/run.py --seed $(or $(SEED),1) --count $(or $(COUNT),200) \
		$(if $(SOURCE),--source $(SOURCE)) $(if $(MINUTES),--minutes $(MINUTES)) -- -m '$(HERE)' $(TESTS)

coverage: $(VENV)/.installed-dev
	$(BIN)/coverage erase
	$(BIN)/coverage run -m pytest -q -m '$(HERE) and not parity' $(PARALLEL) $(TESTS)
	$(BIN)/coverage combine -q
	$(BIN)/coverage html -q
	$(BIN)/coverage report --format=total

bench-scaling: $(VENV)/.installed-dev $(if $(PYPLAY_ORACLE),,$(ORACLE)/.installed)
	PYPLAY_ORACLE="$(ORACLE_BIN)" $(PYTEST) -q benchmarks/scaling

# One heavy input for each built-in module, filter and lookup, or for those in NAMES, beside ansible-core.
bench-heavy: $(VENV)/.installed $(if $(PYPLAY_ORACLE),,$(ORACLE)/.installed) $(if $(PYPLAY_ORACLE_COLLECTIONS),,$(VENV)/.collections)
	LAB_DIR=$(LAB_DIR) lab/with-hosts $(BIN)/python benchmarks/heavy.py --host h3 --ansible "$(ORACLE_BIN)" \
		--collections "$(or $(PYPLAY_ORACLE_COLLECTIONS),$(VENV)/collections)" $(NAMES)

bench: $(VENV)/.installed-bench $(VENV)/.collections
	$(BIN)/python benchmarks/run.py --collections $(VENV)/collections
	$(BIN)/python benchmarks/report.py

bench-full: $(VENV)/.installed-bench $(VENV)/.rivals $(VENV)/.collections
	$(BIN)/python benchmarks/run.py --collections $(VENV)/collections --ansible $(VENV)/ansible/bin --rivals $(VENV)/rivals/bin \
		--rust $(VENV)/rust/bin
	$(BIN)/python benchmarks/report.py

# Your own playbooks: ROLES is their directory. They change the hosts of INVENTORY.
bench-roles: $(VENV)/.installed $(VENV)/.rivals
	$(if $(and $(ROLES),$(INVENTORY)),,$(error usage: make bench-roles ROLES=DIRECTORY INVENTORY=FILE))
	$(BIN)/python benchmarks/roles.py $(ROLES) -i $(INVENTORY) --ansible $(VENV)/ansible/bin --rivals $(VENV)/rivals/bin

docs: $(VENV)/.installed-docs
	NO_MKDOCS_2_WARNING=1 $(BIN)/mkdocs build

picture: $(VENV)/.installed-docs
	$(BIN)/python examples/picture.py docs/guides/plan.svg

wheel: $(VENV)/.installed-dev
	$(BIN)/python -m pip wheel --no-deps -w dist .

clean:
	rm -rf $(VENV) .demo .venvs dist build htmlcov site

$(VENV)/.created:
	$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 15) and "pyplay needs Python 3.15 or newer: make PYTHON=/path/to/python3.15")'
	$(PYTHON) -m venv $(VENV)
	touch $@

$(VENV)/.installed: $(VENV)/.created pyproject.toml constraints.txt
	$(INSTALL) -e .
	touch $@

# Tests import little of these libraries, and compiling them all takes longer than the rest of the install.
$(VENV)/.installed-dev: $(VENV)/.installed
	$(INSTALL) --no-compile -e '.[dev]'
	touch $@

# What published plugins import. Only long tests run them.
$(VENV)/.installed-all: $(VENV)/.installed-dev
	$(INSTALL) 'ara[server]==1.8.0' python-memcached
	touch $@

$(VENV)/.installed-cluster: $(VENV)/.installed
	$(INSTALL) -e '.[cluster]'
	touch $@

$(VENV)/.installed-docs: $(VENV)/.installed
	$(INSTALL) -e '.[docs]'
	touch $@

$(VENV)/.installed-bench: $(VENV)/.installed
	$(INSTALL) -e '.[bench]'
	touch $@

# With cryptography 51, ansible-core prints a deprecation warning at every start. Its network collections log in with paramiko.
$(ORACLE)/.installed:
	$(PYTHON) -m venv $(ORACLE)
	$(ORACLE)/bin/python -m pip install --quiet --disable-pip-version-check 'ansible-core==2.22.0' 'cryptography<51' paramiko ncclient jxmlease xmltodict redis python-memcached pywinrm
	touch $@

# The other side of the tests of `compat = 2.16`.
$(OLD_ORACLE)/.installed:
	$(OLD_ORACLE_PYTHON) -m venv $(OLD_ORACLE)
	$(OLD_ORACLE)/bin/python -m pip install --quiet --disable-pip-version-check 'ansible-core==2.16.20' 'cryptography<51'
	touch $@

$(VENV)/.collections: $(VENV)/.created
	$(BIN)/python -m pip install --quiet --disable-pip-version-check --no-deps --no-compile --target $(VENV)/collections ansible==12.3.0
	touch $@

$(VENV)/.rivals: $(VENV)/.created
	$(PYTHON) -m venv $(VENV)/ansible
	$(VENV)/ansible/bin/python -m pip install --quiet --disable-pip-version-check ansible-core
	$(PYTHON) -m venv $(VENV)/rivals
	$(VENV)/rivals/bin/python -m pip install --quiet --disable-pip-version-check ansible-core mitogen pyinfra
	$(PYTHON) -m venv $(VENV)/rust
	$(VENV)/rust/bin/python -m pip install --quiet --disable-pip-version-check ansible-core-rs
	touch $@
