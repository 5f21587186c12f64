"""Addresses of hosts."""

from pyplay.language.inventory.ranges import split_port


def parse_address(address: str, allow_ranges: bool = False) -> tuple[str, int | None]:
    """Return name and port of an address such as `host:22` or `[::1]:22`."""
    del allow_ranges
    return split_port(address)
