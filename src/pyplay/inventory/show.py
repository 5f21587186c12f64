"""The output of `pyplay inventory`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Literal

from pyplay.inventory.export import json_text
from pyplay.inventory.toml_text import toml_text
from pyplay.inventory.yaml_text import yaml_text

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.inventory.export import InventoryView

Form = Literal["json", "yaml", "toml"]


def list_text(view: InventoryView, form: Form = "json", *, reveal: bool = False) -> str:
    """Return the output of `--list` in the format `form`, without a final newline.

    Values from encrypted files are masked, unless `reveal` is true.
    """
    data = {"json": view.list_data, "yaml": view.tree_data, "toml": view.toml_data}[form]()
    return _text(data, form, reveal=reveal)


def host_text(view: InventoryView, name: str, form: Form = "json", *, reveal: bool = False) -> str:
    """Return the output of `--host`, without a final newline. Raises OptionsError if the host does not exist."""
    data = view.host_data(name)
    # Unlike `--list`, this output is not an inventory, so `ansible-inventory` does not mark untrusted strings in it.
    return json_text(data, reveal=reveal, mark=False) if form == "json" else _text(data, form, reveal=reveal)


def graph_text(view: InventoryView, group: str | None = None, *, show_vars: bool = False) -> str:
    """Return the output of `--graph` for `group` (default: all). Raises OptionsError if it does not exist."""
    return view.graph_text(group or "all", show_vars=show_vars)


def _text(data: Mapping[str, Any], form: Form, *, reveal: bool) -> str:
    write = {"json": json_text, "yaml": yaml_text, "toml": toml_text}[form]
    return write(data, reveal=reveal).rstrip("\n")
