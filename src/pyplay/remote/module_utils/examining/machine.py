"""Read the values that identify this machine, so that the controller can recognize it under another name."""

_SOURCES = (
    ("/etc/machine-id", "/var/lib/dbus/machine-id", "/etc/hostid"),
    tuple("/etc/ssh/ssh_host_%s_key.pub" % kind for kind in ("ed25519", "ecdsa", "rsa")),
)


def identify():
    """Return [machine id, public SSH host key]. A value that cannot be read is ""."""
    return [next(filter(None, map(_first_words, paths)), "") for paths in _SOURCES]


def _first_words(path):
    try:
        with open(path, "rb", 0) as stream:
            return b" ".join(stream.read(2048).split()[:2]).decode("latin-1")
    except OSError:
        return ""
