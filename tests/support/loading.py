"""A playbook loader that needs no plugins: names stay as written and every module exists, unless a test says otherwise."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

from pyplay.language.collections.finder import Collections
from pyplay.language.playbook.builtin import resolve_action
from pyplay.language.playbook.loader import PlaybookLoader


def plain_loader(settings: Any, *, extra_vars: Any = None, vault: Any = None, **services: Any) -> PlaybookLoader:
    """Return a loader; `services` replace members of `LoaderServices`."""
    defaults = {
        **dict.fromkeys(("warn", "add_playbook", "add_role", "check_group"), lambda _: None),
        **dict.fromkeys(("find_module", "find_lookup"), lambda *_: True),
        **dict.fromkeys(("is_overridden", "runs_once"), lambda _: False),
        **dict.fromkeys(("known_modules", "known_lookups"), tuple),
        "collections": Collections.of(settings),
        "module_options": lambda _: (),
        "render": lambda value, *_: value,
        "route_module": lambda name, *_: (resolve_action(name), ()),
    }
    assert services.keys() <= defaults.keys()
    return PlaybookLoader(settings, SimpleNamespace(**defaults | services), extra_vars=extra_vars, vault=vault)
