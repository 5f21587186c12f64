"""`omit`: the value that removes an argument."""

from typing import Final, Self

from pyplay.base.source.text import Verbatim


class Omit:
    """The type of the singleton `OMIT`."""

    __slots__ = ()

    def __new__(cls) -> Self:
        """Return the singleton, also when unpickling or copying."""
        try:
            return OMIT  # type: ignore[return-value]  # the one object of this type
        except NameError:
            return super().__new__(cls)

    def __repr__(self) -> str:
        return "<omit>"

    def __reduce__(self) -> str:
        """Pickle and copy as a reference to the global `OMIT`, so that `is OMIT` still works."""
        return "OMIT"


OMIT: Final = Omit()
OMIT_TEXT: Final = Verbatim("__omit_place_holder__")
"""`omit` in a loop item under `compat = 2.16`. Only its class makes it that, so a host's text never counts."""
