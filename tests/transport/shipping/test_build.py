"""From names to shipped modules."""

from __future__ import annotations

import ast
import io
import json
import subprocess
import zipfile
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from hosts import OLDEST_AND_NEWEST, builder, write_module

import pyplay.remote
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.transport.shipping.imports import Import, find_imports
from pyplay.transport.shipping.module_text import find_options, find_style, handles_check_mode
from pyplay.transport.shipping.payload import runner_payload
from pyplay.transport.shipping.prepared import prepare_source, strip_docs
from pyplay.transport.shipping.search import ModuleSearch, builtin_directory

if TYPE_CHECKING:
    from pyplay.transport.shipping.build import BuiltModule

OURS = "from pyplay.remote.module_utils.module import main\n"
BUILT_INS = sorted(ModuleSearch(None).names())


@pytest.mark.parametrize("name", BUILT_INS)
def test_every_built_in_module_is_self_contained(name: str) -> None:
    module = builder().build(name)
    assert module.style == "pyplay"
    assert module.options is not None
    assert not module.needs_site or module.options.get("needs_site")
    names = {part.name for part in module.parts}
    assert {"pyplay", "pyplay.remote", "pyplay.remote.module_utils"} <= names


@pytest.mark.parametrize("python", OLDEST_AND_NEWEST, ids=lambda path: path.parts[-3])
def test_a_zip_runs_by_hand(tmp_path: Path, python: Path) -> None:
    path = tmp_path / "ping.pyz"
    path.write_bytes(builder().build("ping").zip_bytes)
    given = json.dumps({"ANSIBLE_MODULE_ARGS": {"data": "by hand"}}).encode()
    done = subprocess.run([str(python), str(path)], input=given, capture_output=True, check=True)
    assert json.loads(done.stdout)["ping"] == "by hand"


def test_a_zip_is_the_same_bytes_each_time() -> None:
    first, second = (builder().build("ping") for _ in range(2))
    assert first.zip_bytes == second.zip_bytes
    assert first.digest == second.digest
    dates = {entry.date_time for entry in zipfile.ZipFile(io.BytesIO(first.zip_bytes)).infolist()}
    assert dates == {(1980, 1, 1, 0, 0, 0)}


def test_the_digest_knows_every_part(tmp_path: Path) -> None:
    write_module(tmp_path / "library", "m.py", "from ansible.module_utils import helper\n")

    def digest(text: str) -> str:
        write_module(tmp_path / "module_utils", "helper.py", text)
        return builder(tmp_path / "library").build("m").digest

    assert digest("A = 1\n") == digest("A = 1\n") != digest("A = 2\n")


# -- names ----------------------------------------------------------------------------------------------------------


def test_roles_of_the_run_supply_modules_and_override_built_ins(tmp_path: Path) -> None:
    write_module(tmp_path / "lender/library", "lent.py", OURS)
    write_module(tmp_path / "lender/library", "only.py", OURS)
    search = layout(tmp_path)
    with pytest.raises(PlaybookError, match="module `lent` not found"):
        search.find("lent")
    search.add_role(str(tmp_path / "lender"))
    for name in ("lent", "ansible.legacy.lent"):
        assert search.find(name).path == tmp_path / "lender/library/lent.py"
    assert (search.find("only").builtin, search.find("ansible.builtin.only").builtin) == (False, True)
    with pytest.raises(PlaybookError, match="not found"):
        search.find("ansible.builtin.lent")


def layout(tmp_path: Path) -> ModuleSearch:
    for place in ("role/library", "play/library", "minus_m", "builtin"):
        write_module(tmp_path / place, "everywhere.py", OURS)
    write_module(tmp_path / "play/library", "beside.sh", "#!/bin/sh\n")
    write_module(tmp_path / "minus_m", "beside.py", OURS)
    write_module(tmp_path / "builtin", "only.py", OURS)
    for name in ("note.md", "old.pyc", ".hidden.py", "__init__.py", "_old.py", "backup.py~"):
        write_module(tmp_path / "play/library", name, "x")
    return ModuleSearch(
        None, [str(tmp_path / "play")], module_path=[str(tmp_path / "minus_m")], builtin=tmp_path / "builtin"
    )


