"""Keep the vault's passwords on the controller. A worker has it decrypt each value or file that a task reads."""

from typing import Any

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.base.source.vault import Unlocked, VaultSecret, VaultSecrets
from pyplay.executor.cluster.calls import counterpart, counterparts

_UNKNOWN = VaultSecret("", b"")


class ControllerVault(VaultSecrets):
    """Stands for the run's vault in a worker."""

    def __init__(self) -> None:
        super().__init__((_UNKNOWN,))

    def unlock(self, text: str, origin: Origin | None) -> Unlocked:
        """See `VaultSecrets`."""
        return Unlocked(inputs.on_controller(decrypt, text, origin), _UNKNOWN)

    def __reduce__(self) -> tuple[Any, ...]:
        return counterpart, ("vault",)


def decrypt(text: str, origin: Origin | None) -> bytes:
    """Decrypt `text` on the controller. Raises AuthorError."""
    return counterparts["vault"].unlock(text, origin).plain
