"""The `password` lookup, which generates passwords and stores them in files on the controller."""

# ruff: noqa: PTH118, PTH120, PTH100, PTH111, PTH123  # pathlib would normalize the paths

from __future__ import annotations

import contextlib
import fcntl
import os
import random
import string
from collections.abc import Generator, Mapping
from random import Random
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.splitter import split_args, unquote
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters import passwords
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import is_listlike, short_repr
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, check_known, integer, text, warn_unknown

_DEFAULT_CHARS = ("ascii_letters", "digits", ".,:-_")
_OPTIONS: dict[str, None] = dict.fromkeys(("length", "chars", "encrypt", "ident", "seed"))
_NULL_PATH = "/dev/null"


@dataclass(frozen=True, slots=True)
class PasswordSpec:
    """The requested properties of a password."""

    length: int = 20
    chars: tuple[str, ...] = _DEFAULT_CHARS
    encrypt: str | None = None
    ident: str | None = None
    seed: str | None = None


@dataclass(frozen=True, slots=True)
class StoredPassword:
    """A password file's content: the password and its hash parameters. The file holds `password salt=… ident=…`."""

    password: str
    salt: str | None = None
    ident: str | None = None

    @classmethod
    def parse(cls, line: str) -> StoredPassword:
        """Read the line of a password file."""
        line = line.rstrip("\n")
        line, ident = _split_field(line, " ident=")
        line, salt = _split_field(line, " salt=")
        return cls(line, salt, ident)

    def line(self) -> str:
        """Return the line to write."""
        salt = f" salt={self.salt}" if self.salt else ""
        ident = f" ident={self.ident}" if self.salt and self.ident else ""
        return f"{self.password}{salt}{ident}\n"


def _split_field(line: str, mark: str) -> tuple[str, str | None]:
    """Return the text before the last `mark`, and the word after it."""
    head, separator, tail = line.rpartition(mark)
    return (head, tail) if separator and " " not in tail else (line, None)


@effects(Reads.FILES, is_direct=True, acts=True)
def password(terms: Any, call: LookupCall, /, **options: Any) -> list[str]:
    """Return the password stored in a file, generating it if the file is missing; `/dev/null` stores nothing.

    `length` (20) and `chars` control how the password is generated. `chars` holds characters, or names from Python's
    string module, such as digits. `seed` makes the password repeatable.

    If `encrypt` names a scheme (sha512_crypt, bcrypt, …), the password's hash is returned, and the salt is stored in
    the file. `ident` selects bcrypt's variant.

    Options may follow the path in the term. Only the file's owner can read the file. The password is masked in output.
    """
    warn_unknown(options.keys() - _OPTIONS.keys(), "password", call)
    base = _apply_options(PasswordSpec(), {name: value for name, value in options.items() if name in _OPTIONS})
    return [_lookup_term(text(term, "password", "a term"), base, call) for term in as_terms(terms)]


def _lookup_term(term: str, base: PasswordSpec, call: LookupCall) -> str:
    name, term_options = _parse(term)
    spec = _apply_options(base, term_options)
    if _is_option(name):
        message = f"lookup 'password' names no file, so it keeps the password in a file called {short_repr(name)}"
        hint = "start with the name of a file, and rename that one to it; /dev/null stores nothing"
        call.on_warning(Diagnostic("password-file", message, help=hint, severity=Severity.WARNING))
    if not name:
        raise LookupFailed("lookup 'password': a term names no file")
    path = os.path.join(call.templar.basedir or os.curdir, os.path.expanduser(name))
    try:
        return _get_password(path, spec, call)
    except OSError as error:
        raise LookupFailed(f"lookup 'password': {path}: {(error.strerror or str(error)).lower()}") from error
    except FilterError as error:
        raise LookupFailed(f"lookup 'password': {error}", help=error.help) from error


def _get_password(path: str, spec: PasswordSpec, call: LookupCall) -> str:
    if path == _NULL_PATH:
        stored = _completed(None, spec, random.SystemRandom())
    else:
        stored = _stored_password(path, spec, may_write=call.templar.environment.may_write)
    call.keep_secret(stored.password)
    return _hash_password(stored, spec) if spec.encrypt else stored.password


def _stored_password(path: str, spec: PasswordSpec, *, may_write: bool) -> StoredPassword:
    """Return the password in the file, and generate any requested part that is missing.

    A plan writes nothing. Its apply generates the same password again, and saves that.
    """
    seed = inputs.view().seed

    def completed(stored: StoredPassword | None) -> StoredPassword:
        return _completed(stored, spec, random.Random(f"{seed} {path}") if seed else random.SystemRandom())  # noqa: S311  # seeded by the system

    inputs.refuse_special(path)
    saved = None  # in an apply, as the plan has found it
    with contextlib.suppress(FileNotFoundError):
        saved = _parse_file(inputs.read_bytes(path))
    if saved is not None and completed(saved) == saved:
        return saved
    if not may_write:
        with contextlib.suppress(FileNotFoundError), open(path, "rb") as stream:  # it may be newer than a revision
            saved = _parse_file(inputs.read_rest(stream))
        return completed(saved)
    os.makedirs(os.path.dirname(os.path.abspath(path)), mode=0o700, exist_ok=True)  # noqa: PTH103
    with _open_locked(path) as fd, open(fd, "r+b", closefd=False) as stream:
        before = _parse_file(inputs.read_rest(stream))
        after = completed(before or saved)
        if after != before:
            stream.seek(0)
            stream.truncate()
            stream.write(after.line().encode("utf-8", "surrogateescape"))
            stream.flush()
            os.fchmod(fd, 0o600)
    return after


