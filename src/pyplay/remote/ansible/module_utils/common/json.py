"""JSON encoders and decoders. A *profile* says which types they handle, and how."""

import datetime
import enum
import json
from collections.abc import Mapping, Sequence, Set

from .text.converters import jsonify, to_text

json_dump = jsonify
_TYPE = "__ansible_type"
_TIMES = {
    "AnsibleSerializableDateTime": datetime.datetime,
    "AnsibleSerializableDate": datetime.date,
    "AnsibleSerializableTime": datetime.time,
}


class Direction(enum.Enum):
    """Who sends a message to whom."""

    CONTROLLER_TO_MODULE = 1
    MODULE_TO_CONTROLLER = 2


class _Encoder(json.JSONEncoder):
    """Writes dates and times as text, and any mapping, sequence or set."""

    def default(self, o):
        if isinstance(o, (datetime.date, datetime.time)):
            return o.isoformat()
        if isinstance(o, Mapping):
            return dict(o)
        if isinstance(o, (Sequence, Set)) and not isinstance(o, bytes):
            return list(o)
        return super().default(o)


class AnsibleJSONEncoder(_Encoder):
    """Also writes bytes, as text."""

    def __init__(self, preprocess_unsafe=False, vault_to_text=False, **options):
        super().__init__(**options)

    def default(self, o):
        """Return a value that JSON can hold. Raises TypeError."""
        return to_text(o) if isinstance(o, bytes) else super().default(o)


class _TolerantEncoder(AnsibleJSONEncoder):
    """Writes any other value as its `str`."""

    def default(self, o):
        try:
            return super().default(o)
        except TypeError:
            return str(o)


class _TypedEncoder(_Encoder):
    """Writes dates and times with their type, which `_TypedDecoder` restores."""

    def default(self, o):
        for name, kind in _TIMES.items():
            if isinstance(o, kind):
                fold = {"fold": o.fold} if hasattr(o, "fold") else {}
                return {"iso8601": o.isoformat(), **fold, _TYPE: name}
        return super().default(o)


class _TypedDecoder(json.JSONDecoder):
    def __init__(self, **options):
        super().__init__(**{"object_hook": _restore_type, **options})


def _restore_type(members):
    if members.get(_TYPE) not in _TIMES:
        return members
    value = _TIMES[members[_TYPE]].fromisoformat(members["iso8601"])
    return value.replace(fold=1) if members.get("fold") else value


AnsibleJSONDecoder = json.JSONDecoder
_ENCODERS = {
    "fallback_to_str": _TolerantEncoder,
    "module_legacy_c2m": _Encoder,
    "module_legacy_m2c": AnsibleJSONEncoder,
    "module_modern_c2m": _TypedEncoder,
    "module_modern_m2c": _TypedEncoder,
    "tagless": _Encoder,
}


def get_encoder(profile):
    """Return the encoder class of a profile. Raises ValueError."""
    if profile not in _ENCODERS:
        raise ValueError("Unknown profile name %r; choose from %s" % (profile, ", ".join(_ENCODERS)))
    return _ENCODERS[profile]


def get_decoder(profile):
    """Return the decoder class of a profile. Raises ValueError."""
    return _TypedDecoder if get_encoder(profile) is _TypedEncoder else json.JSONDecoder


def get_module_encoder(name, direction):
    """Return the encoder class for a module's arguments or result. `name` is `legacy` or `modern`."""
    return get_encoder(_module_profile(name, direction))


def get_module_decoder(name, direction):
    """Return the decoder class for a module's arguments or result."""
    return get_decoder(_module_profile(name, direction))


def _module_profile(name, direction):
    return "module_%s_%s" % (name, "c2m" if direction == Direction.CONTROLLER_TO_MODULE else "m2c")
