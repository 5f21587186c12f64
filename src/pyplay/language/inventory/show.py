"""The output of `pyplay inventory`."""

import datetime as dt
from collections.abc import Callable, Mapping
from typing import Any, Literal

import yaml
lazy import tomli_w

from pyplay.base.source.shapes import as_list, as_mapping
from pyplay.base.source.text import SourceList, SourceMap, TemplateKey, Trusted
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText, as_plain
from pyplay.language.inventory.export import InventoryView, json_text, plain
from pyplay.remote.module_utils.no_log import MASK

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


def toml_text(data: Mapping[str, Any], *, reveal: bool = False) -> str:
    """Return `data` as a TOML document. Values from encrypted files are masked, unless `reveal` is true.

    TOML has no null. A None value is therefore left out of tables, and becomes an empty string in arrays.
    """
    return tomli_w.dumps(_writable(plain(data, reveal=reveal))).removesuffix("\n")


def _writable(value: Any) -> Any:
    if (mapping := as_mapping(value)) is not None:
        return {str(key): _writable(item) for key, item in mapping.items() if item is not None}
    if (items := as_list(value)) is not None:
        return list(map(_writable, items))
    return "" if value is None else value if isinstance(value, int | float | dt.date | dt.time) else str(value)


class _Dumper(yaml.SafeDumper):
    """PyYAML's safe dumper, extended to pyplay's types. Shared lists and mappings become anchors and aliases."""

    def ignore_aliases(self, data: Any) -> bool:  # PyYAML calls this for each value
        """Never use an alias for a date. PyYAML already treats all other scalars this way."""
        return isinstance(data, dt.date) or bool(super().ignore_aliases(data))  # pyright: ignore[reportUnknownMemberType]  # untyped in the stubs


class _RevealingDumper(_Dumper):
    """Shows text from encrypted files unmasked."""


def yaml_text(data: Mapping[str, Any], *, reveal: bool = False) -> str:
    """Return `data` as YAML with sorted keys. Individually encrypted values keep their `!vault` tag.

    Values from fully encrypted files are replaced by asterisks, unless `reveal` is set.
    """
    dumper = _RevealingDumper if reveal else _Dumper
    dump: Callable[..., str] = yaml.dump
    return dump(data, Dumper=dumper, default_flow_style=False, allow_unicode=True)


def _represent_text(dumper: yaml.SafeDumper, value: str) -> yaml.Node:
    return dumper.represent_str(str.__str__(value))


def _vault(dumper: yaml.SafeDumper, value: VaultText) -> yaml.Node:
    return dumper.represent_scalar("!vault", str.__str__(value), style="|")  # pyright: ignore[reportUnknownMemberType]  # untyped in the stubs


def _secret(dumper: yaml.SafeDumper, value: object) -> yaml.Node:
    del value
    return dumper.represent_str(MASK)


def _revealed(dumper: Any, value: float | dt.date) -> yaml.Node:
    return dumper.represent_data(as_plain(value))


for _dumper in (_Dumper, _RevealingDumper):
    _dumper.add_representer(Trusted, _represent_text)
    _dumper.add_representer(TemplateKey, _represent_text)
    _dumper.add_representer(Secret, _secret if _dumper is _Dumper else _represent_text)
    _dumper.add_representer(VaultText, _vault)
    for _scalar in SECRET_SCALARS:
        _dumper.add_representer(_scalar, _secret if _dumper is _Dumper else _revealed)
    _dumper.add_representer(SourceMap, yaml.SafeDumper.represent_dict)
    _dumper.add_representer(SourceList, yaml.SafeDumper.represent_list)
