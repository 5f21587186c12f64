"""As on hosts."""

# pyright: reportUnknownVariableType=false

from pyplay.remote.ansible.module_utils import six
from pyplay.remote.ansible.module_utils.common.collections import is_iterable


def members_for(_run: object) -> dict[str, object]:
    """Return the names of six. Its `moves` is there without a separate import."""
    return {**vars(six), "is_iterable": is_iterable}
