"""What the early zygote has loaded when a command begins."""

from __future__ import annotations

import subprocess
import sys

import pytest

SCRIPT = """
import re._compiler
from pyplay.executor import preload
preload.load()
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.base.config.settings import Settings
environment = TemplateEnvironment(Settings())
environment.warm_up()
compiled = []
compile_ = re._compiler.compile
re._compiler.compile = lambda text, flags=0: compiled.append(text) or compile_(text, flags)
environment.compile_text("{{ a[0].b ~ 'c' }}")
print(compiled)
import jinja2
print(jinja2.Environment().from_string("{{ 'see www.example.com'|urlize }}").render())
"""


@pytest.mark.long
def test_the_first_template_compiles_no_pattern_and_others_are_compiled_when_used() -> None:
    done = subprocess.run([sys.executable, "-c", SCRIPT], capture_output=True, text=True, check=False)
    link = '<a href="https://www.example.com" rel="noopener">www.example.com</a>'
    assert done.stdout.splitlines() == ["[]", f"see {link}"], done.stderr


def test_jinja_is_imported_once_for_the_controller_and_the_workers() -> None:
    code = "import sys; from pyplay.executor.preload import load_shared; load_shared(); print('jinja2' in sys.modules)"
    assert subprocess.check_output([sys.executable, "-c", code], text=True) == "True\n"
