"""A play."""

from typing import Any

from pyplay.language.playbook.keywords import INHERITED
from pyplay.plugins.api.ansible.playbook.base import ModelView


class Play(ModelView):
    """A play."""

    FIELDS = (*INHERITED, "name", "hosts", "gather_facts", "serial", "strategy", "vars", "vars_files")

    def get_vars_files(self) -> list[Any]:
        """Return the play's `vars_files`, not rendered."""
        return list(self.vars_files)
