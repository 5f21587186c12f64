"""Give a session the controller's environment.

It is not copied, because it often holds credentials that are meant for other zones. A value travels when it is read.
"""

import os
import tempfile
from collections import UserDict
from collections.abc import Callable, Iterator, Mapping, MutableMapping
from typing import Any

from pyplay.base.source import inputs
lazy from pyplay.base.source.vault import VaultSecrets

_PUBLIC = ("HOME", "LANG", "LOGNAME", "PATH", "TZ", "USER")  # libraries read these in every run


def outline(vault: VaultSecrets | None) -> dict[str, str | None]:
    """Return the controller's environment for `adopt`. Keys and vault passwords are left out, and most values None."""
    passwords = {secret.password for secret in vault.secrets} if vault else ()
    return {
        name: value if name in _PUBLIC else None
        for name, value in os.environ.items()
        if name in _PUBLIC or (name != "PYPLAY_KEY" and os.fsencode(value).strip() not in passwords)
    }


def adopt(variables: dict[str, str | None], fetch: Callable[[str], str]) -> None:
    """Make the controller's `variables` the `os.environ` of this whole process. `fetch` returns a missing value."""
    tempfile.gettempdir()  # it remembers this machine's directory
    own, own_bytes, adopted = os.environ, os.environb, _Environ(variables, fetch)

    def settle() -> None:  # a child has no line to the controller, so it keeps the values that have been read
        if os.environ is adopted:
            os.environ = own  # noqa: B003
            os.environb = own_bytes
            own.update({name: value for name, value in adopted.data.items() if value is not None})

    os.environ = adopted  # noqa: B003  # the programs that the worker starts keep the environment of their machine
    os.environb = _BytesEnviron()
    os.register_at_fork(after_in_child=settle)


class _Environ(UserDict[str, Any]):
    def __init__(self, variables: dict[str, str | None], fetch: Callable[[str], str]) -> None:
        super().__init__()
        self.data, self._fetch = variables, fetch

    def __getitem__(self, name: str) -> str:
        if self.data[name] is None:
            self.data[name] = self._fetch(str.__str__(name))
        return self.data[name]

    def __setitem__(self, name: str, value: str) -> None:
        os.putenv(name, value)
        self.data[name] = value

    def __delitem__(self, name: str) -> None:
        os.unsetenv(name)
        del self.data[name]

    def copy(self) -> Any:
        return dict(self)

    def __or__(self, other: Any) -> Any:
        return {**self, **other}

    def __ror__(self, other: Any) -> Any:
        return {**other, **self}


class _BytesEnviron(MutableMapping[bytes, bytes]):
    """A view of `os.environ` in bytes."""

    def __getitem__(self, name: bytes) -> bytes:
        return os.fsencode(os.environ[os.fsdecode(name)])

    def __setitem__(self, name: bytes, value: bytes) -> None:
        os.environ[os.fsdecode(name)] = os.fsdecode(value)

    def __delitem__(self, name: bytes) -> None:
        del os.environ[os.fsdecode(name)]

    def __iter__(self) -> Iterator[bytes]:
        return map(os.fsencode, os.environ)

    def __len__(self) -> int:
        return len(os.environ)

    def copy(self) -> dict[bytes, bytes]:
        return dict(self)

    def __or__(self, other: Mapping[bytes, bytes]) -> dict[bytes, bytes]:
        return {**self, **other}

    def __ror__(self, other: Mapping[bytes, bytes]) -> dict[bytes, bytes]:
        return {**other, **self}


class RunEnvironment(Mapping[str, str]):
    """The environment as the controller's `InputView` gives it, so that a plan records it and an apply replays it."""

    def __getitem__(self, name: str) -> str:
        value = inputs.on_controller(run_variable, str.__str__(name))
        if value is None:
            raise KeyError(name)
        return value

    def __iter__(self) -> Iterator[str]:
        return iter(os.environ)

    def __len__(self) -> int:
        return len(os.environ)


def run_variable(name: str) -> str | None:
    """Return a variable of the run's environment."""
    return inputs.environ().get(name)