def _parse_file(content: bytes) -> StoredPassword | None:
    line = content.decode("utf-8", "surrogateescape")
    return StoredPassword.parse(line) if line.strip("\n") else None


@contextlib.contextmanager
def _open_locked(path: str) -> Generator[int]:
    """Open or create the file and lock it, so that concurrent callers get the same password."""
    fd = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NONBLOCK | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX)
        yield fd
    finally:
        with contextlib.suppress(OSError):  # closing is not enough if a plugin's process was forked meanwhile
            fcntl.flock(fd, fcntl.LOCK_UN)
        os.close(fd)


def _completed(stored: StoredPassword | None, spec: PasswordSpec, source: Random) -> StoredPassword:
    """Return `stored` with all that `spec` needs. What is missing is drawn from `source`."""
    password = make_password(spec, source)  # in any case, so that the salt is the same after a lookup without one
    stored = stored or StoredPassword(password)
    if not spec.encrypt:
        return stored
    scheme = passwords.find_scheme(spec.encrypt)
    ident = stored.ident or spec.ident
    if spec.ident and stored.ident and spec.ident != stored.ident:
        raise LookupFailed(f"lookup 'password': ident is {spec.ident}, but the file has {stored.ident}")
    if ident is None and len(scheme.idents) > 1:
        ident = scheme.idents[0]
    return replace(stored, salt=stored.salt or passwords.salt_for(scheme, scheme.salt_length, source), ident=ident)


def _hash_password(stored: StoredPassword, spec: PasswordSpec) -> str:
    scheme = passwords.find_scheme(spec.encrypt or "")
    salt = passwords.resolve_salt(scheme, stored.salt)
    return passwords.hash_password(stored.password, scheme, salt, scheme.default_rounds, stored.ident)


def make_password(spec: PasswordSpec, source: Random | None = None) -> str:
    """Generate a random password. With a seed, it is the same as ansible-core's."""
    characters = _characters(spec.chars)
    source = (source or random.SystemRandom()) if spec.seed is None else random.Random(spec.seed)  # noqa: S311
    return "".join(source.choice(characters) for _ in range(spec.length))


def _characters(chars: tuple[str, ...]) -> str:
    """Return the distinct characters that `chars` allows.

    Each item is the name of a constant in Python's `string` module, or else is taken as literal characters.
    """
    joined = "".join(str(getattr(string, name, name)) if name.isidentifier() else name for name in chars)
    unique = "".join(dict.fromkeys(joined.replace('"', "").replace("'", "")))
    if not unique:
        raise LookupFailed("lookup 'password': there are no characters to choose from")
    return unique


def _is_option(word: str) -> bool:
    key, equals, _ = word.partition("=")
    return bool(equals) and key in _OPTIONS


def _parse(term: str) -> tuple[str, dict[str, Any]]:
    """Split a term into its path, which may contain spaces, and the `key=value` options after the path.

    As in ansible-core, the first word belongs to the path even if it looks like an option.
    """
    words = split_args(term)
    first = next((index for index, word in enumerate(words) if index and _is_option(word)), len(words))
    options: dict[str, Any] = {}
    for word in words[first:]:
        key, equals, value = word.partition("=")
        if not equals:
            raise LookupFailed(f"lookup 'password': expected key=value, not {short_repr(word)}")
        options[key] = unquote(value)
    name = " ".join(words[:first])
    stray = next((word for word in words[1:first] if "=" in word and "/" not in word), None)
    if stray is not None:  # probably a misspelled option, so let `check_known` report it
        options[stray.partition("=")[0]] = ""
    check_known(options, "password", _OPTIONS)
    return unquote(name), options


def _apply_options(base: PasswordSpec, options: Mapping[str, Any]) -> PasswordSpec:
    values: dict[str, Any] = {name: value for name, value in options.items() if value is not None}
    if "length" in values:
        values["length"] = integer(values["length"], "password", "length")
        if values["length"] < 0:
            raise LookupFailed("lookup 'password': length is negative")
    if "chars" in values:
        values["chars"] = _char_sets(values["chars"])
    if "seed" in values:
        values["seed"] = str(values["seed"])
    if "encrypt" in values and not isinstance(values["encrypt"], str):
        raise LookupFailed(
            f"lookup 'password': encrypt must name a hash, not {short_repr(values['encrypt'])}",
            help="encrypt=sha512_crypt",
        )
    return replace(base, **values)


def _char_sets(value: Any) -> tuple[str, ...]:
    """Split the value of the `chars` option at commas. `,,` stands for a literal comma."""
    if is_listlike(value):
        return tuple(str(item) for item in value)
    line = str(value)
    sets = ["," if ",," in line else ""]
    sets += line.replace(",,", ",").split(",")
    return tuple(part for part in sets if part)
