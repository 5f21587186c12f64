"""The table of docs/reference/settings.md is the table of settings."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.base.config.catalogue import BASE_SETTINGS, all_rows

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.base.config.setting import Setting

DOCUMENT = Path(__file__).parents[1] / "docs/reference/settings.md"
MARK = "<!-- generated: PYPLAY_WRITE_DOCS=1 pytest tests/test_settings_document.py -->\n"


def _names(row: Setting) -> str:
    env = ["env" if name == f"ANSIBLE_{row.name.upper()}" else f"`{name}`" for name in row.env]
    ini = [f"`[{section}]`" if key == row.name else f"`[{section}] {key}`" for section, key in row.ini]
    return ", ".join([*env, *ini]) or "-"


def _shown(row: Setting) -> str:
    value = row.default
    if isinstance(value, tuple):
        value = ", ".join(map(str, value)) if len(str(value)) < 60 else "…"
    text = "…" if isinstance(value, dict) else "" if value is None else str(value)
    return f"`{text.replace('{{ANSIBLE_HOME}}', '~/.ansible')}`" if text else "-"


def _table(rows: Iterable[Setting]) -> str:
    lines = ["| name | default | set by | description |", "|---|---|---|---|"]
    for row in rows:
        choices = f" ({', '.join(row.choices)})" if row.choices and len(row.choices) < 6 else ""
        alias = f" ({row.ansible_name})" if row.ansible_name != row.name.upper() else ""
        lines.append(f"| `{row.name}`{alias} | {_shown(row)} | {_names(row)} | {row.doc}{choices} |")
    return "\n".join(lines)


def tables() -> str:
    """Return the tables as Markdown."""
    rows = sorted(all_rows(), key=lambda row: row.name)
    install = [row for row in rows if "pyplay install" in row.no_effect]
    ignored: dict[str, list[str]] = {}
    for row in rows:
        if row.no_effect and row not in install:
            ignored.setdefault(row.no_effect, []).append(f"`{row.name}`")
    reasons = "\n".join(f"| {', '.join(names)} | {reason} |" for reason, names in ignored.items())
    return (
        f"\n### For runs\n\n{_table(row for row in rows if row.own and not row.no_effect)}\n"
        f"\n### For the `url` lookup and network devices\n\n{_table(row for row in rows if not row.own and not row.no_effect)}\n"
        f"\n### For `pyplay install`\n\n{_table(install)}\n"
        f"\n### Without effect\n\n| settings | why |\n|---|---|\n{reasons}\n"
    )


def test_the_table_is_that_of_the_settings() -> None:
    text, _, written = DOCUMENT.read_text().partition(MARK)
    if "PYPLAY_WRITE_DOCS" in os.environ:
        DOCUMENT.write_text(text + MARK + tables())
        return
    assert written == tables(), "write it anew: PYPLAY_WRITE_DOCS=1 pytest tests/test_settings_document.py"


def test_every_name_in_the_text_is_a_setting() -> None:
    text = DOCUMENT.read_text().partition(MARK)[0]
    known = {name for row in BASE_SETTINGS for name in row.env} | {"ANSIBLE_CONFIG"}
    assert set(re.findall(r"ANSIBLE_[A-Z_]+\b", text)) <= known | {"ANSIBLE_HOME"}
