"""Values as YAML text that is easy to read."""

from functools import cache
from textwrap import indent as indented
from typing import Any

import yaml

from pyplay.report.dump import dump_utf8, is_heavier, make_serializable
from pyplay.report.shown import printable
lazy from pyplay.report.display_options import ResultFormat

_EXACT_INDENT = 2
_MAX_WEIGHT = 500_000
_yaml: Any = yaml  # PyYAML's type stubs for dumping are incomplete


def dump_yaml(value: Any, form: ResultFormat) -> str:
    """Return `value` as indented YAML, preceded by a newline.

    Unless `form.pretty` is False, the output is simplified for reading:

    - Multi-line strings become block scalars. Trailing spaces are removed, because they would force quoting.
    - A command's `stdout_lines` and `stderr_lines` are omitted.

    A huge value is written as JSON, which is also YAML and many times faster.
    """
    if is_heavier(value, _MAX_WEIGHT):
        return " " + dump_utf8(value)
    exact = form.pretty is False
    text: str = _yaml.dump(
        make_serializable(value) if exact else _omit_output_lines(make_serializable(value)),
        Dumper=_dumper(exact=exact),
        indent=_EXACT_INDENT if exact else form.indent,
        width=form.yaml_width,
        allow_unicode=True,
        default_flow_style=False,
    )
    return "\n" + indented(text.removesuffix("\n").removesuffix("\n..."), " " * form.indent)


def _omit_output_lines(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    duplicated = [key for key in ("stdout", "stderr") if key in value and f"{key}_lines" in value and "cmd" in value]
    return {**value, **{f"{key}_lines": "<omitted>" for key in duplicated}}  # pyright: ignore[reportUnknownVariableType]  # any mapping


@cache
def _dumper(*, exact: bool) -> type[yaml.SafeDumper]:
    base: Any = getattr(yaml, "CSafeDumper", yaml.SafeDumper)  # libyaml's, where PyYAML was built with it
    dumper_class: Any = type("ResultDumper", (base,), {"ignore_aliases": lambda self, data: True})  # noqa: ARG005  # pyright: ignore[reportUnknownLambdaType]  # as PyYAML calls it
    dumper_class.add_representer(str, _represent_exact if exact else _represent_readable)
    return dumper_class


def _represent_readable(dumper: Any, text: str) -> yaml.Node:
    text = _escape_surrogates(text)
    if "\n" not in text:
        return dumper.represent_str(text)
    lines = (line.rstrip() for line in printable(text).expandtabs().splitlines())
    return dumper.represent_scalar("tag:yaml.org,2002:str", "\n".join(lines).rstrip(), style="|")


def _represent_exact(dumper: Any, text: str) -> yaml.Node:
    """Represent a multi-line string as a block if YAML allows it; otherwise the emitter quotes it."""
    return dumper.represent_scalar(
        "tag:yaml.org,2002:str", _escape_surrogates(text), style="|" if "\n" in text else None
    )


def _escape_surrogates(text: str) -> str:
    """Return `text` with escapes for lone surrogates, which libyaml cannot write."""
    return text if text.isascii() else text.encode("utf-8", "backslashreplace").decode()
