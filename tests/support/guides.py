"""Run the examples of a guide, in the order in which they appear.

- A block that starts with `# needs:` is left out, and one that starts with `# file: NAME` is written.
- A `sh` block is one script. In a `console` block, each `$` line is a command that must print the lines below it, in
  which `…` stands for any text. What follows a prompt of `pyplay console` is typed into it.
- A command exits with 0, unless it ends in `# exits with N`.
"""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_PROMPT = re.compile(r"^\S+@\S+ \(\d+\)\[f:\d+\][$#] (.*\n)", re.MULTILINE)


def differences():
    """Return the text of the pages that list the differences from ansible-core."""
    docs = Path(__file__).parents[2] / "docs"
    pages = "reference/differences.md", "internals/minor-differences.md"
    return "".join((docs / page).read_text("utf-8") for page in pages)


def check_blocks(page):
    for language, text in BLOCK.findall(page):
        if language not in ("sh", "console") and not re.match(r"# needs: |# file: \S+\n", text):
            assert language == "text", f"neither a file, a command nor output:\n{text}"
            assert not re.search(r"^(\$|pyplay) ", text, re.MULTILINE), f"a command that is not run:\n{text}"


def run_examples(page, directory, environ):
    check_blocks(page)
    for language, text in BLOCK.findall(page):
        if text.startswith("# needs: "):
            continue
        if match := re.match(r"# file: (\S+)\n", text):
            (directory / match[1]).parent.mkdir(parents=True, exist_ok=True)
            (directory / match[1]).write_text(text)
        elif language == "sh":
            _run(text, "", directory, environ)
        elif language == "console":
            for transcript in re.split(r"^\$ ", text, flags=re.MULTILINE)[1:]:
                _run(*transcript.split("\n", 1), directory, environ)


def _run(script, shown, directory, environ):
    typed = "".join(_PROMPT.findall(shown))
    done = subprocess.run(
        ["bash", "-ec", script], cwd=directory, env=environ, input=typed, capture_output=True, text=True, check=False
    )
    printed = done.stdout + done.stderr
    assert done.returncode == int(script.partition("# exits with ")[2] or 0), f"{script}\n{printed}"
    for line in _PROMPT.sub("", shown).splitlines():
        assert re.search(".+".join(map(re.escape, line.split("…"))), printed), f"{script}\nlacks: {line}\n{printed}"