@pytest.mark.parametrize(
    ("name", "place"),
    [
        ("everywhere", "play/library/everywhere.py"),
        ("ansible.legacy.everywhere", "play/library/everywhere.py"),
        ("ansible.builtin.everywhere", "builtin/everywhere.py"),
        ("beside", "play/library/beside.sh"),
        ("only", "builtin/only.py"),
        ("_old", "play/library/_old.py"),
        ("old", "play/library/_old.py"),
    ],
)
def test_names_are_found_in_order(tmp_path: Path, name: str, place: str) -> None:
    found = layout(tmp_path).find(name, roles=[str(tmp_path / "role")])
    assert found.path == tmp_path / place
    assert found.builtin is place.startswith("builtin")


def test_without_the_role_its_library_is_not_seen(tmp_path: Path) -> None:
    assert layout(tmp_path).find("everywhere").path == tmp_path / "play/library/everywhere.py"


def test_an_unknown_name_is_reported_with_the_nearest(tmp_path: Path) -> None:
    search = layout(tmp_path)
    with pytest.raises(PlaybookError, match="module `evrywhere` not found") as caught:
        search.find("evrywhere")
    assert caught.value.diagnostics[0].help == "did you mean `everywhere`?"
    assert list(search.names()) == ["_old", "beside", "everywhere", "only"]


def test_a_path_is_a_module_too(tmp_path: Path) -> None:
    path = write_module(tmp_path / "somewhere", "mine.py", OURS)
    assert builder().build_file(path).name == "mine"
    with pytest.raises(PlaybookError, match="module file"):
        builder().build_file(tmp_path / "missing.py")


# -- kinds ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "source", "style"),
    [
        ("a.py", b"from pyplay.remote.module_utils.module import main", "pyplay"),
        ("a.py", b"from ansible.module_utils.basic import AnsibleModule", "python"),
        ("a.py", b"import json, sys\njson.load(sys.stdin)", "python"),
        ("a", b"#!/usr/bin/env python3\nimport json", "python"),
        ("a.py", b"# WANT_JSON\nimport sys\nopen(sys.argv[1])", "want_json"),
        ("a.py", b"import sys\nopen(sys.argv[1])", "key_value"),
        ("a.sh", b"#!/bin/sh\n# WANT_JSON\n", "want_json"),
        ("a.sh", b"#!/bin/sh\n. $1\n", "key_value"),
        ("a.rb", b"#!/usr/bin/ruby\nargs = '<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>'", "json_args"),
        ("a", b"\x7fELF\0\0", "binary"),
        ("a.py", b"#!/usr/bin/env -S python3.9 -u\nimport json", "python"),
        ("a", b"#!/usr/libexec/platform-python\nimport json", "python"),
        ("a.py", b"#!mypython\nimport json", "key_value"),
        ("a.py", b"#!mypython\nfrom ansible.module_utils.basic import AnsibleModule", "python"),
    ],
)
def test_the_style_of_a_module_is_recognized(tmp_path: Path, name: str, source: bytes, style: str) -> None:
    assert find_style(tmp_path / name, source) == style


@pytest.mark.parametrize(
    ("line", "word"),
    [
        (b"#!/usr/bin/ruby -w", "ruby"),
        (b"#!/usr/bin/env perl", "perl"),
        (b"#!/usr/bin/env -S node --harmony", "node"),
        (b"#! sh", "sh"),
        (b"#!", ""),
        (b"puts 1", ""),
    ],
)
def test_the_first_line_names_the_interpreter(tmp_path: Path, line: bytes, word: str) -> None:
    path = tmp_path / "library" / "prog"
    path.parent.mkdir()
    path.write_bytes(line + b"\n# WANT_JSON\n")
    assert builder().build_file(path).shebang_program == word


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("OPTIONS = {'options': {}, 'needs_site': True}", {"options": {}, "needs_site": True}),
        ("OPTIONS = dict(options={})", None),
        ("x = 1", None),
    ],
)
def test_options_are_read_not_run(text: str, expected: object) -> None:
    assert find_options(ast.parse(text)) == expected


