"""Read the lines of a known_hosts file."""

import base64
import hashlib
import hmac
import re

_KEY_TYPE = re.compile(r"(ssh-|ecdsa-|sk-)[\w@.-]+$")


def matches_host(pattern: str, name: str) -> bool:
    """Whether `pattern`, the first field of a line, matches the server `name`.

    The field is either a comma-separated list of names, or a hashed name: `|1|salt|HMAC-SHA1 of the name`.
    Source: sshd(8), SSH_KNOWN_HOSTS FILE FORMAT.
    """
    if pattern.startswith("|1|"):
        try:
            salt, digest = (base64.b64decode(part) for part in pattern[3:].split("|")[:2])
        except ValueError:
            return False
        return hmac.compare_digest(hmac.new(salt, name.encode(), hashlib.sha1).digest(), digest)
    return name.lower() in pattern.lower().split(",")


def parse(line: str) -> "tuple[str, str, str, str] | None":
    """Split a line into (marker, names, key type, key). Return None for comments and other lines without a key.

    The marker is "", "@revoked" or "@cert-authority".
    """
    words = line.split()
    if not words or words[0].startswith("#"):
        return None
    marker = words.pop(0) if words[0].startswith("@") else ""
    if len(words) < 3 or not _KEY_TYPE.match(words[1]):
        return None
    return marker, words[0], words[1], words[2]
