"""Mask a list or mapping that a loop builds up by masking only what was added to it.

Each item of such a loop has the whole value in its result, so masking every member would take quadratic time.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from itertools import islice
from typing import Any, NamedTuple

from pyplay.remote.module_utils.no_log import MASK
lazy from pyplay.language.templating.secrets import SecretTexts

MIN_MEMBERS = 32
"""Smaller values are masked whole."""
_REMEMBERED = 8


class _Masked(NamedTuple):
    value: Any
    masked: Any  # `value` itself if it holds no secret


class RememberingMask:
    """Masks a text when it is called. It also remembers the large values that `members` has masked last.

    `hidden_texts` has the hashes of texts that are masked as a whole, although they hold no known secret.
    """

    def __init__(self, secrets: SecretTexts) -> None:
        self._secrets, self._secret_count = secrets, len(secrets)
        self._recent: deque[_Masked] = deque(maxlen=_REMEMBERED)
        self.hidden_texts = set[int]()

    def __call__(self, text: str) -> str:
        """Return `text` with every secret masked."""
        return MASK if hash(text) in self.hidden_texts else self._secrets.mask(text)

    def for_messages(self, text: str) -> str:
        """Mask `text` like a call does, but show the values that are secret only because of `no_log`."""
        return MASK if hash(text) in self.hidden_texts else self._secrets.mask_unless_hidden(text)

    def members(self, value: Any, mask_members: Callable[[Any], Any]) -> Any:
        """Return `mask_members(value)` for a list or dict, or `value` itself if it holds no secret."""
        if len(self._secrets) != self._secret_count:
            self._secret_count = len(self._secrets)
            self._recent.clear()
        for index, earlier in enumerate(self._recent):
            if (added := _added(earlier.value, value)) is not None:
                del self._recent[index]
                masked = mask_members(added)
                if earlier.masked is earlier.value and masked == added:
                    masked = value
                else:
                    masked = earlier.masked + masked if type(value) is list else earlier.masked | masked
                break
        else:
            masked = mask_members(value)
            masked = value if masked == value else masked
        self._recent.appendleft(_Masked(value, masked))
        return masked


def _added(earlier: Any, value: Any) -> Any:
    """Return the members that `value` has after those of `earlier`, or None if they cannot be masked by themselves."""
    count = len(earlier)
    if type(earlier) is not type(value) or count > len(value):
        return None
    if type(earlier) is list:
        return value[count:] if value[:count] == earlier else None
    return _added_items(earlier, value, count)


def _added_items(earlier: dict[Any, Any], value: dict[Any, Any], count: int) -> Any:
    if list(islice(value, count)) != list(earlier) or list(islice(value.values(), count)) != list(earlier.values()):
        return None
    added = dict(islice(value.items(), count, None))
    # the masking of `value` depends on `key`, and that of `stdout_lines` on `stdout`
    is_related = any(key in ("key", "value") or str(key).endswith("_lines") or f"{key}_lines" in value for key in added)
    return None if is_related else added
