"""The shipped `resources.yml`, compared with the options that the published modules document."""

from __future__ import annotations

import ast
import os
import zipfile
from typing import TYPE_CHECKING, Any

import pytest
import yaml

from pyplay.ledger.resources.cloud import ById
from pyplay.ledger.resources.declarations import Declaration, Declarations

if TYPE_CHECKING:
    from collections.abc import Iterator

SHIPPED = Declarations.load([]).by_module
PUBLISHED = [name for name in SHIPPED if not name.startswith(("ansible.mysql.", "ansible.mariadb."))]  # in the wheel
EXPECTED = {"community.docker.docker_image": ["tag: the default is latest"]}  # `name` often includes the tag


@pytest.fixture(scope="module")
def wheel() -> Iterator[zipfile.ZipFile]:
    path = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    with zipfile.ZipFile(path) as archive:
        yield archive


def documented_options(wheel: zipfile.ZipFile, folder: str, full_name: str) -> dict[str, Any]:
    """Return the options of a module or a documentation fragment, including those of the fragments that it extends."""
    namespace, collection, name, *section = full_name.split(".")
    source = wheel.read(f"ansible_collections/{namespace}/{collection}/plugins/{folder}/{name}.py")
    variable = section[0].upper() if section else "DOCUMENTATION"
    assignments: Any = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Assign))
    text = next(node.value.value for node in assignments if getattr(node.targets[0], "id", "") == variable)
    document = yaml.load(text, yaml.CSafeLoader)
    fragments = document.get("extends_documentation_fragment", [])
    options: dict[str, Any] = {}
    for fragment in [fragments] if isinstance(fragments, str) else fragments:
        if fragment.startswith(("community.", "amazon.")) and fragment != "amazon.aws.boto3":  # that has no options
            options |= documented_options(wheel, "doc_fragments", fragment)
    return options | (document.get("options") or {})


def mismatches(declaration: Declaration, options: dict[str, Any]) -> Iterator[str]:
    """Yield each option that is unknown, or whose alias or default would give one resource two names."""
    by_spelling = {word: (name, each) for name, each in options.items() for word in (name, *each.get("aliases", ()))}
    naming = list(filter(None, (*declaration.identity, declaration.each, declaration.file, *declaration.endpoint[1:])))
    for option in (*naming, *declaration.endpoint[:1], *declaration.attributes, *declaration.absent):
        spellings, _, default = option.partition("=")
        known = [by_spelling[word] for word in spellings.split("|") if word in by_spelling]
        if not known and option != "state":
            yield f"{option}: no such option"
        for name, each in known:
            if missing := {name, *each.get("aliases", ())} - set(spellings.split("|")):
                yield f"{option}: also spelled {sorted(missing)}"
            if option in naming and each.get("default") and str(each["default"]).lower() != default.lower():
                yield f"{option}: the default is {each['default']}"


def undo_mismatches(undo: dict[str, Any], options: dict[str, Any]) -> Iterator[str]:
    """Yield each option or value of an `undo` table that the module would reject, and each option that it would miss."""
    spellings = {name: {name, *each.get("aliases", ())} for name, each in options.items()}
    values = {name: [value] for name, value in undo.get("remove", {}).items()}
    for name, listed in (*values.items(), *undo.get("unless", {}).items()):
        if name not in options:
            yield f"{name}: no such option"
        elif (choices := options[name].get("choices")) and not set(listed) <= set(choices):
            yield f"{name}: no such value"
    if repeated := set(undo.get("options", ())):
        yield from (f"{name}: no such option" for name in repeated.difference(*spellings.values()))
        for name, words in spellings.items():
            if (words & repeated or options[name].get("required")) and not words <= repeated:
                yield f"{name}: not repeated in every spelling"


@pytest.mark.parametrize("module", [name for name in PUBLISHED if SHIPPED[name].undo])
def test_an_undo_table_matches_the_published_module(wheel: zipfile.ZipFile, module: str) -> None:
    assert not list(undo_mismatches(SHIPPED[module].undo, documented_options(wheel, "modules", module)))


REMOVED_BY_NAME = [name for name, each in SHIPPED.items() if (each.undo or {}).get("remove") and not each.by_id]
UNSAFE = {"community.general.ini_file": ["values"], "community.postgresql.postgresql_pg_hba": ["rules"]}


@pytest.mark.parametrize("module", [name for name in REMOVED_BY_NAME if name in PUBLISHED])
def test_each_published_option_is_known_unless_it_is_unsafe(wheel: zipfile.ZipFile, module: str) -> None:
    options = documented_options(wheel, "modules", module)
    args = {word: "x" for name, each in options.items() for word in (name, *each.get("aliases", ()))}
    assert SHIPPED[module].unknown_options(args | {"newer": "x"}) == [*UNSAFE.get(module, ()), "newer"]


@pytest.mark.parametrize("module", [name for name in SHIPPED if SHIPPED[name].by_id])
def test_a_by_id_table_matches_the_published_modules(wheel: zipfile.ZipFile, module: str) -> None:
    def spellings(name: str) -> set[str]:
        options = documented_options(wheel, "modules", name)
        return {word for option, each in options.items() for word in (option, *each.get("aliases", ()))}

    table = ById(**SHIPPED[module].by_id)
    paths = table.name, table.count, table.purge, *table.fields, *table.fixed, *table.select, *table.connection
    paths += *table.selectors, *table.untracked, *table.inert
    assert {word.partition(".")[0] for path in paths for word in path.split("|") if word} <= spellings(module)
    assert {*table.read_args, *table.connection} <= spellings(table.read)


@pytest.mark.parametrize("module", PUBLISHED)
def test_a_declaration_matches_the_published_module(wheel: zipfile.ZipFile, module: str) -> None:
    assert sorted(set(mismatches(SHIPPED[module], documented_options(wheel, "modules", module)))) == EXPECTED.get(
        module, []
    )
