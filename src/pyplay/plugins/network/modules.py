"""Run a device's module in a thread of the worker."""

import ast
import io
import json
import re
import traceback
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.collections.finder import Collections
from pyplay.plugins.api.ansible.module_utils.connection import ConnectionError as PluginConnectionError
from pyplay.plugins.isolation.confinement import confined
from pyplay.plugins.network.importing import BASIC, PrivateImporter
from pyplay.transport.shipping.result import CallResult
lazy from pyplay.transport.shipping.search import ModuleFile

_USES_CONNECTION = re.compile(rb"module_utils\.(connection|network)\b")


def is_for_devices(file: ModuleFile, collections: Collections) -> bool:
    """Whether a module may use a device's connection: it says so, or its collection has plugins for devices."""
    collection = collections.find(".".join(file.name.split(".")[:2])) if file.package else None
    if collection and any(inputs.is_dir(collection.directory(kind)) for kind in ("cliconf", "httpapi", "netconf")):
        return True
    return not file.builtin and _USES_CONNECTION.search(inputs.read_bytes(file.place)) is not None


def run_module(
    importer: PrivateImporter,
    file: ModuleFile,
    args: ModuleOptions,
    printed: io.StringIO,
    *,
    keep_secret: Callable[[str], None],
    refused: list[str] | None,
) -> CallResult:
    """Run a module, and return what a process would have given. Raises Stopped.

    `printed` receives what this thread prints. `refused` is as in `confined`.
    """
    basic: Any = importer.import_module(BASIC)
    call = importer.call
    # As on a host, the module gets plain JSON values. Some test `type(value) is str`.
    plain = json.loads(json.dumps(args)) | {"_ansible_socket": args["_ansible_socket"]}
    basic._cached_arguments.append(plain)  # noqa: SLF001
    with call.at_exit:
        call.at_exit.callback(importer.discard)
        try:
            with confined(refused):
                importer.run_main(file.place, file.package)
        except SystemExit:
            pass
        except PluginConnectionError as error:  # such as a rejected line, which many modules do not catch
            words = _as_text(str(error))
            call.output = json.dumps({"failed": True, "msg": words, "module_stderr": words})
        except Exception:  # noqa: BLE001  # the top-level handler for a module's code
            return CallResult(1, b"", traceback.format_exc().encode("utf-8", "replace"))
        finally:  # a plan also shows the requests of a module that has not come to its end
            for secret in set(basic.registered_secrets()).union(*(each.no_log_values for each in call.instances)):
                keep_secret(secret)
    return CallResult(0, (call.output or printed.getvalue()).encode("utf-8", "surrogateescape"), b"")


def _as_text(message: str) -> str:
    """Return `message` as text if it is the `repr` of a device's bytes."""
    with suppress(SyntaxError, ValueError):
        if message.startswith(("b'", 'b"')) and isinstance(data := ast.literal_eval(message), bytes):
            return data.decode("utf-8", "replace")
    return message
