"""The schema of a playset file. Both validation and the JSON Schema for editors are derived from it."""

import re
from dataclasses import replace
from typing import Any
from zoneinfo import available_timezones

from pyplay.base.source.vault import VaultText
from pyplay.language.templating.syntax import has_template
from pyplay.playset.definition.model import DAYS, NAME_PATTERN, EventKind, Policy
from pyplay.playset.definition.selector import OPERATORS
from pyplay.playset.definition.shapes import Either, ListOf, Record, Reference, Scalar, Shape, choice, matching


def _is_text(value: Any) -> bool:
    return isinstance(value, str) and not isinstance(value, VaultText) and "\0" not in value


def _is_literal(value: Any) -> bool:
    return _is_text(value) and not has_template(value)


def _is_regex(value: Any) -> bool:
    try:
        return _is_literal(value) and bool(re.compile(value))
    except re.error, OverflowError, RecursionError:
        return False


def _one_or_more(shape: Shape) -> Shape:
    return Either(shape, list, ListOf(shape, 1))


_STRING = {"type": "string"}
_TEXT = Scalar("a string, in quotes if it looks like a number", lambda value: _is_text(value) and value, _STRING)
_LITERAL = Scalar("a string without templates", _is_literal, _STRING)
_REGEX = Scalar("a regular expression without templates", _is_regex, _STRING)
_FLAG = Scalar("true or false", lambda value: isinstance(value, bool), {"type": "boolean"})
_COUNT = matching("an integer", r"\d{1,6}", numbers=True)
_POSITIVE = matching("a positive integer", r"[1-9]\d{0,5}", numbers=True)
_AMOUNT = matching("an integer, or a percentage up to 100%", r"\d{1,6}|(100|\d\d?)%", numbers=True)
_TIME = r"\d{1,7}(\.\d+)?s?|(\d{1,4}(\.\d+)?[dhms]){1,4}"
_DURATION = matching("a duration such as 30s, 5m or 1h30m", _TIME, numbers=True)
PERIOD = matching("a positive duration, such as 30s or 5m", rf"(?=.*[1-9])({_TIME})", numbers=True)
_LABEL = Scalar("a string, a number or a boolean", lambda value: isinstance(value, str | int | float))
_MAPPING = Record({}, others=Scalar("any value", lambda _: True))
_FIELD = matching(
    "a field of an application, such as labels.team or playbook.revision",
    r"(labels|vars|parameters)(\..+)?|playbook(\.(repo|path|revision|root))?|inventory|hosts|requirements|health",
)

_SELECTOR_VALUE = Either(_LABEL, str, _LITERAL)
_CONDITION = Record(
    {"key": _LITERAL, "operator": choice(*OPERATORS), "values": ListOf(_SELECTOR_VALUE)}, ("key", "operator")
)
_SELECTOR = Either(Record({}, others=_one_or_more(_SELECTOR_VALUE)), list, ListOf(_CONDITION))

_TEMPLATE = Record({
    "name": _TEXT,
    "labels": Record({}, others=_LABEL),
    "playbook": Either(_TEXT, dict, Record({"repo": _TEXT, "path": _TEXT, "revision": _TEXT, "root": _TEXT})),
    "inventory": _one_or_more(_TEXT),
    "hosts": _one_or_more(_TEXT),
    "requirements": _TEXT,
    "vars": _MAPPING,
})  # fmt: skip

_TOKEN = {
    "token": Scalar("a `!vault` value, or use `token_file`", lambda value: isinstance(value, VaultText), _STRING),
    "token_file": _LITERAL,
    "timeout": PERIOD,
}
_ONE_TOKEN = ("token", "token_file")
_URL = matching("a URL that starts with https://, without templates or credentials", r"https?://[^\s/@{]+(/[^\s{]*)?")
_ENDPOINT = {"command": ListOf(_LITERAL, 1), "url": _URL, **_TOKEN}
_FORGE = {"provider": choice("github", "gitlab", "gitea"), "api": _URL, **_TOKEN}
_PATHS = _one_or_more(Either(_TEXT, dict, Record({"path": _TEXT, "exclude": _FLAG}, ("path",))))
_SCM_FILTER = Record({
    **dict.fromkeys(("repository_match", "label_match", "branch_match"), _REGEX),
    **dict.fromkeys(("paths_exist", "paths_do_not_exist"), ListOf(_LITERAL)),
})  # fmt: skip
_PULL_FILTER = Record(dict.fromkeys(("branch_match", "target_branch_match", "title_match"), _REGEX))
_NESTED = ListOf(Reference("generator", lambda: _GENERATOR), 2)

