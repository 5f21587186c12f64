"""Make the standard library behave as in Python 3.12, for third-party plugins and modules.

Users of ansible-core can keep an older Python for the code that needs one, but pyplay's Python is fixed. Each function
below reverts one later change. It applies to the whole process, because plugins also depend on it through libraries.
Source: "What's New in Python", 3.13 to 3.15.
"""

import binascii
import functools
import importlib.machinery
import importlib.util
import os
import re
import sys

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable


def until_padding(data: bytes) -> bytes:
    """Return Base64 `data` up to the first padding that completes a group. Python 3.15 also decodes what follows."""
    if b"=" not in data.rstrip(b"=\r\n"):
        return data
    data = re.sub(rb"[^A-Za-z0-9+/=]", b"", data)
    digits = 0
    for match in re.finditer(rb"([^=]*)(=*)", data):
        digits += len(match.group(1))
        if digits % 4 >= 2 and digits % 4 + len(match.group(2)) >= 4:
            return data[: match.end()]
    return data


def _stop_at_padding(module: "Any") -> None:
    decode = module.a2b_base64

    @functools.wraps(decode)
    def a2b_base64(data: "Any", **options: "Any") -> bytes:
        if isinstance(data, str) and data.isascii():
            data = data.encode()
        if isinstance(data, (bytes, bytearray)) and not options.get("strict_mode") and "alphabet" not in options:
            data = until_padding(bytes(data))
        return decode(data, **options)

    module.a2b_base64 = a2b_base64


def _parse_days_without_year(module: "Any") -> None:
    """Let `strptime` accept `%d` without a year. Only the step that makes the regular expression refuses it."""
    pattern = module.TimeRE.pattern
    module.TimeRE.pattern = lambda self, text: pattern(self, "%Y" + text)[len(self["Y"]) :]


def _fork_by_default(module: "Any") -> None:
    """Start processes with `fork`. A new interpreter could not import the plugin or module whose function it runs.

    After `set_start_method`, a plugin's own call of that function would fail.
    """
    contexts = module._default_context  # noqa: SLF001
    if contexts._default_context.get_start_method() == "forkserver":  # noqa: SLF001
        contexts._default_context = contexts.get_context("fork")  # noqa: SLF001


def _create_event_loops(asyncio: "Any") -> None:
    """Let `get_event_loop` create a loop if the thread has none."""
    current_loop = asyncio.get_event_loop

    def get_event_loop() -> "Any":
        try:
            return current_loop()
        except RuntimeError:
            asyncio.set_event_loop(asyncio.new_event_loop())
            return current_loop()

    asyncio.get_event_loop = asyncio.events.get_event_loop = get_event_loop


def _add_private_address_names(module: "Any") -> None:
    """Restore two attributes. The tests of ansible.utils read `_version`, and turn any error into false."""
    for kind in module.IPv4Address, module.IPv4Network, module.IPv6Address, module.IPv6Network:
        if not hasattr(kind, "_version"):
            kind._version, kind._max_prefixlen = kind.version, kind.max_prefixlen  # noqa: SLF001


def _add_load_module(machinery: "Any") -> None:
    """Restore the method with which cisco.iosxr loads its gRPC code."""

    def load_module(loader: "Any", _name: object = None) -> "Any":
        spec: "Any" = importlib.util.spec_from_loader(loader.name, loader)
        module = sys.modules.setdefault(loader.name, importlib.util.module_from_spec(spec))
        loader.exec_module(module)
        return module

    machinery.SourceFileLoader.load_module = load_module


def _compress_at_level_9(gzip: "Any") -> None:
    """Restore the default level, on which the bytes of the result depend."""
    for function in gzip.open, gzip.compress, gzip.GzipFile.__init__:
        function.__defaults__ = tuple(9 if value == 6 else value for value in function.__defaults__)


def _extract_unfiltered(tarfile: "Any") -> None:
    """Keep the modes, owners and links of an archive's members, unless the caller names a filter."""
    if tarfile.TarFile.extraction_filter is None:
        tarfile.TarFile.extraction_filter = staticmethod(tarfile.fully_trusted_filter)


def _add_quote(pipes: "Any") -> None:
    """Restore the one function of this removed module that is in use."""
    pipes.quote = importlib.import_module("shlex").quote


_PROCESS_POOLS = "multiprocessing.context"
_REVERSALS = {
    "_strptime": _parse_days_without_year,
    "asyncio": _create_event_loops,
    binascii.__name__: _stop_at_padding,
    "gzip": _compress_at_level_9,
    importlib.machinery.__name__: _add_load_module,
    "ipaddress": _add_private_address_names,
    "pipes": _add_quote,
    _PROCESS_POOLS: _fork_by_default,
    "tarfile": _extract_unfiltered,
}
"""What to do to each module. Those that are not Python files are imported above, because `_Finder` misses them."""
_EVERYTHING = tuple(_REVERSALS)


def restore(names: "Iterable[str]" = _EVERYTHING) -> None:
    """Restore the older behaviour of the modules `names`."""
    for name in names:
        on_import(name, _REVERSALS[name])


def needed_by(header: dict) -> tuple:
    """Return the names to restore for the call of a module that has this `header`.

    ansible-core would use the same Python as we do, unless that is pyplay's own. Process pools need `fork` with any
    Python, because a new interpreter cannot import the module.
    """
    return _EVERYTHING if header.get("own_python") else (_PROCESS_POOLS,)


def arguments(path: str, header: dict) -> list:
    """Return the arguments with which a new Python restores what a call needs, and then runs the zip at `path`."""
    program = (
        "import runpy, sys",
        "sys.argv[:] = sys.argv[1:]",
        "sys.path.insert(0, sys.argv[0])",
        "from %s import restore" % __name__,
        "restore(%r)" % (needed_by(header),),
        "runpy.run_path(sys.path.pop(0), run_name='__main__')",
    )
    return ["-P", "-c", "; ".join(program), path]


def on_import(name: str, adjust: "Callable[[Any], None]") -> None:
    """Call `adjust` with the standard module `name`, now or when it is imported. Further requests are ignored."""
    if name in _FINDER.adjustments:
        return
    if _FINDER not in sys.meta_path:
        sys.meta_path.insert(0, _FINDER)
    if name in sys.modules:
        adjust(importlib.import_module(name))  # this waits if another thread is still importing it
    _FINDER.adjustments[name] = adjust


class _Finder:
    """Adjusts modules when they are imported. One that Python has removed starts empty."""

    def __init__(self) -> None:
        self.adjustments = {}

    def find_spec(self, name: str, path: "Any" = None, _target: object = None) -> "Any":
        if name not in self.adjustments:
            return None
        spec: "Any" = importlib.machinery.PathFinder.find_spec(name, path)
        if spec is None:
            spec = importlib.machinery.ModuleSpec(name, importlib.machinery.SourceFileLoader(name, os.devnull))
        execute = spec.loader.exec_module

        def exec_module(module: "Any") -> None:
            if spec.origin:
                execute(module)
            self.adjustments[name](module)

        spec.loader.exec_module = exec_module
        return spec


_FINDER = _Finder()
