"""Validate the YAML of a playset file, and convert it to `Playset` objects."""

import re
from collections.abc import Callable, Iterator, Mapping
from datetime import time
from typing import Any
from zoneinfo import ZoneInfo

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.combining import merge
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import origin_of
from pyplay.playset.definition.model import DAY, Amount, Playset, Policy, Retry, RolloutStep, Window
from pyplay.playset.definition.schema import FILE
from pyplay.playset.definition.selector import parse_selector
from pyplay.playset.errors import PlaysetError
from pyplay.playset.limits import Limits
from pyplay.playset.values import contains_decrypted, encode

_UNITS = {"d": DAY, "h": 3600, "m": 60, "s": 1, "": 1}


def parse_playsets(document: Any, path: str) -> list[Playset]:
    """Return the playsets in `document`, which was loaded from the file `path`.

    Raises PlaysetError, which lists all errors in the file.
    """
    Limits(trusted=True).check(document, path)
    if contains_decrypted(document):
        hint = "decrypt it, and encrypt individual values with `pyplay vault encrypt_string`"
        raise PlaysetError.of("playset-secret", f"{path} is encrypted as a whole", help=hint)
    errors = list(FILE.errors(document, path, Origin(path, 1, 1))) or list(_inconsistencies(document["playsets"]))
    if errors:
        raise PlaysetError(dict.fromkeys(errors))
    return [_playset(raw) for raw in document["playsets"]]


def seconds(raw: Any) -> float:
    """Convert a duration such as `1h30m` to seconds."""
    return sum(float(number) * _UNITS[unit] for number, unit in re.findall(r"([\d.]+)([dhms]?)", str(raw)))


def template_for(template: Mapping[str, Any], generator: Mapping[str, Any]) -> dict[str, Any]:
    """Return the playset's `template`, overridden by the generator's own template.

    The short form `playbook: site.yml` is expanded to `playbook: {path: site.yml}`.
    """
    base, override = (
        {**part, "playbook": {"path": part["playbook"]}} if isinstance(part.get("playbook"), str) else part
        for part in (template, generator.get("template", {}))
    )
    return merge(base, override)


def _inconsistencies(playsets: list[Any]) -> Iterator[Diagnostic]:
    """Yield the errors that the schema cannot detect: duplicate names, and keys missing from a merged template."""
    names: set[str] = set()
    for playset in playsets:
        name, origin = playset["name"], origin_of(playset["template"])
        if name in names:
            yield Diagnostic("playset-duplicate", f"two playsets are named {name}", origin_of(name), help="rename one")
        names.add(name)
        sources = [move["from"] for move in playset.get("moved", ())]
        for old in (old for number, old in enumerate(sources) if old in sources[:number]):
            yield Diagnostic("playset-duplicate", f"{old} is moved twice", origin_of(old), help="remove one entry")
        for generator in playset["generators"]:
            template = template_for(playset["template"], generator)
            playbook = template.get("playbook", {})
            needed = {"name": "name" in template, "hosts": "hosts" in template, "playbook.path": "path" in playbook}
            needed["playbook.repo"] = "repo" in playbook or "revision" not in playbook
            for key in (key for key, is_present in needed.items() if not is_present):
                yield Diagnostic("playset-key", f"`template` needs `{key}`", origin, help=f"add `{key}`")


def _convert_keys(raw: Mapping[str, Any], **converters: Callable[[Any], Any]) -> dict[str, Any]:
    """Convert each key that is present with its converter. Missing keys are omitted, so their defaults apply."""
    return {key: convert(raw[key]) for key, convert in converters.items() if key in raw}


def _playset(raw: Mapping[str, Any]) -> Playset:
    return Playset(
        **_convert_keys(raw, name=str, generators=tuple, policy=Policy, notify=tuple),
        **_convert_keys(raw, pass_parameters=bool, drop_without_hosts=bool),
        **_convert_keys(raw, prune=bool, prune_resources=bool, self_heal=bool, allow_empty=bool),
        **_convert_keys(raw, preserve_on_deletion=bool, max_delete=_amount, max_parallel=int, timeout=seconds),
        **_convert_keys(raw, ignore_differences=tuple, preserved_fields=tuple, shared_resources=tuple),
        **_convert_keys(raw, retry=_retry, health=_play, on_delete=lambda tasks: _play({"tasks": tasks})),
        **_convert_keys(raw.get("health", {}), interval=seconds, progress_deadline=seconds),
        **_strategy(raw.get("strategy")),
        moved={str(move["from"]): move["to"] for move in raw.get("moved", ())},
        template=raw["template"],
        windows=tuple(map(_window, raw.get("windows", ()))),
    )


def _play(raw: Mapping[str, Any]) -> dict[str, Any]:
    return {"gather_facts": raw.get("gather_facts", False), "tasks": encode(raw["tasks"])}


def _strategy(raw: Any) -> dict[str, Any]:
    if not is_map(raw):
        return {}
    steps = tuple(
        RolloutStep(
            **_convert_keys(step, match=parse_selector, max_update=_amount, soak=seconds, pause=bool, allow_empty=bool),
            origin=origin_of(step),
        )
        for step in raw["rolling"]
    )
    return {"rolling": True, "steps": steps, "reverse_deletion": raw.get("deletion_order") == "reverse"}


def _amount(raw: Any) -> Amount:
    return Amount(int(str(raw).removesuffix("%")), str(raw).endswith("%"))


def _retry(raw: Mapping[str, Any]) -> Retry:
    return Retry(**_convert_keys(raw, limit=int, delay=seconds, factor=int, max_delay=seconds))


def _window(raw: Mapping[str, Any]) -> Window:
    times = _convert_keys(raw, days=tuple, start=time.fromisoformat, duration=seconds, time_zone=ZoneInfo)
    return Window(raw["kind"] == "allow", match=parse_selector(raw.get("match")), **times)
