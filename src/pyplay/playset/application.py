"""An application: one playbook at one revision, with its hosts and variables."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pyplay.base.dataclass import dataclass

Spec = Mapping[str, Any]
"""The rendered template of one application, as JSON.

Its keys are:
- `labels`, `inventory`, `requirements` and `hosts` (a list of host patterns).
- `playbook`, a mapping with `path` and `root`. If the playbook comes from git, it also has `repo` and `revision`.
- `parameters`, `vars` and `health`, whose values are encoded by `values.encode`.
- `pass_parameters`, only if it is false.
"""

_NEVER_PASSED = frozenset({"vars", "environment"})  # Ansible has variables of these names


def passed_parameters(spec: Spec) -> dict[str, Any]:
    """Return the parameters that a run receives as extra variables of the same name."""
    if not spec.get("pass_parameters", True):
        return {}
    parameters = spec["parameters"].items()
    return {name: value for name, value in parameters if name not in _NEVER_PASSED and name not in spec["vars"]}


@dataclass(frozen=True, slots=True, kw_only=True)
class Application:
    """A spec whose playbook files and host patterns have been resolved.

    Attributes:
        revision: The hash of `snapshot` and `spec` together. It does not depend on `commit` or `hosts`.
        snapshot: The hash of the playbook's files.
        commit: The git commit that the files come from, or "" for a local playbook.
        hosts: The names of the hosts that the spec's patterns match.
    """

    name: str
    spec: Spec
    revision: str
    snapshot: str = ""
    commit: str = ""
    hosts: tuple[str, ...] = ()

    @property
    def labels(self) -> Mapping[str, Any]:
        """The labels by which rollout steps and sync windows select applications."""
        return self.spec["labels"]
