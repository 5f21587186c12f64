"""Properties of the parsers that pyplay has written itself. The examples are the same in every run."""

from __future__ import annotations

import operator
from contextlib import suppress
from itertools import product

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.splitter import parse_kv
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import LockedProvider, LockEntry, read_lock, write_lock
from pyplay.galaxy.mirror.constraints import Constraint
from pyplay.galaxy.names import ContentKind
from pyplay.galaxy.versions import Range
from pyplay.language.inventory.ini import parse_ini
from pyplay.language.inventory.load import load_inventory
from pyplay.language.inventory.patterns import select_names
from pyplay.language.inventory.ranges import HostRangeError, expand_host
from pyplay.transport.connection.login.config import HostSettings, SshConfig, SshConfigError, unquoted
from pyplay.transport.connection.login.table import NeedsSsh

seeded = settings(database=None, max_examples=100, deadline=None)
NAMES = st.text("abcxyz", min_size=1, max_size=4)
VERSIONS = st.tuples(*[st.integers(0, 11)] * 3)
COMPARISONS = {
    ">=": operator.ge,
    "<=": operator.le,
    ">": operator.gt,
    "<": operator.lt,
    "!=": operator.ne,
    "=": operator.eq,
}


def made_of(*pieces):
    """Return a strategy for texts made of a grammar's `pieces`, and of characters that trip parsers up."""
    odd = [" ", "\t", "\n", "\xa0", "²", "٣", "\0", '"', "'", "\\", "#", "a", "0", "12", "9" * 5000]
    return st.lists(st.sampled_from([*pieces, *pieces, *odd]), max_size=10).map("".join)


def dotted(version):
    return ".".join(map(str, version))


@pytest.fixture(scope="module")
def scratch(tmp_path_factory):
    return tmp_path_factory.mktemp("parsers") / "file"


@seeded
@given(made_of("[g]\n", "[g:vars]\n", "[g:children]\n", "[", "]", ":", "=", "h", "[1:3]", " k=", "{", "("))
def test_any_ini_inventory_is_read_or_refused_at_a_line(text):
    try:
        fragment = parse_ini(text, "hosts")
    except AuthorError as error:
        lines = [diagnostic.origin.line for diagnostic in error.diagnostics]
    else:
        lines = []
        assert all(host in fragment.hosts for group in fragment.groups.values() for host in group.hosts)
    assert all(1 <= line <= text.count("\n") + 1 for line in lines)


@pytest.mark.long
@seeded
@given(st.dictionaries(NAMES, st.dictionaries(NAMES, st.integers())), st.sampled_from([" ", "\t", "  ", "\xa0"]))
def test_spacing_and_comments_do_not_change_an_ini_inventory(hosts, space):
    lines = [space.join(["", host, *(f"{k}={v}" for k, v in values.items()), "# c"]) for host, values in hosts.items()]
    assert parse_ini("\n; c\n\n".join(lines), "hosts").hosts == hosts


@pytest.mark.long
@seeded
@given(
    st.lists(st.tuples(st.integers(0, 20), st.integers(0, 6), st.integers(1, 3)), min_size=1, max_size=3), st.booleans()
)
def test_ranges_expand_to_every_combination(ranges, padded):
    width = 3 if padded else 1
    text = "h" + "-".join(f"[{start:0{width}}:{start + length:0{width}}:{step}]" for start, length, step in ranges)
    numbers = product(*(range(start, start + length + 1, step) for start, length, step in ranges))
    assert expand_host(f"{text}:22") == (["h" + "-".join(f"{n:0{width}}" for n in row) for row in numbers], 22)


@seeded
@given(made_of("[", "]", ":", "[1:3]", "[a:c]", "[1:3:", "::1", "h:", "-"))
@example("h:" + "9" * 5000)
@example("h[1:3:" + "9" * 5000 + "]")
def test_any_host_name_expands_or_is_refused(text):
    with suppress(HostRangeError):
        names, port = expand_host(text)
        assert names == [text] or port is not None or "[" in text


HOSTS = [f"h{n}" for n in range(6)]
INVENTORY = load_inventory([",".join(HOSTS)], Settings(), basedir="/", on_warning=print)
SOME_HOSTS = st.lists(st.sampled_from(HOSTS), max_size=4)


@seeded
@given(SOME_HOSTS.filter(bool), SOME_HOSTS, st.sampled_from([",", ":", ", "]))
def test_exclusions_apply_wherever_they_stand(included, excluded, separator):
    pattern = separator.join([*(f"!{host}" for host in excluded), *included])
    assert list(select_names(INVENTORY, pattern)) == [host for host in dict.fromkeys(included) if host not in excluded]


@seeded
@given(made_of("all", "h1", "h*", "~", "(", "[", "]", "[0]", "[1:", "[-", ":", ",", "!", "&", "?"))
@example("all[" + "9" * 5000 + "]")
@example("~[[0]")
def test_any_pattern_selects_known_hosts_once_or_is_refused(text):
    with suppress(AuthorError):
        names = list(select_names(INVENTORY, text))
        assert sorted(names) == sorted(set(names) & set(HOSTS))