GENERATORS: dict[str, Shape] = {
    "list": Either(ListOf(_MAPPING), str, _TEXT),
    "git": Record(
        {"repo": _TEXT, "revision": _TEXT, "directories": _PATHS, "files": _PATHS, "path_param_prefix": _LITERAL},
        ("repo",), one_of=("directories", "files"),
    ),
    "inventory": Record(
        {"hosts": _TEXT, "groups": _one_or_more(_TEXT), "labels": _SELECTOR, "vars": _SELECTOR, "flat_list": _FLAG},
        one_of=("hosts", "groups"),
    ),
    "matrix": _NESTED,
    "merge": Record({"merge_keys": ListOf(_LITERAL, 1), "generators": _NESTED}, ("merge_keys", "generators")),
    "scm": Record(
        {**_FORGE, "organization": _TEXT, "all_branches": _FLAG, "clone_protocol": choice("ssh", "https"),
         "filters": ListOf(_SCM_FILTER)},
        ("provider", "organization"), exclusive=_ONE_TOKEN,
    ),
    "pull_request": Record(
        {**_FORGE, "repository": _TEXT, "labels": ListOf(_LITERAL), "forks": _FLAG, "filters": ListOf(_PULL_FILTER)},
        ("provider", "repository"), exclusive=_ONE_TOKEN,
    ),
    "plugin": Record({**_ENDPOINT, "parameters": _MAPPING}, one_of=("command", "url"), exclusive=_ONE_TOKEN),
}  # fmt: skip
_GENERATOR: Record = Record({**GENERATORS, "selector": _SELECTOR, "values": _MAPPING}, one_of=tuple(GENERATORS))

_STEP = Record(
    {"match": _SELECTOR, "max_update": _AMOUNT, "soak": _DURATION, "pause": _FLAG, "allow_empty": _FLAG}, ("match",)
)
_ROLLING = Record({"rolling": ListOf(_STEP, 1), "deletion_order": choice("all_at_once", "reverse")}, ("rolling",))
_HEALTH = Record(
    {"tasks": ListOf(_MAPPING, 1), "gather_facts": _FLAG, "interval": PERIOD, "progress_deadline": _DURATION},
    ("tasks",),
)
_WINDOW = Record({
    "kind": choice("allow", "deny"),
    "days": ListOf(choice(*DAYS), 1),
    "start": matching('a time in quotes, such as "22:00"', r"([01]\d|2[0-3]):[0-5]\d"),
    "duration": PERIOD,
    "time_zone": Scalar("a zone such as Europe/Berlin", lambda value: str(value) in available_timezones(), _STRING),
    "match": _SELECTOR,
}, ("kind",))  # fmt: skip
_RECEIVER = Record(
    {**_ENDPOINT, "events": ListOf(choice(*EventKind), 1)}, one_of=("command", "url"), exclusive=_ONE_TOKEN
)
_NAME = matching("a name made of letters, digits and . _ -", NAME_PATTERN)
_PLAYSET = Record({
    "name": _NAME,
    "generators": ListOf(replace(_GENERATOR, fields={**_GENERATOR.fields, "template": _TEMPLATE}), 1),
    "template": _TEMPLATE,
    "strategy": Either(_ROLLING, str, choice("all_at_once")),
    "health": _HEALTH,
    "policy": choice(*Policy),
    **dict.fromkeys(("prune", "prune_resources", "self_heal", "allow_empty", "preserve_on_deletion"), _FLAG),
    **dict.fromkeys(("pass_parameters", "drop_without_hosts"), _FLAG),
    "max_delete": _AMOUNT,
    "on_delete": ListOf(_MAPPING),
    "ignore_differences": ListOf(_FIELD),
    "preserved_fields": ListOf(_FIELD),
    "shared_resources": ListOf(matching("KIND:NAME, such as package:nginx or path:/srv/*", r".+:.+")),
    "moved": ListOf(Record({"from": _NAME, "to": _NAME}, ("from", "to"))),
    "max_parallel": _POSITIVE,
    "timeout": PERIOD,
    "retry": Record({"limit": _COUNT, "delay": _DURATION, "factor": _POSITIVE, "max_delay": _DURATION}, ("limit",)),
    "windows": ListOf(_WINDOW),
    "notify": ListOf(_RECEIVER),
}, ("name", "generators", "template"))  # fmt: skip
FILE = Record({"playsets": ListOf(_PLAYSET, 1)}, ("playsets",))


def json_schema() -> dict[str, Any]:
    """Return the JSON Schema of a playset file."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "pyplay playsets",
        **FILE.schema(),
        "$defs": {"generator": _GENERATOR.schema()},
    }
