"""Convert ssh_config(5) algorithm lists to the algorithms that asyncssh supports.

A list replaces the default list, unless it starts with `+` (append), `-` (remove) or `^` (prepend). Names that asyncssh
does not support are dropped. Source: ssh_config(5), Ciphers.

asyncssh can parse these lists itself, but it would repeat the work for every host, at 1 ms each.
"""

from functools import cache

from pyplay.transport.connection.login.config import matches
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.ssh import internals

_KINDS = {"HostKeyAlgorithms": ("certificates", "keys"), "PubkeyAcceptedAlgorithms": ("keys",)}
_SLOW_KEY_EXCHANGES = ("diffie-hellman-group-exchange", "diffie-hellman-group17", "diffie-hellman-group18")


@cache
def list_algorithms(keyword: str, text: str | None) -> tuple[str, ...]:
    """Expand `text`, the value of `keyword`, into algorithm names in order of preference.

    Returns () if asyncssh's default applies. Raises NeedsSsh if asyncssh supports none of the algorithms.
    """
    usable_text = fit_algorithms(keyword, text)
    if usable_text is None:
        return ()
    modifier, names = _split_list(usable_text)
    supported, default = _algorithms(keyword), _algorithms(keyword, default=True)
    matched = [algorithm for name in names for algorithm in supported if matches(algorithm, [name])]
    match modifier:
        case "+":
            algorithms = [*default, *matched]
        case "^":
            algorithms = [*matched, *default]
        case "-":
            algorithms = [name for name in default if name not in matched]
        case _:
            algorithms = matched
    if not algorithms:
        raise NeedsSsh(f"{keyword} {text}: asyncssh supports none of the remaining algorithms")
    return tuple(dict.fromkeys(algorithms))


@cache
def quick_key_exchanges(names: tuple[str, ...]) -> tuple[str, ...]:
    """Return `names` without the key exchanges that would hold up the event loop. Raises NeedsSsh if none is left.

    In a group exchange the server chooses a prime, and checking that can take over a minute.
    """
    if quick := tuple(name for name in names if not name.startswith(_SLOW_KEY_EXCHANGES)):
        return quick
    raise NeedsSsh(f"KexAlgorithms {','.join(names)}: other hosts would have to wait for these key exchanges")


def fit_algorithms(keyword: str, text: str | None) -> str | None:
    """Return `text`, the value of `keyword`, without the names that asyncssh does not support.

    Returns None if the default applies. Raises NeedsSsh if the list replaces the default and has no supported name.
    """
    if not text:
        return None
    supported = _algorithms(keyword)
    modifier, names = _split_list(text)
    usable = [name for name in names if any(matches(algorithm, [name]) for algorithm in supported)]
    if usable:
        return modifier + ",".join(usable)
    if modifier:
        return None
    raise NeedsSsh(f"{keyword} {text}: asyncssh supports none of them")


def _algorithms(keyword: str, *, default: bool = False) -> list[str]:
    return [name for kind in _KINDS.get(keyword, (keyword,)) for name in internals.algorithms(kind, default=default)]


def _split_list(text: str) -> tuple[str, list[str]]:
    """Split a list such as `+a,b` into its leading `+`, `-` or `^` ("" if it has none) and its names."""
    modifier = text[0] if text[0] in "+-^" else ""
    return modifier, text[len(modifier) :].split(",")
