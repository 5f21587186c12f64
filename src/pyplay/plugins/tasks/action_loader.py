"""The object that an action plugin gets as `self._loader`."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from pyplay.actions.files import VAULT_HEADER
from pyplay.plugins.api.ansible.errors import AnsibleFileNotFound
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.parsing.vault import VaultLib
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.variables import decrypted_copy
from pyplay.source import inputs
from pyplay.source.text import may_be_evaluated
from pyplay.source.yaml import load_text
from pyplay.templating.lookup_call import lookup_call

if TYPE_CHECKING:
    from pyplay.actions.base import ActionCall
    from pyplay.plugins.tasks.action_host import TaskHost


class ActionLoader(DataLoader):
    """Reads files relative to the playbook. Decrypted copies of vault files are removed when the task ends."""

    find_vars_files: Any = VarsLoader.find_vars_files

    def __init__(self, call: ActionCall, host: TaskHost) -> None:
        super().__init__(lookup_call(call.templar))
        self.action_call, self.host, self.check_known = call, host, host.check_known

    @property
    def _vault(self) -> VaultLib:
        return VaultLib.of(self.action_call.vault, self.action_call.templar.environment.secrets.add)

    def _parse(self, data: Any) -> Any:
        call, text = self.action_call, os.fsdecode(data.read() if hasattr(data, "read") else data)
        return decrypted_copy(
            load_text(str.__str__(text), "<plugin>", vault=call.vault, trusted=may_be_evaluated(data)), call.templar
        )

    def get_real_file(self, file_path: Any, decrypt: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the path of a file, or of a decrypted copy if it is a vault file. Raises AnsibleFileNotFound."""
        path = self.path_dwim(os.fsdecode(file_path))
        try:
            inputs.refuse_special(path)
            with inputs.open_on_disk(path) as stream:
                if not decrypt or stream.read(len(VAULT_HEADER)) != VAULT_HEADER:
                    return path
        except OSError as error:
            raise AnsibleFileNotFound(f"{path}: {error.strerror}") from error
        return self.host.make_copy(self._read(path))

    def cleanup_tmp_file(self, file_path: Any) -> None:
        """Remove a decrypted copy; other files are left alone."""
        self.host.remove_copies([os.fsdecode(file_path)])

    def cleanup_all_tmp_files(self) -> None:
        """Remove all decrypted copies."""
        self.host.remove_copies()
