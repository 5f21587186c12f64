"""The survey for the resource kind `sysctl`, a kernel parameter that is set in a file.

The identity is `FILE#NAME`, such as `/etc/sysctl.conf#net.ipv4.ip_forward`.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources import part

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
        """Restore the kernel's former value, if it still has the value that pyplay set."""
        path, former = _proc_path(name), item["kept"].get("live")
        if former is None or not os.access(path, os.R_OK | os.W_OK):
            return False
        now = files.read_bytes(path).decode("utf-8", "surrogateescape").split()
        is_ours = now == (item["applied"] or {}).get("value", "").split()
        if now == former.split() or not (item["returns"] or is_ours):
            return False
        if not item["returns"] and _is_set_elsewhere(context, item, name, now):
            return False
        if not context.check:
            with open(path, "wb") as stream:
                stream.write(former.encode("utf-8", "surrogateescape") + b"\n")
        return True


def _is_set_elsewhere(context, item, name, value_fields):
    """Whether another file that is read at boot gives a kernel parameter this value. Source: sysctl.d(5)."""
    import glob  # noqa: PLC0415  # slow to load, and only a removal needs it

    paths = {os.path.realpath(path) for pattern in _SYSCTL_FILES for path in glob.glob(pattern)}
    others = [path for path in paths - {part.split(item["id"])[0]} - context.gone if os.path.isfile(path)]
    settings = (part.observe_with(_select, part.identity_of(path, name)) for path in others)
    return any(setting and setting["value"].split() == value_fields for setting in settings)
