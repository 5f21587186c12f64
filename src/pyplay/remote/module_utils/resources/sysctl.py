"""The survey for the resource kind `sysctl`, a kernel parameter that is set in a file.

The identity is `FILE#NAME`, such as `/etc/sysctl.conf#net.ipv4.ip_forward`.
"""

import fnmatch
import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources import part
from pyplay.remote.module_utils.resources.kinds import STILL_IN_FORCE

_SYSCTL_FILES = ("/etc/sysctl.conf", "/etc/sysctl.d/*.conf")
_SWAP = str.maketrans("./", "/.")


def _dotted(name):
    """Return a name with dots as separators. Source: sysctl.d(5)."""
    return name.translate(_SWAP) if "/" in name.partition(".")[0] else name


def _select(name, lines):
    settings = [line.partition("=") for line in lines]
    values = [value.strip() for key, equals, value in settings if equals and _dotted(key.strip().lstrip("-")) == name]
    return {"value": values[-1]} if values else None


def _proc_path(name):
    return "/proc/sys/" + name.translate(_SWAP)


def _live_value(name, errors="surrogateescape"):
    """Return the kernel's current value, or None if it cannot be read."""
    try:
        return " ".join(files.read_bytes(_proc_path(name)).decode("utf-8", errors).split())
    except OSError:
        return None


def observe(identity):
    """Return a parameter's attributes, or None if the file does not set the parameter.

    `value` is the value in the file, and `live` is the kernel's current value.
    """
    attributes, live = part.observe_with(_select, identity), _live_value(part.split(identity)[1], "replace")
    return attributes if live is None else attributes and dict(attributes, live=live)


class Parameter(part.PartSurvey):
    """The survey for the module `sysctl`.

    The kernel's value is an attribute only if the option `sysctl_set` is true.
    """

    kind = "sysctl"
    select = staticmethod(_select)

    def targets(self):
        """Return the parameter, and its file if that is new."""
        args, name = self.args, _dotted(self.args["name"])
        target = self.part(self.paths.real(args["sysctl_file"]), name)
        target.writes.append("/proc/sys/" if args["reload"] else _proc_path(name))
        if self.present:
            target.wanted["value"] = self.code["normalize_value"](args["value"])
        if self.present and (args["sysctl_set"] or args["reload"]):
            target.reads.append(_proc_path(name))
            self.exact = args["sysctl_set"]  # otherwise no attribute shows that the kernel's value calls for a reload
        if self.present and args["sysctl_set"]:
            target.observe = lambda: observe(target.identity)
            target.before = target.observe()
            if not args["ignoreerrors"] and (args["reload"] or os.path.exists(_proc_path(name))):
                target.wanted["live"] = " ".join(target.wanted["value"].split())
        return self.with_file([target], creates=self.present)

    @classmethod
    def observer(cls, _module):
        """Read a parameter from its file and the kernel."""
        return observe

    @staticmethod
    def live_state(name: str) -> dict:
        """Return the kernel's value."""
        live = _live_value(name)
        return {} if live is None else {"live": live}

    @staticmethod
    def undo_live_state(context, item, name):
        """Restore the kernel's former value, if it still has the value that pyplay set. Otherwise name what stays."""
        path, former = _proc_path(name), item["kept"].get("live")
        now = _simulated_value(context, name)
        if now is None:
            return False
        if former in (None, now):  # no other value is known, as if a regular run has set this one
            if _declares(item["applied"], now) and not _declares(item["former"], now):
                context.remarks[item["id"]] = {"reason": STILL_IN_FORCE}
            return False
        reason = _why_value_stays(context, item, name, now)
        if reason:
            context.remarks[item["id"]] = {"reason": "the running kernel's value is not reverted, because " + reason}
            return False
        if item.get("existing"):
            context.remarks[item["id"]] = {"reason": "its value from before the first apply stays in force"}
        data = former.encode("utf-8", "surrogateescape") + b"\n"
        if context.check:
            context.texts[path] = data
        else:
            with open(path, "wb") as stream:
                stream.write(data)
        return True


def _declares(attributes: "dict | None", live: str) -> bool:
    return (attributes or {}).get("value", "").split() == live.split()


def _why_value_stays(context: object, item: dict, name: str, now: str) -> str:
    """Return why the kernel's value `now` of the parameter `name` is not set back, or ""."""
    if not os.access(_proc_path(name), os.W_OK):
        return "this user cannot set it"
    if item["returns"]:
        return ""
    if not _declares(item["applied"], now):
        return "it differs from the value that pyplay set"
    others = _boot_files(context) - {part.split(item["id"])[0]}
    if any(_settings_in(context, path).get(name) == now for path in others):
        return "another file sets it"
    return ""


def _simulated_text(context: object, path: str) -> "str | None":
    """Return the text of a file after the removals so far, or None if it cannot be read."""
    if path in context.gone:
        return None
    try:
        data = context.texts[path] if path in context.texts else files.read_bytes(path)
    except OSError:
        return None
    return data.decode("utf-8", "surrogateescape")


def _simulated_value(context: object, name: str) -> "str | None":
    text = _simulated_text(context, _proc_path(name))
    return None if text is None else " ".join(text.split())


def _settings_in(context: object, path: str) -> dict:
    """Return the value of each parameter that the file `path` sets."""
    lines = (line.strip() for line in (_simulated_text(context, path) or "").splitlines())
    settings = (line.partition("=") for line in lines if not line.startswith(("#", ";")))
    return {_dotted(key.strip().lstrip("-")): " ".join(value.split()) for key, equals, value in settings if equals}


def _is_boot_file(path: str) -> bool:
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in _SYSCTL_FILES)


def _boot_files(context: object) -> set:
    """Return the files that are read at boot, also those that have come back in check mode. Source: sysctl.d(5)."""
    import glob  # noqa: PLC0415  # slow to load, and only a removal needs it

    found = {os.path.realpath(path) for pattern in _SYSCTL_FILES for path in glob.glob(pattern)}
    return found.union(filter(_is_boot_file, context.texts))


def loaded_from(context: object, path: str) -> set:
    """Return the parameters whose value in the kernel is the one that the file `path` gives them at boot."""
    settings = _settings_in(context, path) if _is_boot_file(path) else {}
    return {name for name, value in settings.items() if _simulated_value(context, name) == value}


def set_at_boot(context: object) -> set:
    """Return the parameters that any file sets at boot."""
    return {name for path in _boot_files(context) for name in _settings_in(context, path)}
