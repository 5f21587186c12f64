"""Which variables hosts may set: every name that our code reads, and every option of a plugin, is in the table."""

from __future__ import annotations

import ast
import json
import re
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS
from pyplay.base.config.settings import SETTINGS
from pyplay.base.config.third_party_settings import THIRD_PARTY_SETTINGS
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source import reads
from pyplay.base.source.reads import SetBy, check_user_written, is_data, who_may_set
from pyplay.base.source.text import SourceList, SourceMap, Trusted
from pyplay.language.variables.magic import FALLBACKS, HOST_MAGIC, MAGIC, may_be_injected
from pyplay.tasks.hosts.option_sources import CONNECTION_VARIABLES
from pyplay.tasks.hosts.ssh_aliases import _OPTIONS as ALIAS_OPTIONS
from pyplay.transport.connection.containers.registry import ALL_ENGINES
from pyplay.transport.connection.kinds import BECOME_METHODS

if TYPE_CHECKING:
    from collections.abc import Iterator

SOURCE = Path(reads.__file__).parents[2]
WORKERS = Path(__file__).parents[2] / "tasks"

WITH_READ = ("tasks/hosts/become_options.py", "tasks/hosts/connection_options.py")
"""Where `read` and `_read` read variables."""

GENERAL = {
    "plugins/callbacks/run_access.py": "all variables, for a callback plugin that asks for them",
    "tasks/actions/local/include_vars.py": "merges with what users' variables hold",
    "tasks/actions/local/validate_argument_spec.py": "the names of a role's own specification",
    "executor/cluster/lookups.py": "what a lookup on the controller asks for",
    "executor/cluster/zones.py": "pyplay_zone, which is in the table",
    "run/checks/cluster.py": "whether a connection variable is a template",
    "run/checks/static.py": "whether a role's argument is defined",
    "resume/routes.py": "a host's connection, address, port and user, only to compare them",
    "resume/fingerprints.py": "what templates name, to notice edits",
    "state/predict/worker/signatures.py": "what templates name, to notice edits",
    "state/removal/execute/dry_run.py": "whether what templates name is defined",
    "commands/explain/place.py": "the variable that the user asks about, and what its templates name",
    "commands/explain/definitions.py": "as `commands/explain/place.py`",
    "commands/rollback_logins.py": "the names of option_sources.CONNECTION_VARIABLES, before any task has run",
    "state/recording/worker/holding.py": "the magic variables with the hosts of a play and of a batch",
    "commands/doctor/examine.py": "a host's connection and become method, only to report them",
    "commands/doctor/differences.py": "what templates name, only to report a difference",
    "language/templating/errors.py": "playbook_dir and inventory_dir, only for a hint",
    "scheduler/graph/preview.py": "what templates name",
    "language/templating/accumulation.py": "what templates name",
    "language/templating/context.py": "what templates name",
    "language/templating/old_values.py": "what templates name",
    "plugins/api/plugin_options.py": "options of users' plugins: facts do not count, see `option_variable`",
    "language/templating/templar.py": "what templates name",
    "language/templating/untrusted_templates.py": "what templates name",
    "language/templating/environment.py": "what templates name",
    "language/variables/magic.py": "the other name of the same thing",
    "language/templating/own_variables.py": "the accessor itself",
    "tasks/hosts/connection_options.py": "hands on what its callers name",
    "tasks/hosts/ssh_aliases.py": "the tables of paramiko and libssh",
    "tasks/hosts/destinations.py": "the names of option_sources.CONNECTION_VARIABLES",
    "tasks/hosts/container_options.py": "the tables of engines",
    "state/calls/secrecy.py": "the answers to private prompts, to encrypt them",
    "state/predict/worker/present_values.py": "the present value of a variable that a task is about to set",
    "plugins/api/variables.py": "what a plugin reads of its variables",
    "plugins/tasks/runtime.py": "ansible_connection and ansible_become_method, to see what their templates read",
    "tasks/hand_over.py": "pyplay_ansible, which is in the table, and the options of the route",
    "tasks/ansible_core/programs.py": "pyplay_ansible",
    "tasks/ansible_core/request.py": "a host's options for ansible-core: facts do not count",
    "run/checks/connections.py": "whether an option of the route is a template",
    "language/variables/hostvars.py": "all variables of a host, for a template that asks for them",
    "tasks/loops.py": "whether a loop's variable hides another",
    "tasks/hosts/option_sources.py": "the accessor itself",
    "tasks/contract/values.py": "the accessor itself",
    "tasks/destination_resolver.py": "the program that the first line of a module names",
}
"""Files that read a variable by a computed name, and what that name is."""


