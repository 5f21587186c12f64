"""Find the lines that `htpasswd`, `ini_file` and `pam_limits` manage. Those modules do not report them.

A *name* is the identity that `resources.yml` gives such a part, without its file.
"""

from pyplay.remote.module_utils.resources import part

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Iterator

KINDS = ("htpasswd_user", "ini_option", "pam_limit")


def without(kind: str, name: str, lines: list) -> list:
    """Return `lines` without those of the part `name`."""
    return [line for line, own_name in zip(lines, _names(kind, lines)) if own_name != name]


def _names(kind: str, lines: list) -> "Iterator[str]":
    """Yield for each line the name of its part."""
    section = ""
    for line in map(str.strip, lines):
        if kind == "htpasswd_user":
            fields = [line.partition(":")[0].strip()]
        elif kind == "pam_limit":
            fields = line.partition("#")[0].split()[:3]
        elif is_heading(line):
            section, fields = line[1:-1].strip(), []
        else:
            fields = [section, line.partition("=")[0].strip()]
        yield ":".join(fields).strip(":")


def is_heading(line: str) -> bool:
    """Whether `line` starts a section of an INI file."""
    return line.startswith("[") and line.endswith("]")


class Limit(part.PartSurvey):
    """Lets a removal delete the line of `pam_limits`, which has no `state: absent`."""

    kind = "pam_limit"

    @staticmethod
    def select(name: str, lines: list) -> object:
        """Return the attributes of the limit, or None if `lines` do not set it."""
        own = [line for line, own_name in zip(lines, _names("pam_limit", lines)) if own_name == name]
        return {"value": own[-1].partition("#")[0].split()[-1]} if own else None
