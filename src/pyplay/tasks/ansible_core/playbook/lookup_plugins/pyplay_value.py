"""A lookup that asks pyplay for the value of a variable's template. It runs in ansible-core."""

from __future__ import annotations

from importlib import import_module
from typing import Any

AnsibleUndefinedVariable: Any = import_module("ansible.errors").AnsibleUndefinedVariable
LookupBase: Any = import_module("ansible.plugins.lookup").LookupBase


class LookupModule(LookupBase):
    """`lookup('pyplay_value', NUMBER)`."""

    def run(self, terms: list[int], *_: Any, **__: Any) -> list[Any]:
        """Return the value."""
        answer = import_module("pyplay_channel").ask("T", terms[0])
        if "error" in answer:
            raise AnsibleUndefinedVariable(answer["error"])
        return [answer["value"]]