@cache
def scanned() -> tuple[list[tuple[str, ast.expr]], list[tuple[str, str]]]:
    """Return how our code reads variables, each with its file: the arguments of calls, and the names in expressions."""
    calls, in_expressions = [], []
    for path in sorted(SOURCE.rglob("*.py")):
        place = path.relative_to(SOURCE).as_posix()
        if place.startswith("remote/"):
            continue
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Call):
                calls += [(place, word) for word in words_of(node, place)]
            elif isinstance(node, ast.Constant) and isinstance(node.value, str):
                in_expressions += [(place, name) for name in named_in_expression(node.value)]
    return calls, in_expressions


def words_of(call: ast.Call, place: str) -> list[ast.expr]:
    function = call.func
    name = function.attr if isinstance(function, ast.Attribute) else getattr(function, "id", "")
    if isinstance(function, ast.Attribute) and name in ("get", "find"):
        owner = ast.unparse(function.value)
        is_scope = re.search(r"\b_?scope$", owner) or (owner == "there" and place.startswith("tasks/"))
        return call.args[:1] if is_scope else []
    if name in ("variable", "read_option", "option_variable") and not isinstance(function, ast.Attribute):
        return call.args[1:2]
    if name == "check_program":
        return call.args[:1]
    reads_names = name == "variable" or (name in ("read", "_read") and place in WITH_READ)
    return list(call.args) if reads_names else []


def named_in_expression(text: str) -> list[str]:
    """Return the names in an expression that our code has evaluated: `ansible_x | default(…)`, `hostvars[…].ansible_x`."""
    found = re.findall(r"(?<=[\])}]\.)(ansible_\w+)|\b(ansible_\w+)(?= \| default\()", text)
    return [name for pair in found for name in pair if name and not name.endswith("_")]


def names(calls: list[tuple[str, ast.expr]]) -> Iterator[tuple[str, str]]:
    """Yield the literal names in calls, completed where a method or a program name is part of them."""
    for place, word in calls:
        if isinstance(word, ast.Constant) and isinstance(word.value, str):
            yield place, word.value
        elif isinstance(word, ast.JoinedStr):
            text = "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in word.values)
            fillers = BECOME_METHODS if "_{}_" in text and "interpreter" not in text else ("ruby",)
            if text.startswith("ansible_{}") and text.count("{}") == 1 and text.endswith("{}"):
                fillers = ("pkg_mgr", "service_mgr")
            yield from ((place, text.replace("{}", filler)) for filler in fillers)


def read_by_name() -> set[tuple[str, str]]:
    calls, in_expressions = scanned()
    return {(place, name) for place, name in (*names(calls), *in_expressions) if "ansible" in name}


@pytest.mark.long
@pytest.mark.full
def test_reads_by_computed_names_are_known() -> None:
    calls, _ = scanned()
    unseen = {place for place, word in calls if not isinstance(word, (ast.Constant, ast.JoinedStr))}
    assert unseen == set(GENERAL)


@pytest.mark.long
def test_calls_are_seen() -> None:
    assert {
        *("ansible_facts_modules", "ansible_async_dir", "ansible_inject_invocation", "ansible_ssh_executable"),
        *("ansible_become_exe", "ansible_sudo_flags"),
        *("ansible_interpreter_python_fallback", "ansible_pkg_mgr", "ansible_service_mgr"),
    } <= {name for _, name in read_by_name()}


@pytest.mark.long
def test_every_read_is_in_the_table() -> None:
    missing = {(place, name) for place, name in read_by_name() if who_may_set(name) is None}
    assert missing == set(), "say in base/source/reads.py who may set these"


def option_names() -> Iterator[str]:
    """Yield every variable that is an option of something: of ours, or of Ansible's plugins."""
    yield from CONNECTION_VARIABLES
    for rows in ALIAS_OPTIONS.values():
        for row in rows:
            yield from row.variables
    for engine in ALL_ENGINES:
        yield from (*engine.hosts, *engine.users, *engine.shells)
        for row in engine.options:
            yield from row.variables
    for option in PLUGIN_OPTIONS:
        yield from option.variables
    for row in (*SETTINGS, *THIRD_PARTY_SETTINGS):
        yield from row.variables
    for file in ("ansible_connection_options.json", "ansible_container_options.json"):
        for entry in json.loads((WORKERS / file).read_text()):
            yield from entry["vars"]


