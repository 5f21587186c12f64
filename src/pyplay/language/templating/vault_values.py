"""How inline `!vault` values appear in templates: as `DecryptedText`, or as `Undecryptable`.

An `Undecryptable` value may be passed around, and fails only when it is used. So the other keys of a mapping stay
readable, the test `vault_encrypted` works, and the filter `unvault` can still decrypt the value. Source: observed in
ansible-core 2.21.
"""

from typing import Any, NoReturn, Self

from pyplay.base.source.text import MarkedText
lazy from pyplay.base.diagnostics.errors import PyplayError
lazy from pyplay.base.source.vault import VaultText


class DecryptedText(MarkedText):
    """A decrypted inline value. It acts as a plain string, but keeps its ciphertext in `ciphertext` for `to_yaml`.

    The filter `vault` makes a *wrapped* value, whose text is the ciphertext too.
    """

    __slots__ = ("ciphertext",)
    ciphertext: VaultText

    def __new__(cls, text: str, ciphertext: VaultText) -> Self:
        """Wrap `text`, the decrypted content of `ciphertext`."""
        self = super().__new__(cls, text)
        self.ciphertext = ciphertext
        return self

    @property
    def is_wrapped(self) -> bool:
        """Whether the value comes from `vault(wrap_object=true)`, and so is meant to be written encrypted."""
        return str.__eq__(self, self.ciphertext)

    def __reduce__(self) -> tuple[Any, ...]:
        """Keep the ciphertext when pickled, so that a value stored by `set_fact` is still `vault_encrypted`."""
        return DecryptedText, (str.__str__(self), self.ciphertext)


class Undecryptable:
    """The vault value `text`, which could not be decrypted. Any use of it raises `error`."""

    __slots__ = ("error", "text")

    def __init__(self, text: VaultText, error: PyplayError) -> None:
        self.text, self.error = text, error

    def fail(self, *_: Any) -> NoReturn:
        """Raise the error."""
        raise self.error

    def __getattr__(self, name: str) -> Any:
        if name[:2] == "__":
            raise AttributeError(name)
        self.fail()

    __hash__ = __str__ = __repr__ = __bool__ = __len__ = __iter__ = fail
    __getitem__ = __contains__ = __eq__ = __ne__ = __lt__ = __gt__ = fail
    __add__ = __radd__ = __call__ = __int__ = __float__ = fail
