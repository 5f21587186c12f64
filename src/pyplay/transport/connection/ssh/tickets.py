"""Check whether a Kerberos (GSSAPI) login is possible: whether the library is installed and the user has tickets."""

import glob
import importlib.util
import os
from functools import cache
from pathlib import Path

CONFIG = Path("/etc/krb5.conf")
CACHES = Path("/tmp")  # noqa: S108  # where Kerberos keeps its ticket caches


@cache
def has_gssapi() -> bool:
    """Whether asyncssh supports GSSAPI here."""
    return importlib.util.find_spec("gssapi") is not None


def may_have_tickets(config: Path = CONFIG, caches: Path = CACHES) -> bool:
    """Whether the user may have Kerberos tickets, judging only by the environment and by files.

    KEYRING and KCM caches are not files. So if krb5.conf configures any cache, that cache is assumed to hold tickets.
    """
    if os.environ.get("KRB5CCNAME") or os.environ.get("KRB5_CLIENT_KTNAME"):
        return True
    if glob.glob(f"krb5cc_{os.getuid()}*", root_dir=caches):  # noqa: PTH207  # never raises
        return True
    try:
        return "default_ccache_name" in config.read_text("utf-8", "replace")
    except OSError:
        return False