@pytest.mark.long
@seeded
@given(st.dictionaries(NAMES, st.text("ab =#é'\xa0", max_size=6) | st.just("{{ a | b('c d') }}")))
def test_key_value_pairs_come_back(values):
    assert parse_kv(" ".join(f'{key}="{value}"' for key, value in values.items())) == values


@pytest.mark.long
@seeded
@given(made_of("k=", "=", "{{", "}}", "{%", "%}", "{#", "\\x", "\\u", "\\N{", "\\U99999999", "}"))
def test_any_key_value_text_is_read_or_refused(text):
    with suppress(AuthorError):
        assert all(isinstance(value, str) for value in parse_kv(text).values())


@pytest.mark.long
@seeded
@given(
    st.lists(st.tuples(st.sampled_from(["web", "db", "w*", "*", "* !web"]), NAMES), max_size=4),
    st.sampled_from(["User {}", "user={}", '\tUSER = "{}"', "User {} # c", "User {}\r"]),
)
def test_the_first_matching_ssh_setting_wins(scratch, blocks, line):
    scratch.write_text("".join(f"Host {pattern}\n{line.format(user)}\n" for pattern, user in blocks))
    values = SshConfig([(str(scratch), True)]).evaluate("web", HostSettings()).values
    expected = next((user for pattern, user in blocks if pattern in ("web", "w*", "*")), "")
    assert unquoted(values.get("user", "")) == expected


@pytest.mark.long
@seeded
@given(
    made_of(
        "\nHost ", "\nMatch ", "host ", "user ", "all", "\nHostName ", "\nPort ", "%", "%h", "*", "!", "[", "=", ","
    )
)
def test_any_ssh_config_is_read_or_refused(scratch, text):
    scratch.write_text(text)
    with suppress(SshConfigError, NeedsSsh):
        values = SshConfig([(str(scratch), True)]).evaluate("a", HostSettings()).values
        assert all(value in text for keyword, value in values.items() if keyword != "hostname")


FIELDS = st.text(st.characters(codec="utf-8"), min_size=1, max_size=6)
HASHES = st.sampled_from([("h1:a=",), ("h1:a=", "zh:0")])


@pytest.mark.long
@seeded
@given(
    st.lists(st.builds(LockEntry, st.just(ContentKind.ROLE), NAMES, FIELDS, FIELDS, HASHES), unique_by=str, max_size=3),
    st.lists(st.builds(LockedProvider, NAMES, VERSIONS.map(dotted), NAMES, FIELDS, HASHES), unique_by=str, max_size=2),
)
def test_a_lock_is_read_as_it_was_written(scratch, roles, providers):
    write_lock(scratch, [*roles, *providers])
    lock = read_lock(scratch)
    assert {*lock.content.values(), *lock.providers} == {*roles, *providers}
    assert not write_lock(scratch, [*providers, *roles])


@pytest.mark.long
@seeded
@given(made_of("role ", "collection ", "provider ", "a.b ", "1.0.0 ", "h1:x ", "h2:x", "%", "%0A", "<<<<<<<"))
def test_any_lock_is_read_or_refused_at_a_line(scratch, text):
    scratch.write_text(text)
    lines = []
    try:
        read_lock(scratch)
    except ContentError as error:
        lines = [diagnostic.origin.line for diagnostic in error.diagnostics]
    assert all(text.split("\n")[line - 1].strip() for line in lines)


@pytest.mark.long
@pytest.mark.parametrize("kind", [Range, Constraint])
@seeded
@given(st.lists(st.tuples(st.sampled_from(list(COMPARISONS)), VERSIONS), min_size=1, max_size=3), VERSIONS)
def test_constraints_compare_numbers(kind, clauses, version):
    constraint = kind(", ".join(sign + dotted(bound) for sign, bound in clauses))
    for candidate in (version, clauses[0][1]):
        assert (dotted(candidate) in constraint) == all(COMPARISONS[sign](candidate, bound) for sign, bound in clauses)


@seeded
@given(VERSIONS, VERSIONS, st.sampled_from([2, 3]))
def test_a_pessimistic_constraint_lets_the_last_number_grow(bound, version, size):
    for candidate in (version, (*bound[: size - 1], *version[size - 1 :])):
        expected = candidate[: size - 1] == bound[: size - 1] and candidate[size - 1] >= bound[size - 1]
        assert (dotted(candidate) in Constraint(f"~> {dotted(bound[:size])}")) == expected


@pytest.mark.parametrize("kind", [Range, Constraint])
@seeded
@given(made_of(">=", "~>", "=", "!", "*", ",", ".", "1.2", "1.2.3", "-rc", "+b"))
def test_any_constraint_is_usable_or_refused(kind, text):
    try:
        constraint = kind(text)
    except ValueError:
        return
    assert ("1.2.3" in constraint) == ("1.2.3+build" in constraint)