OPTIONS = sorted(set(option_names()))


def test_options_are_seen() -> None:
    assert {"ansible_podman_executable", "ansible_chroot_exe", "ansible_kubectl_kubeconfig"} <= set(OPTIONS)


@pytest.mark.parametrize("name", OPTIONS)
def test_no_fact_is_an_option(name: str) -> None:
    assert not may_be_injected(name)


@pytest.mark.parametrize("name", sorted({*MAGIC, *HOST_MAGIC, *FALLBACKS, *reads.TEMPLATE_GLOBALS}))
def test_no_fact_is_a_magic_variable(name: str) -> None:
    assert not may_be_injected(name)


@pytest.mark.long
@given(st.sampled_from(reads.PLUGIN_NAMES), st.from_regex(r"[a-z][a-z_]{0,12}", fullmatch=True))
def test_no_fact_is_an_option_of_a_known_plugin(family: str, option: str) -> None:
    name = f"ansible_{family}_{option}"
    assert may_be_injected(name) is name.startswith("ansible_ssh_host_key_")


FACTS = Path(__file__).parents[3] / "src/pyplay/remote/module_utils/facts/collect.py"


@pytest.mark.parametrize(
    "name",
    [
        *("ansible_python_version", "ansible_distribution", "ansible_default_ipv4", "ansible_local", "ansible_pkg_mgr"),
        *("ansible_service_mgr", "ansible_ssh_host_key_ed25519_public", "ansible_user_id", "ansible_user_dir"),
        *("ansible_virtualization_type", "ansible_python", "ansible_selinux", "ansible_system", "ansible_lsb"),
        *("ansible_env", "ansible_eth0", "ansible_lvm", "ansible_net_hostname", "ansible_network_resources"),
        *("services", "packages", "my_app", "ansible_my_app", "docker_container", "ansible_is_chroot"),
    ],
)
def test_facts_of_playbooks_stay_variables(name: str) -> None:
    assert may_be_injected(name)


def test_facts_from_setup_stay_variables() -> None:
    table = re.findall(r'^    \("(\w+)", "', FACTS.read_text(), re.MULTILINE)
    assert len(table) > 20
    assert [name for name in table if not may_be_injected(f"ansible_{name}")] == []


DATA: list[Any] = ["x", ["x"], {"a": "x"}, [SourceList(["x"]), "x"]]
WRITTEN: list[Any] = [Trusted("x"), "", 3, True, None, [], SourceList(["x"]), SourceMap({"a": "x"}), [1, 2]]


@pytest.mark.parametrize("value", DATA)
def test_text_that_no_user_wrote_is_data(value: object) -> None:
    assert is_data(value)
    with pytest.raises(OptionsError, match="ansible_ssh_args"):
        check_user_written("ansible_ssh_args", value)
    check_user_written("ansible_host", value)
    check_user_written("my_own", value)


@pytest.mark.parametrize("value", WRITTEN)
def test_text_that_a_user_wrote_is_not_data(value: object) -> None:
    assert not is_data(value)
    check_user_written("ansible_ssh_args", value)


PROGRAMS = re.compile(r"exe$|executable$|_args$|flags$|command$|_file$|_cert$|_key$|kubeconfig$|provider$|method$")
"""Options that choose programs, their arguments, or files on the controller."""


@pytest.mark.parametrize(
    "name", [name for name in OPTIONS if PROGRAMS.search(name) and not name.endswith("private_key")]
)
def test_options_that_choose_programs_and_files_take_only_user_values(name: str) -> None:
    assert who_may_set(name) is SetBy.USERS


@pytest.mark.parametrize("name", ["ansible_host", "ansible_user", "ansible_port", "ansible_password", "ansible_become",
                                  "ansible_ssh_user", "ansible_kubectl_pod", "ansible_docker_user"])  # fmt: skip
def test_address_and_user_may_come_from_data(name: str) -> None:
    assert who_may_set(name) is SetBy.PLAYBOOKS


def test_every_keyword_that_is_read_as_an_option_is_listed() -> None:
    """An include's `apply` renders keywords early, and takes from this list which of them are options."""
    code = "".join(
        path.read_text() for package in ("tasks", "state", "plugins/tasks") for path in (SOURCE / package).rglob("*.py")
    )
    assert set(re.findall(r"sources\.keyword\((?:[\w.]*task)\.(\w+)\)", code)) == reads.OPTION_KEYWORDS.keys()
