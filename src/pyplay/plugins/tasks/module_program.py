"""Package a module and its arguments as one program, for action plugins that send it to the host themselves."""

from __future__ import annotations

import base64
import json
from typing import TYPE_CHECKING, Any

from pyplay.transport.shipping.archive import make_zip
from pyplay.transport.shipping.parts import empty_package

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.transport.shipping.build import BuiltModule

_STYLES = {"binary": "binary", "key_value": "old", "want_json": "non_native_want_json", "json_args": "new"}
_PROGRAM = """#!{python}
import base64, sys, tempfile
with tempfile.NamedTemporaryFile(suffix=".zip") as parts, tempfile.NamedTemporaryFile("w") as arguments:
    parts.write(base64.b64decode({parts!r}))
    arguments.write({arguments!r})
    parts.flush()
    arguments.flush()
    sys.path[0], sys.argv[1:] = parts.name, [arguments.name]
    exec(compile({source!r}, {name!r}, "exec"), dict(__name__="__main__", __file__={name!r}, __package__={package!r}))
"""


def module_program(module: BuiltModule, args: Mapping[str, Any], python: str) -> tuple[str, bytes]:
    """Return Ansible's name for the module's style, and the program.

    Only a program of the style `new` contains `args`. For other styles, the plugin has to pass them.
    """
    source = module.script(args)
    if module.style in _STYLES:
        return _STYLES[module.style], source
    names = module.package.split(".") if module.package else []
    parent_packages = [empty_package(".".join(names[: count + 1])) for count in range(len(names))]
    files = {part.path: part.source for part in (*parent_packages, *module.parts)}
    return "new", _PROGRAM.format(
        python=python,
        parts=base64.b64encode(make_zip(files.items())),
        arguments=json.dumps({"ANSIBLE_MODULE_ARGS": args}, default=str),
        source=source,
        name=module.main.path,
        package=module.package,
    ).encode()
