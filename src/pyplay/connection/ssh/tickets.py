"""Whether Kerberos could log us in: its library here, and tickets."""

from __future__ import annotations

import glob
import importlib.util
import os
from functools import cache
from pathlib import Path

CONFIG = Path("/etc/krb5.conf")
CACHES = Path("/tmp")  # noqa: S108  # Kerberos' own place


@cache
def has_gssapi() -> bool:
    """Whether asyncssh supports GSSAPI here."""
    return importlib.util.find_spec("gssapi") is not None


def may_have_tickets(config: Path = CONFIG, caches: Path = CACHES) -> bool:
    """Whether there may be tickets. Only checks files: KEYRING and KCM caches count where krb5.conf names them."""
    if os.environ.get("KRB5CCNAME") or os.environ.get("KRB5_CLIENT_KTNAME"):
        return True
    if glob.glob(f"krb5cc_{os.getuid()}*", root_dir=caches):  # noqa: PTH207  # never raises
        return True
    try:
        return "default_ccache_name" in config.read_text("utf-8", "replace")
    except OSError:
        return False
