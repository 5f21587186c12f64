"""Identify the host's current boot."""

PATH = "/proc/sys/kernel/random/boot_id"


def boot_id() -> str:
    """Return an id that changes at every boot, or "" if the kernel has none (not Linux)."""
    try:
        with open(PATH) as stream:  # pathlib is slow to import on hosts
            return stream.read().strip()
    except OSError:
        return ""