@pytest.mark.parametrize(
    ("text", "needs_site"),
    [
        (OURS + "OPTIONS = {'needs_site': True}\n", True),
        (OURS + "OPTIONS = {'needs_site': False}\nimport requests\n", False),
        (OURS + "import requests\n", True),
        (OURS + "import json\nOPTIONS = {}\n", False),
        ("import json\n", True),
    ],
)
def test_which_modules_need_the_hosts_packages(tmp_path: Path, text: str, *, needs_site: bool) -> None:
    write_module(tmp_path, "m.py", text)
    assert builder(tmp_path).build("m").needs_site is needs_site


@pytest.mark.parametrize(
    ("text", "early"),
    [
        ("from ansible.module_utils import plain\n", ["ansible.module_utils", "json"]),
        ("from ansible.module_utils import outside\n", ["ansible.module_utils"]),
        ("from ansible.module_utils import through, plain\n", ["ansible.module_utils", "json"]),
        ("from ansible.module_utils import round_a\n", ["ansible.module_utils"]),
        ("from ansible.module_utils import late\n", ["ansible.module_utils"]),
        ("from ansible.module_utils import mixed\n", ["ansible.module_utils", "ansible.module_utils.basic"]),
        ("import json, requests\n", ["json"]),
    ],
)
def test_only_our_own_parts_and_the_standard_library_are_imported_before_the_fork(
    tmp_path: Path, text: str, early: list[str]
) -> None:
    parts = {
        "plain": "import json\n",
        "mixed": "import readline, requests\nfrom ansible.module_utils import basic\n",
        "outside": "try:\n    import requests\nexcept ImportError:\n    requests = None\n",
        "through": "from ansible.module_utils.outside import requests\n",
        "round_a": "from ansible.module_utils import round_b\n",
        "round_b": "from ansible.module_utils import round_a\nimport requests\n",
        "late": "def ask():\n    from ansible.module_utils import outside\n    return outside\n",
    }
    for name, source in parts.items():
        write_module(tmp_path / "module_utils", f"{name}.py", source)
    write_module(tmp_path / "library", "m.py", text)
    assert builder(tmp_path / "library").build("m").imports == tuple(early)


def test_our_part_that_probes_for_a_library_is_not_imported_before_the_fork(tmp_path: Path) -> None:
    """The Runner has no site-packages on its path, so the part would remember the library as missing."""
    module = built(tmp_path, "import ansible.module_utils.common.yaml\n")
    assert "ansible.module_utils.common.yaml" in set(module.compiles) - set(module.imports)
    assert module.libraries == ("yaml",)


# -- imports --------------------------------------------------------------------------------------------------------


def test_imports_are_read() -> None:
    text = (
        "import os, a.b as c\nfrom d import e, f\nfrom . import g\nfrom .h import i\nfrom ..j import *\n"
        "try:\n    import k\nexcept ImportError:\n    k = None\n"
        "def late():\n    import m\n"
        "if __name__ == '__main__':\n    from n import o\n"
    )
    found = [(entry.name, entry.member, entry.eager) for entry in find_imports(ast.parse(text), "p.q")]
    assert found == [
        ("os", "", True), ("a.b", "", True), ("d", "e", True), ("d", "f", True), ("p.q", "g", True), ("p.q.h", "i", True),
        ("p.j", "", True), ("k", "", True), ("m", "", False), ("n", "o", True),
    ]  # fmt: skip
    assert isinstance(find_imports(ast.parse("import os"))[0], Import)


def built(tmp_path: Path, text: str) -> BuiltModule:
    write_module(tmp_path / "library", "m.py", text)
    return builder(tmp_path / "library").build("m")


