"""Describe the built-in modules in the files that Ansible's language server reads for completion and hover texts.

It takes `DOCUMENTATION` from `modules/*.py` below the module location of `ansible --version`.
Source: observed with @ansible/ansible-language-server 1.2.3.
"""

import json
import tempfile
from pathlib import Path

from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.commands.doc.builtin import builtin_entries, full_name


def write_editor_files(directory: Path) -> None:
    """Create `directory` with all files at once. Raises OSError, also if another process was faster."""
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        modules = Path(scratch, "files", "modules")
        modules.mkdir(parents=True)
        for name, entry in builtin_entries("module").items():
            if full_name("module", name).startswith(BUILTIN_PREFIX):
                text = json.dumps(
                    {"module": name, **entry.as_core_data()["doc"]}, indent=1, default=str
                )  # JSON is YAML
                (modules / f"{name}.py").write_text(f'DOCUMENTATION = r"""\n{text}\n"""\n')
        modules.parent.rename(directory)
