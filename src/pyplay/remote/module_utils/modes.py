"""Parse file modes as users write them: octal digits, numbers, or chmod's symbolic form."""

import os
import stat

_SHIFT = {"u": 6, "g": 3, "o": 0}
_BITS = {"r": 4, "w": 2, "x": 1}
_symbolic_modes = {}  # by the arguments of `_symbolic`: the files of a tree have few different modes


class ModeError(ValueError):
    """A mode is neither octal nor symbolic."""


def current_umask() -> int:
    """Return the umask of this process."""
    mask = os.umask(0o77)
    os.umask(mask)
    return mask


def parse_mode(value: object, current: int, directory: bool, umask: object = None) -> int:
    """Convert the mode option `value` to permission bits. `current` is the file's present mode. Raises ModeError.

    A string of digits is octal, and a number is used unchanged. Any other string is symbolic, as in chmod(1). If a
    symbolic mode names no user class, as in `+w`, the bits in the umask are left alone. `X` sets the execute bit on
    directories, and on files that already have an execute bit. As in Ansible, but not in GNU chmod, `=` also clears
    the set-id bits of a directory.
    """
    if isinstance(value, int) and not isinstance(value, bool):
        mode = value
    elif isinstance(value, str) and _octal(value.strip()):
        mode = int(_octal(value.strip()), 8)
    elif isinstance(value, str) and value:
        key = value.strip(), stat.S_IMODE(current), directory, current_umask() if umask is None else umask
        if key not in _symbolic_modes:
            _symbolic_modes[key] = _symbolic(*key)
        return _symbolic_modes[key]
    else:
        raise ModeError("%r is not a valid file mode" % (value,))
    if not 0 <= mode <= 0o7777:
        raise ModeError("mode %r is out of range: the maximum is 07777" % (value,))
    return mode


def _octal(text: str) -> str:
    """Return the octal digits of `text`, or "" if it contains anything else."""
    digits = text[2:] if text.startswith("0o") else text
    return "" if digits.strip("01234567") else digits


def _symbolic(text: str, mode: int, directory: bool, umask: int) -> int:
    import re  # noqa: PLC0415  # it takes a host 4 ms to load, and most modes are octal

    for clause in text.split(","):
        clause = clause.strip()  # noqa: PLW2901  # spaces after commas are harmless
        if not re.match(r"[ugoa]*(?:[-+=](?:[ugo]|[rwxXst]*))+$", clause):
            raise ModeError("%r is not a valid file mode: write octal digits ('0644') or symbols ('u=rw,g=r')" % text)
        classes = re.match(r"[ugoa]*", clause).group()
        for operator, permissions in re.findall(r"([-+=])([ugo]|[rwxXst]*)", clause[len(classes) :]):
            mode = _apply_operator(mode, classes, operator, permissions, directory, umask)
    return mode


def _apply_operator(mode: int, classes: str, operator: str, permissions: str, directory: bool, umask: int) -> int:
    names = "ugo" if not classes or "a" in classes else classes
    bits = _permission_bits(mode, names, permissions, directory)
    affected = 0
    for name in names:
        affected |= 0o7 << _SHIFT[name]
    if "u" in names:
        affected |= stat.S_ISUID
    if "g" in names:
        affected |= stat.S_ISGID
    if not classes or "o" in names:
        affected |= stat.S_ISVTX
    if not classes:
        bits &= ~umask
    if operator == "+":
        return mode | bits
    if operator == "-":
        return mode & ~bits
    return (mode & ~affected) | bits


def _permission_bits(mode: int, names: str, permissions: str, directory: bool) -> int:
    """Return the bits that `permissions`, such as `rwX`, stand for in the user classes in `names`, such as `ug`."""
    value = special = 0
    for letter in permissions:
        if letter in _BITS:
            value |= _BITS[letter]
        elif letter in _SHIFT:
            value |= (mode >> _SHIFT[letter]) & 7
        elif letter == "X" and (directory or mode & 0o111):
            value |= 1
        elif letter == "s":
            special |= (stat.S_ISUID if "u" in names else 0) | (stat.S_ISGID if "g" in names else 0)
        elif letter == "t":
            special |= stat.S_ISVTX
    for name in names:
        special |= value << _SHIFT[name]
    return special


def format_mode(mode: int) -> str:
    """Return permission bits as results show them: '0644', '01777'."""
    return "0%03o" % stat.S_IMODE(mode)
