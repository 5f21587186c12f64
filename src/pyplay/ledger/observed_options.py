"""Decide whether reading a resource by its name shows everything that a module call would repair.

It does not for `file` with `recurse`, for example, because the path's attributes say nothing about the files below it.
Drift detection then also repeats the call in check mode. That is the default for any module or option not listed here.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.source.booleans import read_boolean

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.source.shapes import ModuleOptions

_FILE = "owner group mode unsafe_writes"
_SERVICE = "name service unit state enabled masked force daemon_reload daemon-reload daemon_reexec daemon-reexec"
_LINES = f"{_FILE} path dest destfile name state create backup validate encoding insertafter insertbefore"

OBSERVED_OPTIONS: Mapping[str, frozenset[str]] = {
    module: frozenset(options.split())
    for module, options in {
        "apt": "name package pkg state update_cache update-cache cache_valid_time install_recommends lock_timeout "
        "dpkg_options force_apt_get policy_rc_d",
        "blockinfile": f"{_LINES} block content marker marker_begin marker_end",
        "copy": f"{_FILE} src content dest backup force validate directory_mode follow local_follow checksum decrypt",
        "dpkg_selections": "name selection",
        "file": f"{_FILE} path dest name state src force follow",
        "get_url": f"{_FILE} url dest checksum force backup timeout headers url_username username url_password "
        "password force_basic_auth validate_certs client_cert client_key ciphers decompress http_agent use_proxy "
        "use_netrc use_gssapi unredirected_headers tmp_dest",
        "group": "name gid state system non_unique force gid_min gid_max",
        "service": "name state enabled sleep use",
        "systemd": f"{_SERVICE} no_block",
        "systemd_service": f"{_SERVICE} no_block",
    }.items()
}
"""By module, the options whose whole effect shows in the attributes of the call's resources, or that have none."""


def is_observed(module: str, args: ModuleOptions) -> bool:
    """Whether the attributes of its resources decide if the call of the built-in `module` changes something."""
    if module not in OBSERVED_OPTIONS or args.get("state") == "hard":
        return False
    others = (value for name, value in args.items() if name not in OBSERVED_OPTIONS[module] and name[:1] != "_")
    return all(value is None or read_boolean(value) is False for value in others)
