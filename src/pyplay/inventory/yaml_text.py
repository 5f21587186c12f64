"""Write inventory data as YAML, in the format of `ansible-inventory --yaml`."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Any

import yaml

from pyplay.remote.module_utils.no_log import MASK
from pyplay.source.text import SourceList, SourceMap, TemplateKey, Trusted
from pyplay.source.vault import SECRET_SCALARS, Secret, VaultText, as_plain

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping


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


def _text(dumper: yaml.SafeDumper, value: str) -> yaml.Node:
    return dumper.represent_str(str.__str__(value))


def _vault(dumper: yaml.SafeDumper, value: VaultText) -> yaml.Node:
    return dumper.represent_scalar("!vault", str.__str__(value), style="|")  # pyright: ignore[reportUnknownMemberType]  # untyped in the stubs


def _secret(dumper: yaml.SafeDumper, value: object) -> yaml.Node:
    del value
    return dumper.represent_str(MASK)


def _revealed(dumper: Any, value: float | dt.date) -> yaml.Node:
    return dumper.represent_data(as_plain(value))


for _dumper in (_Dumper, _RevealingDumper):
    _dumper.add_representer(Trusted, _text)
    _dumper.add_representer(TemplateKey, _text)
    _dumper.add_representer(Secret, _secret if _dumper is _Dumper else _text)
    _dumper.add_representer(VaultText, _vault)
    for _scalar in SECRET_SCALARS:
        _dumper.add_representer(_scalar, _secret if _dumper is _Dumper else _revealed)
    _dumper.add_representer(SourceMap, yaml.SafeDumper.represent_dict)
    _dumper.add_representer(SourceList, yaml.SafeDumper.represent_list)
