"""Identify the host's current boot."""

PATH = "/proc/sys/kernel/random/boot_id"


def boot_id() -> str:
    """Return an ID that changes at every boot, or "" on kernels other than Linux, which provide no such ID."""
    try:
        with open(PATH) as stream:  # pathlib is slow to import on hosts
            return stream.read().strip()
    except OSError:
        return ""
