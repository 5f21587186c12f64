"""The controller's imports: every lazy name exists, and no class loads the lazy imports of its file."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

SOURCE = Path(__file__).parents[1] / "src"
OLDER_SYNTAX = ("pyplay.remote", "pyplay.tasks.ansible_core.playbook")
FILES = {".".join(path.relative_to(SOURCE).with_suffix("").parts): path for path in sorted(SOURCE.rglob("*.py"))}
TEXTS = {name.removesuffix(".__init__"): path.read_text() for name, path in FILES.items() if not name.startswith(OLDER_SYNTAX)}  # fmt: skip
RECORD_CLASS = re.compile(r"^\s*@dataclass|^\s*class \w+(\[.*\])?\(.*(NamedTuple|TypedDict)", re.MULTILINE)
RESOLVE = """
import importlib, sys, types
for name in sys.argv[1:]:
    module = importlib.import_module(name)
    lazy_names = [key for key, value in vars(module).items() if type(value) is types.LazyImportType]
    for key in lazy_names:
        getattr(module, key)
        print(name, key)
"""


@pytest.mark.long
def test_every_lazy_name_exists():
    names = [name for name, text in TEXTS.items() if "\nlazy " in text]
    done = subprocess.run([sys.executable, "-c", RESOLVE, *names], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert done.stdout, "no name was lazy"


def test_exactly_the_files_with_a_record_class_keep_their_annotations_as_text():
    with_future = {name for name, text in TEXTS.items() if "\nfrom __future__ import annotations" in text}
    assert with_future == {name for name, text in TEXTS.items() if RECORD_CLASS.search(text)}


def test_no_import_hides_from_the_running_program():
    assert [name for name, text in TEXTS.items() if "if TYPE_CHECKING:" in text] == []
