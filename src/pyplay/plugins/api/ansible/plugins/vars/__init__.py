"""The base class of vars plugins, and the loader that is passed to them."""

import os
from pathlib import Path
from typing import Any
lazy from collections.abc import Sequence

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import Computed, mark_trusted
from pyplay.base.source.yaml import load_text, read_text
from pyplay.language.inventory.varfiles import EXTENSIONS, files_for
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.parsing.vault import VaultLib
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
lazy from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.language.templating.lookups.base import LookupCall


class BaseVarsPlugin(AnsiblePlugin):
    """The base class of vars plugins. They extend `get_vars`."""

    is_stateless = False

    def get_vars(self, loader: Any, path: str, entities: Any) -> Any:
        """Store the directory of `path` in `_basedir`. Plugins call this before they load their variables."""
        del loader, entities
        self._basedir = str(Path(path).parent) if Path(path).is_file() else path


class VarsLoader(DataLoader):
    """Finds and reads vars files, including encrypted ones."""

    def __init__(self, vault: VaultSecrets | None, call: LookupCall | None = None) -> None:
        super().__init__(call)
        self._vault_secrets, self._vault = vault, VaultLib.of(vault)

    def find_vars_files(
        self, path: Any, name: str, extensions: Sequence[str] | None = None, allow_dir: bool = True
    ) -> list[str]:  # fmt: skip
        """Return the vars files of the host or group `name` in `path`: one file, or the files in a directory."""
        folder = os.fsdecode(path)
        if extensions is None and allow_dir:
            return files_for(folder, name, EXTENSIONS)
        suffixes = tuple(end if not end or "." in end else f".{end}" for end in extensions or ("", *EXTENSIONS))
        for suffix in suffixes if "/" not in name else ():
            candidate = Path(folder, name + suffix)
            if candidate.is_file() or (allow_dir and candidate.is_dir()):
                return files_for(folder, name + suffix, suffixes)
        return []

    def load_from_file(self, file_name: Any, cache: Any = None, unsafe: Any = None, *_: Any, **options: Any) -> Any:
        """Return the data of a YAML or JSON file. Raises PlaybookError.

        The file may have been fetched from a host. So its strings are rendered as templates only if it is encrypted, or
        if the plugin passes `trusted_as_template=True`.
        """
        del cache, unsafe
        path, vault = self.path_dwim(os.fsdecode(file_name)), self._vault_secrets
        text, secret = read_text(path, vault=vault)
        if secret or options.get("trusted_as_template"):
            return load_text(text, path, vault=vault, secret=secret)
        return mark_trusted(load_text(text, path, vault=vault, trusted=False), Origin(path), Computed)

    def load(self, data: Any, *_: Any, **__: Any) -> Any:
        """Return the data of YAML or JSON text; its strings are not templates. Raises PlaybookError."""
        return load_text(os.fsdecode(data), "<vars plugin>", vault=self._vault_secrets, trusted=False)
