"""Finding and reading files."""

# ruff: noqa: PTH118  # pathlib would normalize the paths

import json
import os
from contextlib import suppress
from typing import Any

import yaml

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source import inputs
from pyplay.base.source.json_events import is_json
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.base.source.vault import HEAD_SIZE, is_vault_text
from pyplay.base.source.yaml import load_text
from pyplay.language.templating.lookups.base import LookupFailed
from pyplay.language.templating.lookups.search import find_file
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleFileNotFound, AnsibleParserError
lazy from pyplay.language.templating.lookups.base import LookupCall


class DataLoader:
    """The part of `ansible.parsing.dataloader.DataLoader` that plugins use to read files."""

    def __init__(self, call: LookupCall | None = None) -> None:
        self._call = call
        self._basedir = call.templar.basedir if call else ""
        self._found: dict[str, None] = {}  # the files that the plugin has searched for or read

    def has_given(self, text: str) -> bool:
        """Whether `text` is the content of a file that the plugin has got through this loader."""
        for path in list(self._found):
            with suppress(AnsibleError):
                if self.is_file(path) and self.get_text_file_contents(path) == text:
                    return True
        return False

    @property
    def default_templar(self) -> Any:
        """The templar that does the rendering when a plugin creates Ansible's `Templar` with this loader, or None."""
        return self._call and self._call.templar

    def get_basedir(self) -> str:
        """Return the playbook's directory."""
        return self._basedir or os.curdir

    def set_basedir(self, basedir: str) -> None:
        """Change the directory that relative names start from."""
        self._basedir = basedir

    def path_dwim(self, given: str) -> str:
        """Return the absolute form of a path. A relative path starts at the playbook's directory."""
        return inputs.abspath(os.path.join(self.get_basedir(), inputs.expanduser(str(given))))

    def path_dwim_relative(self, path: str, dirname: str, source: str, is_role: bool = False) -> str:
        """Return the path of `source`, searched in `dirname` below `path`, then in the playbook's directory."""
        del is_role
        return find_file([path], self.get_basedir(), dirname, source) or self.path_dwim(source)

    def path_dwim_relative_stack(self, paths: list[str], dirname: str, source: str, is_role: bool = False) -> str:
        """Return the path of `source`, searched in `dirname` below each of `paths`. Raises AnsibleFileNotFound."""
        del is_role
        path = find_file(paths, self.get_basedir(), dirname, source)
        if path is None:
            raise AnsibleFileNotFound(f"file {source} not found")
        self._found[path] = None
        return path

    def path_exists(self, path: str) -> bool:
        """Whether there is something at a path."""
        return inputs.exists(self.path_dwim(path))

    def is_file(self, path: str) -> bool:
        """Whether there is a file at a path."""
        return inputs.is_file(self.path_dwim(path))

    def is_directory(self, path: str) -> bool:
        """Whether there is a directory at a path."""
        return inputs.is_dir(self.path_dwim(path))

    def list_directory(self, path: str) -> list[str]:
        """Return the names in a directory."""
        return sorted(inputs.listdir(self.path_dwim(path)))

    def get_text_file_contents(self, file_name: str, encoding: str | None = None) -> str:
        """Return the text of a file, decrypted if it is a vault file."""
        return self._read(file_name).decode(encoding or "utf-8", "surrogateescape")

    def _get_file_contents(self, file_name: str) -> tuple[bytes, bool]:
        """Return the decrypted bytes of a file, and whether they may be shown, which is false for a vault file."""
        path = self.path_dwim(file_name)
        try:
            with inputs.open_bytes(path) as stream:
                is_encrypted = is_vault_text(stream.read(HEAD_SIZE))
        except OSError as error:
            raise AnsibleFileNotFound(f"{path}: {error.strerror}") from error
        return self._read(file_name), not is_encrypted

    def load_from_file(self, file_name: str, cache: Any = None, unsafe: bool = False, *_: Any, **options: Any) -> Any:
        """Return the data of a YAML or JSON file."""
        del cache, unsafe
        text = self.get_text_file_contents(file_name)
        return self.load(Trusted(text) if options.get("trusted_as_template") else text)

    def load(self, data: str, *_: Any, **__: Any) -> Any:
        """Return the data of a YAML or JSON text. Raises AnsibleParserError."""
        try:
            return self._parse(data)
        except (yaml.YAMLError, PyplayError) as error:
            raise AnsibleParserError(str(error)) from error

    def _parse(self, data: Any) -> Any:
        if may_be_evaluated(data):
            return load_text(str.__str__(data), "<plugin>")
        return json.loads(data) if isinstance(data, str) and is_json(data) else yaml.safe_load(data)

    def is_executable(self, path: str) -> bool:
        """Whether the file at a path can be run."""
        return inputs.access(self.path_dwim(path), os.X_OK)

    def get_real_file(self, file_path: str, decrypt: bool = True) -> str:
        """Return the path of a file that can be read without decrypting it. Raises AnsibleError for a vault file."""
        path = self.path_dwim(file_path)
        _, may_be_shown = self._get_file_contents(path)
        if decrypt and not may_be_shown:
            raise AnsibleError(
                f"{path} is encrypted, and pyplay does not write secrets to disk",
                help_text="read it with the unvault lookup",
            )
        return path

    def _read(self, file_name: str) -> bytes:
        path = self.path_dwim(file_name)
        self._found[path] = None
        try:
            if self._call is not None:
                return self._call.read_file(path)
            return inputs.read_bytes(path)
        except (LookupFailed, OSError) as error:
            raise AnsibleFileNotFound(str(error)) from error
