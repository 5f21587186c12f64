"""List the `ansible.*` names that the plugins and modules of installed collections import, and that pyplay lacks.

python -m benchmarks.plugins.imports DIRECTORY/ansible_collections
"""

# a command

from __future__ import annotations

import ast
import importlib
import re
import sys
from collections import defaultdict
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay import remote
from pyplay.base.config.settings import Settings
from pyplay.plugins.adapters.user_plugins import UserPlugins

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from types import ModuleType

_IMPORT = re.compile(r"(?m)^[ \t]*(from ansible\b\S* +import +(?:\([^)]*\)|(?:.*\\\n)*.*)|import ansible\b.*)")


def imports_of(path: Path) -> Iterator[tuple[str, str]]:
    """Yield the module and the member of each import from `ansible`. The member is "" for a whole module."""
    for text in _IMPORT.findall(path.read_text(errors="replace")):
        with suppress(SyntaxError):  # a line of documentation
            node = ast.parse(text).body[0]
            if isinstance(node, ast.ImportFrom):
                yield from ((str(node.module), alias.name.strip("*")) for alias in node.names)
            elif isinstance(node, ast.Import):
                yield from ((alias.name, "") for alias in node.names)


def exists(import_module: Callable[[str], ModuleType], module: str, member: str) -> bool:
    """Whether the import works."""
    try:
        return hasattr(import_module(module), member or "__name__") or bool(import_module(f"{module}.{member}"))
    except ImportError:
        return False


def main(root: Path) -> None:
    """Print each missing name with its users. Some names exist only for callbacks, and show up here all the same."""
    users: dict[tuple[str, str], set[tuple[str, str]]] = defaultdict(set)
    for path in root.glob("*/*/plugins/*/**/*.py"):
        namespace, collection, _, kind, *_ = path.relative_to(root).parts
        for name in imports_of(path):
            users[name].add((f"{namespace}.{collection}", kind))
    on_controller = UserPlugins(Settings()).plugin_env().importer.import_module
    sys.path.insert(0, str(Path(remote.__file__).parent))  # what hosts get as `ansible`
    missing = 0
    for (module, member), places in sorted(users.items()):
        is_for_hosts = module.startswith("ansible.module_utils")
        lacking = [
            f"{collection} ({kind})"
            for collection, kind in sorted(places)
            if not exists(
                importlib.import_module if is_for_hosts and "module" in kind else on_controller, module, member
            )
        ]
        if lacking:
            missing += 1
            print(f"{module}.{member}: {', '.join(lacking)}")
    print(f"{missing} of {len(users)} names are missing")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
