"""The survey for the resource kind `sysctl`, a kernel parameter that is set in a file.

A *survey* finds the resources that a module call manages, and describes each one as a `Target`. A resource's
*identity* is its unique name within its kind. `survey` explains the steps.

The identity is `FILE#NAME`, such as `/etc/sysctl.conf#net.ipv4.ip_forward`.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources import part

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


def observe(identity):
    """Return a parameter's attributes, or None if the file does not set the parameter.

    `value` is the value in the file, and `live` is the kernel's current value.
    """
    attributes = part.observe_with(_select, identity)
    try:
        live = files.read_bytes(_proc_path(part.split(identity)[1])).decode("utf-8", "replace")
    except OSError:
        return attributes
    return attributes and dict(attributes, live=" ".join(live.split()))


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
