"""Layer user functions over the built-in ones, loading each on first use."""

from collections import ChainMap
from collections.abc import Callable, Iterator, Mapping, MutableMapping
from typing import Any, cast

from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.language.templating.late import LateFunctions
from pyplay.language.templating.lookups.registry import LOOKUPS

type Functions = Mapping[str, Callable[..., Any]]


class _ShortNameFallback(Mapping[str, "Callable[..., Any]"]):
    """A mapping that looks up short names with `find`. It cannot list them, so it appears empty."""

    def __init__(self, find: Callable[[str], Callable[..., Any] | None]) -> None:
        self._find = find

    def __getitem__(self, name: str) -> Callable[..., Any]:
        function = None if "." in name else self._find(name)
        if function is None:
            raise KeyError(name)
        return function

    def __iter__(self) -> Iterator[str]:
        return iter(())

    def __len__(self) -> int:
        return 0


def layer_functions(
    user_functions: Functions | None,
    builtins: LateFunctions,
    find_short_name: Callable[[str], Callable[..., Any] | None] | None = None,
) -> Functions:
    """Return one mapping in which `user_functions` override `builtins`.

    A name that starts with `ansible.builtin.` always refers to the built-in function. A short name that is in neither
    mapping is passed to `find_short_name`.
    """
    layers: list[Functions] = [
        builtins.with_prefix(BUILTIN_PREFIX),
        {} if user_functions is None else user_functions,
        builtins,
    ]
    if find_short_name is not None:
        layers.append(_ShortNameFallback(find_short_name))
    return ChainMap(*(cast("MutableMapping[str, Callable[..., Any]]", layer) for layer in layers))  # only ever read


def all_lookups(
    user_functions: Functions | None = None, find_short_name: Callable[[str], Callable[..., Any] | None] | None = None
) -> Functions:
    """Return the mapping of all lookups, in which the user's override the built-in ones. See `layer_functions`."""
    return layer_functions(user_functions, LOOKUPS, find_short_name)