def test_parts_are_found_through_each_other(tmp_path: Path) -> None:
    utils = tmp_path / "module_utils"
    write_module(utils, "one.py", "from ansible.module_utils.pack.two import X\n")
    write_module(utils / "pack", "__init__.py", "from . import three\n")
    write_module(utils / "pack", "two.py", "from .three import X\nimport socket\n")
    write_module(utils / "pack", "three.py", "X = 1\n")
    write_module(utils, "unused.py", "")
    module = built(tmp_path, "import json, requests\nfrom ansible.module_utils import one\n")
    names = [part.name for part in module.parts]
    assert sorted(names) == [
        "ansible", "ansible.module_utils", "ansible.module_utils.one", "ansible.module_utils.pack",
        "ansible.module_utils.pack.three", "ansible.module_utils.pack.two",
        "pyplay", "pyplay.remote", "pyplay.remote.module_utils", "pyplay.remote.module_utils.older_python",
    ]  # fmt: skip
    assert module.imports == ("json", "ansible.module_utils", "socket")


def test_a_source_for_another_python_is_left_to_the_host(tmp_path: Path) -> None:
    module = built(tmp_path, "print 'hello'\n")
    assert (module.style, module.parts) == ("python", ())


def test_a_comment_that_is_not_utf_8_hides_no_import(tmp_path: Path) -> None:
    clean = built(tmp_path, OURS)
    (tmp_path / "odd.py").write_bytes(OURS.encode() + b"# r\xe9seau\n")
    assert [part.name for part in builder(tmp_path).build("odd").parts] == [part.name for part in clean.parts] != []


def test_a_module_is_built_once() -> None:
    one = builder()
    assert one.build("ping") is one.build("ansible.builtin.ping")


def test_the_runner_is_small() -> None:
    assert len(runner_payload()) < 14000  # with the round trip of its start in one TCP window


@pytest.mark.parametrize(
    "path",
    sorted([*Path(pyplay.remote.__file__).parent.rglob("*.py"), *builtin_directory().glob("*.py")]),
    ids=lambda path: path.stem,
)
def test_only_comments_and_docstrings_are_stripped_from_a_source(path: Path) -> None:
    def shape(source: bytes) -> str:
        tree = ast.parse(source)
        for node in ast.walk(tree):
            if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)):
                node.body = [line for line in node.body if not _is_text(line)]
        lines = [node.lineno for node in ast.walk(tree) if isinstance(node, (ast.stmt, ast.expr))]
        return f"{ast.dump(tree)} {lines}"

    whole = path.read_bytes()
    short = strip_docs(whole)
    assert shape(short) == shape(whole)
    assert short.count(b"\n") == whole.count(b"\n")
    assert not ast.get_docstring(ast.parse(short))


@pytest.mark.parametrize(
    ("source", "starts"), [(b'"""A process."""\n# run_command\n', False), (b"module.run_command([])\n", True)]
)
def test_only_code_shows_that_a_module_starts_programs(tmp_path: Path, source: bytes, *, starts: bool) -> None:
    (tmp_path / "m.py").write_bytes(source)
    assert prepare_source(str(tmp_path / "m.py"), source, source.hex(), "m.py", "").starts_programs is starts


def _is_text(line: ast.stmt) -> bool:
    return isinstance(line, ast.Expr) and isinstance(line.value, ast.Constant) and isinstance(line.value.value, str)


@pytest.mark.parametrize(
    ("line", "handles"),
    [
        (b'[ "$_ansible_check_mode" = True ] || touch "$path"', True),
        (b"# check_mode", True),
        (b"# WANT_JSON, check_mode", True),
        (b"  # TODO: support check_mode", False),
        (b'touch "$path"', False),
    ],
)
def test_a_script_handles_check_mode_in_its_code_or_declares_it(line: bytes, *, handles: bool) -> None:
    assert handles_check_mode(b"#!/bin/sh\n" + line) is handles
