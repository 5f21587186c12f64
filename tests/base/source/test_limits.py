"""Input past a limit is refused with the file and the limit; input up to it is read."""

from __future__ import annotations

import json

import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.bugs import describe_crash
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import limits
from pyplay.base.source.diagnostic_text import render_text
from pyplay.base.source.yaml import load_file, load_text, read_text
from pyplay.language.inventory.load import load_inventory


def hosts_in(path):
    return list(load_inventory([str(path)], Settings(), basedir="/", on_warning=print).hosts)


def chain_of_aliases(levels):
    return "a0: &a0 x\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}]\n" for n in range(levels - 1))


@pytest.fixture
def set_limits(monkeypatch):
    monkeypatch.setattr(limits, "current", limits.current)
    return lambda **values: limits.install(Settings(**values))


@pytest.mark.parametrize(
    ("limit", "name", "make", "read"),
    [
        ("max_file_size", "a.yml", lambda n: "a" * n, load_file),
        ("max_file_size", "hosts", lambda n: "a" * n, hosts_in),
        ("max_yaml_values", "a.yml", lambda n: "- a\n" * n, load_file),
        ("max_yaml_values", "a.json", lambda n: json.dumps({str(key): 1 for key in range(-(-n // 2))}), load_file),
        ("max_alias_values", "a.yml", lambda n: "- &a x\n" + "- *a\n" * n, load_file),
        ("max_alias_values", "a.yml", lambda n: f"- &a {'x' * 64 * (n - 1)}\n- *a\n", load_file),
        ("max_nesting", "a.yml", lambda n: "[" * n + "]" * n, load_file),
        ("max_nesting", "a.yml", chain_of_aliases, load_file),
        ("max_nesting", "a.toml", lambda n: "[g.hosts.h]\na = " + "[" * (n - 3) + "]" * (n - 3), hosts_in),
        ("max_hosts", "hosts", lambda n: f"[a]\nh[1:{n}]\n[b]\nh[1:{n}]\n", hosts_in),
        ("max_hosts", "hosts", lambda n: "".join(f"h{number}\n" for number in range(n)), hosts_in),
        ("max_hosts", "hosts.yml", lambda n: f"all:\n  hosts:\n    h[1:{n}]:\n", hosts_in),
    ],
)
def test_a_limit_is_exact_and_can_be_lifted(tmp_path, set_limits, limit, name, make, read):
    path = tmp_path / name
    set_limits(**{limit: 20})
    path.write_text(make(20))
    assert read(path)
    path.write_text(make(21))
    with pytest.raises(AuthorError) as caught:
        read(path)
    shown = render_text(caught.value.diagnostics[0])
    assert str(path) in shown
    assert limit in shown
    set_limits(**{limit: 0})
    assert read(path)


def test_the_hosts_of_all_sources_count_together(tmp_path, set_limits):
    set_limits(max_hosts=3)
    (tmp_path / "a").write_text("h[1:3]\n")
    (tmp_path / "b").write_text("h[3:4]\n")
    with pytest.raises(AuthorError, match="more than 3 hosts") as caught:
        hosts_in(tmp_path)
    assert caught.value.diagnostics[0].origin.path == str(tmp_path / "b")


def test_a_range_that_is_too_large_fails_the_run(tmp_path):
    (tmp_path / "hosts").write_text("h[1:200000]\n")
    with pytest.raises(AuthorError, match="the limit is 100,000"):
        hosts_in(tmp_path / "hosts")


@pytest.mark.parametrize("line", ["a{n}: &a{n} [{ten}]", "a{n}: &a{n} {{<<: *a{before}, k{n}: [{ten}]}}"])
def test_a_billion_laughs_are_refused_by_default(line):
    lines = [line.format(n=n, before=n - 1, ten=f"*a{n - 1}," * 10) for n in range(1, 11)]
    with pytest.raises(AuthorError, match=r"aliases in a\.yml expand to more than 100,000,000"):
        load_text("\n".join(["a0: &a0 {x: 1}", *lines]), "a.yml")


def test_merged_keys_count_more_than_an_alias(set_limits):
    set_limits(max_alias_values=10)
    assert load_text("- &a {x: 1, y: 2}\n- {z: *a}", "a.yml")
    with pytest.raises(AuthorError, match="max_alias_values"):
        load_text("- &a {x: 1, y: 2}\n- {<<: *a}", "a.yml")


def test_running_out_of_memory_later_names_the_largest_file(tmp_path, monkeypatch):
    monkeypatch.setattr("pyplay.base.diagnostics.memory._large_inputs", {})
    for name, size in (("large.yml", 2 << 20), ("smaller.yml", 1 << 20)):
        (tmp_path / name).write_text("a" * size)
        read_text(str(tmp_path / name))
    assert describe_crash(MemoryError())[0].endswith(f"the largest input is {tmp_path}/large.yml")
