"""The object that an action plugin gets as `self._loader`."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from pyplay.base.source import inputs
from pyplay.base.source.text import may_be_evaluated
from pyplay.base.source.yaml import load_text
from pyplay.language.templating.lookup_call import lookup_call
from pyplay.plugins.api.ansible.errors import AnsibleFileNotFound
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.parsing.vault import VaultLib
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.variables import decrypted_copy
from pyplay.tasks.actions.files import VAULT_HEADER

if TYPE_CHECKING:
    from pyplay.base.source.vault import VaultSecrets
    from pyplay.language.templating.templar import Templar
    from pyplay.plugins.tasks.action_host import TaskHost


class ActionLoader(DataLoader):
    """Reads files relative to the playbook. Decrypted copies of vault files are removed when the task ends."""

    find_vars_files: Any = VarsLoader.find_vars_files

    def __init__(self, templar: Templar, vault: VaultSecrets | None, host: TaskHost) -> None:
        super().__init__(lookup_call(templar))
        self._templar, self._vault_secrets, self.host, self.check_known = templar, vault, host, host.check_known

    @property
    def _vault(self) -> VaultLib:
        return VaultLib.of(self._vault_secrets, self._templar.environment.secrets.add)

    def _parse(self, data: Any) -> Any:
        text = os.fsdecode(data.read() if hasattr(data, "read") else data)
        return decrypted_copy(
            load_text(str.__str__(text), "<plugin>", vault=self._vault_secrets, trusted=may_be_evaluated(data)),
            self._templar,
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
