"""Validate the YAML of a playset file, and convert it to `Playset` objects."""

from __future__ import annotations

import re
from datetime import time
from typing import TYPE_CHECKING, Any
from zoneinfo import ZoneInfo

from pyplay.diagnostics.model import Diagnostic, Origin
from pyplay.playset.definition.model import DAY, Amount, Playset, Policy, Retry, RolloutStep, Window
from pyplay.playset.definition.schema import FILE
from pyplay.playset.definition.selector import parse_selector
from pyplay.playset.errors import PlaysetError
from pyplay.playset.limits import Limits
from pyplay.playset.values import contains_decrypted, encode
from pyplay.source.combining import merge
from pyplay.source.shapes import is_map
from pyplay.source.text import origin_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

_UNITS = {"d": DAY, "h": 3600, "m": 60, "s": 1, "": 1}


def parse_playsets(document: Any, path: str) -> list[Playset]:
    """Return the playsets of the YAML document of the file `path`. Raises PlaysetError with all its errors."""
    Limits(trusted=True).check(document, path)
    if contains_decrypted(document):
        hint = "decrypt it, and encrypt individual values with `pyplay vault encrypt_string`"
        raise PlaysetError.of("playset-secret", f"{path} is encrypted as a whole", help=hint)
    errors = list(FILE.errors(document, path, Origin(path, 1, 1))) or list(_inconsistencies(document["playsets"]))
    if errors:
        raise PlaysetError(dict.fromkeys(errors))
    return [_playset(written) for written in document["playsets"]]


def seconds(written: Any) -> float:
    """Convert a duration such as `1h30m` to seconds."""
    return sum(float(number) * _UNITS[unit] for number, unit in re.findall(r"([\d.]+)([dhms]?)", str(written)))


def template_for(template: Mapping[str, Any], generator: Mapping[str, Any]) -> dict[str, Any]:
    """Return the playset's `template` with that of `generator` merged over it, and `playbook` in its long form."""
    base, override = (
        {**part, "playbook": {"path": part["playbook"]}} if isinstance(part.get("playbook"), str) else part
        for part in (template, generator.get("template", {}))
    )
    return merge(base, override)


def _inconsistencies(playsets: list[Any]) -> Iterator[Diagnostic]:
    names: set[str] = set()
    for playset in playsets:
        name, origin = playset["name"], origin_of(playset["template"])
        if name in names:
            yield Diagnostic("playset-duplicate", f"two playsets are named {name}", origin_of(name), help="rename one")
        names.add(name)
        for generator in playset["generators"]:
            template = template_for(playset["template"], generator)
            playbook = template.get("playbook", {})
            needed = {"name": "name" in template, "hosts": "hosts" in template, "playbook.path": "path" in playbook}
            needed["playbook.repo"] = "repo" in playbook or "revision" not in playbook
            for key in (key for key, is_present in needed.items() if not is_present):
                yield Diagnostic("playset-key", f"`template` needs `{key}`", origin, help=f"add `{key}`")


def _convert_keys(written: Mapping[str, Any], **converters: Callable[[Any], Any]) -> dict[str, Any]:
    """Convert each key that is present with its converter. Missing keys are omitted, so their defaults apply."""
    return {key: convert(written[key]) for key, convert in converters.items() if key in written}


def _playset(written: Mapping[str, Any]) -> Playset:
    return Playset(
        **_convert_keys(written, name=str, generators=tuple, policy=Policy, notify=tuple),
        **_convert_keys(written, prune=bool, prune_resources=bool, self_heal=bool, allow_empty=bool),
        **_convert_keys(written, preserve_on_deletion=bool, max_delete=_amount, max_parallel=int, timeout=seconds),
        **_convert_keys(written, ignore_differences=tuple, preserved_fields=tuple, shared_resources=tuple),
        **_convert_keys(written, retry=_retry, health=_play, on_delete=lambda tasks: _play({"tasks": tasks})),
        **_convert_keys(written.get("health", {}), interval=seconds, progress_deadline=seconds),
        **_strategy(written.get("strategy")),
        template=written["template"],
        windows=tuple(map(_window, written.get("windows", ()))),
    )


def _play(written: Mapping[str, Any]) -> dict[str, Any]:
    return {"gather_facts": written.get("gather_facts", False), "tasks": encode(written["tasks"])}


def _strategy(written: Any) -> dict[str, Any]:
    if not is_map(written):
        return {}
    steps = tuple(
        RolloutStep(
            **_convert_keys(step, match=parse_selector, max_update=_amount, soak=seconds, pause=bool, allow_empty=bool),
            origin=origin_of(step),
        )
        for step in written["rolling"]
    )
    return {"rolling": True, "steps": steps, "reverse_deletion": written.get("deletion_order") == "reverse"}


def _amount(written: Any) -> Amount:
    return Amount(int(str(written).removesuffix("%")), str(written).endswith("%"))


def _retry(written: Mapping[str, Any]) -> Retry:
    return Retry(**_convert_keys(written, limit=int, delay=seconds, factor=int, max_delay=seconds))


def _window(written: Mapping[str, Any]) -> Window:
    times = _convert_keys(written, days=tuple, start=time.fromisoformat, duration=seconds, time_zone=ZoneInfo)
    return Window(written["kind"] == "allow", match=parse_selector(written.get("match")), **times)
