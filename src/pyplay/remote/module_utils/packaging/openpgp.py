"""List the keys in an OpenPGP file without gpg. Source: RFC 4880 §4, §5.5, §6, §12.2; RFC 9580 §5.5.4."""

import base64
import hashlib
import re

_ARMOR = re.compile(
    rb"-----BEGIN PGP PUBLIC KEY BLOCK-----[ \t]*\r?\n(?:[^\r\n]+:[^\r\n]*\r?\n)*[ \t]*\r?\n(.*?)"
    rb"-----END PGP PUBLIC KEY BLOCK-----",
    re.DOTALL,
)
_PUBLIC, _SUBKEY = 6, 14


class Key:
    """A public key: its fingerprint in capital hexadecimal, and whether it is a subkey."""

    __slots__ = ("fingerprint", "subkey", "version")

    def __init__(self, fingerprint: str, version: int, subkey: bool) -> None:
        """Store the fields."""
        self.fingerprint = fingerprint
        self.version = version
        self.subkey = subkey

    @property
    def key_id(self) -> str:
        """The 16 digits that name the key."""
        return self.fingerprint[-16:] if self.version < 5 else self.fingerprint[:16]


def is_armored(data: bytes) -> bool:
    """Whether `data` is in the ASCII-armored format."""
    return b"-----BEGIN PGP PUBLIC KEY BLOCK-----" in data


def keys_in(data: bytes) -> list:
    """Return the public keys of a file, armored or not, each followed by its subkeys. Raises ValueError."""
    if is_armored(data):
        blocks = []
        for body in _ARMOR.findall(data):
            lines = [line.strip() for line in body.splitlines()]
            text = b"".join(line for line in lines if line and not line.startswith(b"="))
            blocks.append(base64.b64decode(text))
        data = b"".join(blocks)
    keys = []
    for tag, body in _packets(data):
        if tag in (_PUBLIC, _SUBKEY):
            keys.append(Key(_fingerprint(body), body[0], tag == _SUBKEY))
    if not keys:
        raise ValueError("it contains no public key")
    return keys


def _packets(data: bytes) -> object:
    """Yield (tag, body) of each packet."""
    offset = 0
    while offset < len(data):
        head = data[offset]
        if not head & 0x80:
            raise ValueError("it is not OpenPGP data")
        try:
            if head & 0x40:
                tag, (size, offset) = head & 0x3F, _new_length(data, offset + 1)
            else:
                tag, kind = (head >> 2) & 0x0F, head & 3
                width = 1 << kind
                if kind == 3:
                    raise ValueError("a packet has no length")
                size, offset = int.from_bytes(data[offset + 1 : offset + 1 + width], "big"), offset + 1 + width
        except IndexError:
            raise ValueError("it ends in the middle of a packet") from None
        if offset + size > len(data) or (size == 0 and tag in (_PUBLIC, _SUBKEY)):
            raise ValueError("it ends in the middle of a packet")
        yield tag, data[offset : offset + size]
        offset += size


def _new_length(data: bytes, offset: int) -> tuple:
    """Decode the new-format packet length at `offset`. Returns the length, and the offset of the packet's body."""
    first = data[offset]
    if first < 192:
        return first, offset + 1
    if first < 224:
        return ((first - 192) << 8) + data[offset + 1] + 192, offset + 2
    if first == 255:
        return int.from_bytes(data[offset + 1 : offset + 5], "big"), offset + 5
    raise ValueError("a key is split into partial packets")


def _fingerprint(body: bytes) -> str:
    version = body[0]
    if version == 4:
        return hashlib.sha1(b"\x99" + len(body).to_bytes(2, "big") + body).hexdigest().upper()
    if version in (5, 6):
        mark = b"\x9a" if version == 5 else b"\x9b"
        return hashlib.sha256(mark + len(body).to_bytes(4, "big") + body).hexdigest().upper()
    raise ValueError("version %d keys are not supported" % version)
