"""Tell which hosts a playbook is meant for, without loading it.

A successful run records the host patterns of its plays as `SELECTS`, and also as `EXPECTS` if it has no `--limit`.
The status matches them against the inventory as it is now, and so sees the hosts that have come, left or come back.
"""

from __future__ import annotations

import json
import re
from typing import NamedTuple
lazy import sqlite3

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import is_list
from pyplay.language.inventory.patterns import select_names
lazy from pyplay.history.rows import Playbook, Rows
lazy from pyplay.language.inventory.model import Inventory

_PLAIN_PATTERN = re.compile(r"[\w.*?:,!&\[\] -]+")
"""Any `pull` host can write a shared log, so no regular expression of one is evaluated."""


class Selection(NamedTuple):
    """The `hosts` that the patterns in `finding` select."""

    finding: sqlite3.Row
    hosts: frozenset[str]


def selections(rows: Rows, aspect: str, inventory: Inventory, inventory_digest: str) -> dict[Playbook, Selection]:
    """Return the selections that are known for `inventory`, from the newest findings of `aspect`."""
    newest = {playbook: row for playbook, row in rows.about_playbooks(aspect) if row["address"] == inventory_digest}
    selected = ((playbook, row, _selected(inventory, row["result"])) for playbook, row in newest.items())
    return {playbook: Selection(row, hosts) for playbook, row, hosts in selected if hosts is not None}


def _selected(inventory: Inventory, text: str) -> frozenset[str] | None:
    unmatched: list[Diagnostic] = []
    try:
        patterns = json.loads(text)
        if not (is_list(patterns) and all(map(_PLAIN_PATTERN.fullmatch, patterns))):
            return None
        hosts = [host for each in patterns for host in select_names(inventory, each, on_warning=unmatched.append)]
    except AuthorError, ValueError, TypeError, RecursionError:
        return None
    return None if unmatched else frozenset(hosts)
