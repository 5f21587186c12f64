"""Small helpers of `ansible.module_utils` and `ansible.utils`: merging, digests, paths, trust."""

from __future__ import annotations

import hashlib
import keyword
import os
import shlex
import subprocess
import uuid
from collections.abc import Mapping, MutableMapping, Sequence
from typing import Any

from pyplay.plugins.api.errors import AnsibleError
from pyplay.plugins.api.text import shipped
from pyplay.source.text import Trusted, may_be_evaluated
from pyplay.source.vault import Secret, VaultText
from pyplay.templating.filters.merging import merge
from pyplay.templating.values import plain
from pyplay.templating.vault_values import DecryptedText

boolean = shipped("parsing.convert_bool").boolean


def merge_hash(x: Any, y: Any, recursive: bool = True, list_merge: str = "replace") -> dict[str, Any]:  # noqa: FBT001, FBT002
    """Return the mapping `x` merged with `y`, whose values win."""
    return merge(x, y, recursive=recursive, list_merge=list_merge)


def combine_vars(a: Any, b: Any, merge: bool | None = None) -> dict[str, Any]:  # noqa: FBT001
    """Return the variables `a` updated with `b`. If `merge` is true, nested mappings are merged."""
    return merge_hash(a, b, recursive=bool(merge))


def isidentifier(ident: object) -> bool:
    """Whether `ident` is a valid variable name."""
    return isinstance(ident, str) and ident.isascii() and ident.isidentifier() and not keyword.iskeyword(ident)


def secure_hash_s(data: Any, hash_func: Any = hashlib.sha1) -> str:
    """Return the digest of a text."""
    return hash_func(data.encode("utf-8", "surrogateescape") if isinstance(data, str) else data).hexdigest()


def secure_hash(filename: Any, hash_func: Any = hashlib.sha1) -> str | None:
    """Return the digest of a file, or None if there is none."""
    if not os.path.isfile(filename):  # noqa: PTH113
        return None
    with open(filename, "rb") as stream:  # noqa: PTH123
        return hash_func(stream.read()).hexdigest()


def md5s(data: Any) -> str:
    """Return the MD5 digest of a text."""
    return secure_hash_s(data, hashlib.md5)


def md5(filename: Any) -> str | None:
    """Return the MD5 digest of a file."""
    return secure_hash(filename, hashlib.md5)


def unfrackpath(path: Any, follow: bool = True, basedir: Any = None) -> str:  # noqa: FBT001, FBT002
    """Return the absolute form of `path`, with `~` and environment variables expanded. `follow` resolves links."""
    text = os.path.expanduser(os.path.expandvars(os.fsdecode(path)))  # noqa: PTH111
    if not os.path.isabs(text):  # noqa: PTH117
        text = os.path.join(str(basedir or os.getcwd()), text)  # noqa: PTH109, PTH118
    return os.path.realpath(text) if follow else os.path.normpath(text)


def makedirs_safe(path: Any, mode: int | None = None) -> None:
    """Make a directory and those above it, if they are missing."""
    os.makedirs(unfrackpath(path), mode=0o777 if mode is None else mode, exist_ok=True)  # noqa: PTH103


def missing_required_lib(library: str, reason: str | None = None, url: str | None = None) -> str:
    """Return the message for a missing Python library."""
    why = f" {reason}" if reason else ""
    where = f" See {url}." if url else ""
    return f"the Python library {library} is missing on the controller; it is needed{why}.{where}"


def validate_variable_name(name: Any) -> None:
    """Raise AnsibleError if `name` may not name a variable."""
    if not isidentifier(name):
        raise AnsibleError(f"Invalid variable name {name!r}.")


def get_unique_id() -> str:
    """Return a new id."""
    return str(uuid.uuid4())


def native_type_name(value: Any, /) -> str:
    """Return the name of the type of a value or of a type, ignoring marks such as trust."""
    value_type = value if isinstance(value, type) else type(value)
    for base in (str, dict, list, tuple, set, bytes, bool, int, float):
        if issubclass(value_type, base):
            return base.__name__
    return value_type.__name__


def transform_to_native_types(value: Any, redact: bool = True) -> Any:  # noqa: FBT001, FBT002  # Ansible's signature
    """Return a value as plain data. If `redact` is true, vault values are replaced with `<redacted>`."""
    if isinstance(value, (DecryptedText, VaultText)):
        return "<redacted>" if redact else str.__str__(value.reveal() if isinstance(value, VaultText) else value)
    if isinstance(value, Mapping):
        return {transform_to_native_types(k, redact): transform_to_native_types(v, redact) for k, v in value.items()}  # type: ignore[misc]
    if isinstance(value, (list, tuple)):
        return [transform_to_native_types(item, redact) for item in value]  # type: ignore[misc]
    return plain(value)


def trust_as_template(value: Any) -> Any:
    """Mark a string as trusted, so that templates in it are rendered."""
    return Trusted(value) if isinstance(value, str) else value


def is_trusted_as_template(value: Any) -> bool:
    """Whether `value` is a trusted string."""
    return may_be_evaluated(value)


def wrap_var(value: Any) -> Any:
    """Return `value` with all its strings made untrusted, so that they are never rendered. Secrets stay masked."""
    if isinstance(value, VaultText):
        return value.reveal()
    if isinstance(value, Secret):
        return Secret(str(value), value.origin, literal=True)
    if isinstance(value, str):
        return str(value)
    if isinstance(value, MutableMapping):
        return {key: wrap_var(item) for key, item in value.items()}  # type: ignore[misc]
    if isinstance(value, (list, tuple)):
        return type(value)(wrap_var(item) for item in value)  # type: ignore[misc]
    return value


def listify_lookup_plugin_terms(terms: Any, templar: Any = None, *_: Any, **__: Any) -> list[Any]:
    """Return terms rendered, as a list."""
    value = templar.template(terms) if templar is not None else terms
    return list(value) if isinstance(value, (list, tuple)) else [value]  # type: ignore[arg-type]


def run_cmd(cmd: str | Sequence[str], live: bool = False, readsize: int = 10) -> tuple[int, bytes, bytes]:  # noqa: FBT001, FBT002
    """Run a command on the controller, and return its exit status, stdout and stderr."""
    del live, readsize
    process = subprocess.run(shlex.split(cmd) if isinstance(cmd, str) else list(cmd), capture_output=True, check=False)
    return process.returncode, process.stdout, process.stderr
