"""An application: one playbook at one revision, with its hosts and variables."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pyplay.startup.dataclass import dataclass

Spec = Mapping[str, Any]
"""The rendered template of one application, as JSON.

Its keys are `labels`, `playbook`, `inventory`, `hosts` (patterns), `requirements`, `parameters`, `vars` and `health`.
`playbook` has `path` and `root`, plus `repo` and `revision` if it comes from git. The last three keys hold values
encoded by `values.encode`.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class Application:
    """A spec whose playbook files and host patterns have been resolved.

    `snapshot` is the hash of the playbook's files, and `revision` is the hash of `snapshot` and `spec` together. A new
    git `commit` or a different list of `hosts` does not by itself change the revision.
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
