"""Check the plugins of the inventory, and judge the sources that could not be read."""

import os
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.paths import without_cwd
from pyplay.commands.doctor.findings import NEEDED_BY_BOTH, Finding, Findings
from pyplay.commands.doctor.plugin_imports import source_of
lazy from pyplay.commands.doctor.plugins import PluginCheck
lazy from pyplay.run.project import Project

_PLUGIN = re.compile(r"""(?m)^plugin: *["']?([\w.]+)""")
_INI_HOST = re.compile(r"\s*\w")
_CREATE = Finding("create the inventory, or name another with -i", NEEDED_BY_BOTH)
_SUPPLY = Finding("provide what the dynamic inventory needs, such as credentials", NEEDED_BY_BOTH)


def check_inventory(project: Project, unread: Iterable[Diagnostic], plugins: PluginCheck, findings: Findings) -> None:
    """Add the findings about the inventory. `unread` has the warning for each source that could not be read.

    Both programs go on without such a source, so it matters only if there is no other.
    """
    can_load: dict[Path, bool] = {}  # by the file that names a plugin
    for source in map(Path, project.options.inventory_sources):
        with suppress(OSError):
            for file in sorted(source.rglob("*.y*ml")) if source.is_dir() else [source]:
                is_config = file.suffix in (".yml", ".yaml") and not {"group_vars", "host_vars"} & set(file.parts)
                if is_config and (match := _PLUGIN.search(source_of(file))):
                    can_load[file.absolute()] = plugins.named("inventory", match[1], str(file))
    for warning in unread:
        path, message = Path(warning.origin.path if warning.origin else "").absolute(), without_cwd(warning.message)
        is_dynamic = path in can_load or (os.access(path, os.X_OK) and source_of(path).startswith("#!"))
        if not can_load.get(path, True):
            continue  # the finding about its plugin is the cause
        if not is_dynamic and _has_hosts_before(path, warning.origin.line if warning.origin else 0):
            hint = "fix the file: ansible-core keeps the hosts above the error, but pyplay ignores the whole file"
            findings.add("blocker", message, warning.origin, hint)
        elif project.inventory.hosts:
            findings.add("warning", message, warning.origin, warning.help)
        elif is_dynamic or not os.path.exists(path):  # noqa: PTH110  # `Path.exists` may raise
            findings.add_lack(_SUPPLY if is_dynamic else _CREATE, message if is_dynamic else str(path))
        else:
            findings.add_fault(message, warning.origin, warning.help, certain=True)


def _has_hosts_before(path: Path, line: int) -> bool:
    is_ini = path.suffix.lower() not in (".yml", ".yaml", ".json", ".toml")
    lines = source_of(path).splitlines()[: max(line - 1, 0)]
    return is_ini and any(_INI_HOST.match(text) and not text.split()[0].endswith(":") for text in lines)
