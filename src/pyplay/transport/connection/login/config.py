"""Read ssh_config(5) files once, and evaluate them for each host.

The first value found for a keyword wins, except that `IdentityFile`, `CertificateFile` and `SendEnv` accumulate.
Names are not canonicalized here, because a host that uses CanonicalizeHostname is reached through the system's `ssh`.

Source: the man page of OpenSSH 9; deviations are noted.
"""

from __future__ import annotations

import glob
import hashlib
import os
import re
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from dataclasses import field
from fnmatch import fnmatchcase
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.user import user_name
from pyplay.transport.connection.login.table import KEYWORD_ALIASES, NeedsSsh

ACCUMULATING_KEYWORDS = frozenset({"identityfile", "certificatefile", "sendenv"})
USER_CONFIG = "~/.ssh/config"
SYSTEM_CONFIG = "/etc/ssh/ssh_config"
MAX_INCLUDE_DEPTH = 16
_SPECIAL = frozenset("\"'#\\")


class SshConfigError(ValueError):
    """An ssh_config line or ssh argument is invalid. The message gives its location and the reason."""


@dataclass(frozen=True, slots=True)
class SshSetting:
    """One `Keyword value` line. `keyword` is in lower case, `value` is as written, and `place` is its location."""

    keyword: str
    value: str
    place: str


@dataclass(frozen=True, slots=True)
class ConfigBlock:
    """The settings under one `Host` or `Match` line, or those before the first such line.

    `words` are that line's patterns or criteria. If the block is in an included file, `outer` holds the blocks that
    contain the `Include` lines. The block applies to a host only if all of those apply too.
    """

    kind: str  # "", "host", "match", or "tokens" for an `Include` whose files depend on the host
    words: tuple[str, ...]
    outer: tuple[ConfigBlock, ...] = ()
    place: str = ""
    settings: list[SshSetting] = field(default_factory=list[SshSetting])


@dataclass(slots=True)
class HostSettings:
    """The settings collected for one host so far."""

    values: dict[str, str] = field(default_factory=dict[str, str])
    lists: dict[str, list[str]] = field(default_factory=dict[str, list[str]])
    place_by_keyword: dict[str, str] = field(default_factory=dict[str, str])

    def add(self, setting: SshSetting) -> None:
        """Apply a setting unless an earlier one has set its keyword."""
        if setting.keyword in ACCUMULATING_KEYWORDS:
            values = self.lists.setdefault(setting.keyword, [])
            if setting.value not in values:
                values.append(setting.value)
        elif setting.keyword not in self.values:
            self.values[setting.keyword] = setting.value
        self.place_by_keyword.setdefault(setting.keyword, setting.place)


def parse_line(line: str, place: str) -> SshSetting | None:
    """Return the setting of one line (`Keyword value` or `Keyword=value`), None for comments and empty lines."""
    match = re.match(r"\s*([A-Za-z0-9]+)(?:\s*=\s*|\s+)(.*?)\s*$", line)
    if line.strip() == "" or line.lstrip().startswith("#"):
        return None
    if match is None:
        raise SshConfigError(f"{place}: keyword without a value: {line.strip()}")
    keyword = match.group(1).lower()
    return SshSetting(KEYWORD_ALIASES.get(keyword, keyword), match.group(2), place)


def words_of(value: str) -> list[str]:
    """Split a value into words, as ssh does.

    Quotes keep spaces inside a word, and a word that begins with `#` starts a comment. A backslash escapes a quote, a
    backslash or an unquoted space, and is an ordinary character elsewhere.
    """
    if not _SPECIAL.intersection(value):
        return value.split()
    words = _split(value, "\"'")
    # ssh refuses an unbalanced quote. It is most likely an apostrophe in a name.
    return words if words is not None else _split(value.replace('"', ""), "") or []


def _split(value: str, quotes: str) -> list[str] | None:
    """Return the words of `value`, or None if one of `quotes` is not closed."""
    words: list[list[str]] = []
    quote, in_word = "", False
    for piece in re.findall(r"""\\["'\\ ]|.""", value, re.DOTALL):
        if piece in " \t" and not quote:
            in_word = False
            continue
        if not in_word:
            if piece == "#":
                break
            words.append([])
            in_word = True
        if piece in quotes and quote in ("", piece):
            quote = "" if quote else piece
        else:
            words[-1].append(piece if quote and piece == "\\ " else piece[-1])
    return None if quote else ["".join(word) for word in words]


def unquoted(value: str) -> str:
    """Return a single-word value without its quotes, escapes or trailing comment."""
    return " ".join(words_of(value))


def quoted(word: str) -> str:
    """Return the value that stands for exactly `word`."""
    is_plain = not _SPECIAL.intersection(word) and word.split() == [word]
    return word if is_plain else '"' + re.sub(r'(["\\])', r"\\\1", word) + '"'


def read_blocks(path: str, *, user: bool) -> list[ConfigBlock]:
    """Read a file and its includes; a missing file has no blocks. Raises SshConfigError."""
    file = Path(path).expanduser()
    return list(_read(file, Path("~/.ssh").expanduser() if user else file.parent, outer=(), depth=0))


def _read(path: Path, base: Path, *, outer: tuple[ConfigBlock, ...], depth: int) -> Iterator[ConfigBlock]:
    """Yield the blocks of `path`. `base` is the directory that relative `Include` patterns refer to."""
    if depth > MAX_INCLUDE_DEPTH:
        raise SshConfigError(f"{path}: includes are nested too deeply")
    try:
        lines = path.read_text("utf-8", "surrogateescape").splitlines()
    except FileNotFoundError, PermissionError, IsADirectoryError, NotADirectoryError:
        return
    block = ConfigBlock("", (), outer)
    for number, line in enumerate(lines, 1):
        setting = parse_line(line, f"{path}:{number}")
        if setting is None:
            continue
        if setting.keyword in ("host", "match"):
            yield block
            block = ConfigBlock(setting.keyword, tuple(words_of(setting.value)), outer, setting.place)
        elif setting.keyword == "include":
            yield block
            for name in words_of(setting.value):
                if "%" in name:
                    yield ConfigBlock("tokens", (name,), (*outer, block), setting.place)
                for inner in _included_files(name, base):
                    yield from _read(inner, base, outer=(*outer, block), depth=depth + 1)
            block = ConfigBlock(block.kind, block.words, outer, block.place)
        else:
            block.settings.append(setting)
    yield block


def _included_files(name: str, base: Path) -> list[Path]:
    """Return the files that an `Include` pattern names."""
    pattern = base / os.path.expanduser(os.path.expandvars(name))  # noqa: PTH111  # never raises
    return [Path(match) for match in sorted(glob.glob(str(pattern)))]  # noqa: PTH207  # the pattern may be absolute


class SshConfig:
    """A list of parsed configuration files, which can be evaluated for any host."""

    def __init__(self, files: Sequence[tuple[str, bool]] | None = None) -> None:
        """Read `files`, a list of (path, whether it is the user's file).

        None means `~/.ssh/config` and `/etc/ssh/ssh_config`.
        """
        chosen = files if files is not None else ((USER_CONFIG, True), (SYSTEM_CONFIG, False))
        self._blocks = [block for path, user in chosen for block in read_blocks(path, user=user)]
        criteria = (word.lower() for block in self._blocks if block.kind == "match" for word in block.words)
        self._has_final_pass = any(word in ("final", "!final") for word in criteria)

    def evaluate(self, host: str, settings: HostSettings) -> HostSettings:
        """Add the files' settings for `host`, as named in the inventory, to `settings`.

        As in OpenSSH, the files are evaluated a second time if they contain `Match final`. The HostName is fixed by
        then, and `Host` lines are compared with it.
        """
        self._evaluate_once(host, settings, final=False)
        name = host_name(host, settings)
        name = name if ":" in name else name.lower()  # the scope of an IPv6 address keeps its case
        settings.values["hostname"] = quoted(name.replace("%", "%%"))
        if self._has_final_pass:
            self._evaluate_once(host, settings, final=True)
        return settings

    def _evaluate_once(self, host: str, settings: HostSettings, *, final: bool) -> None:
        applies: dict[str, bool] = {}  # by place: a line is judged once, although an `Include` splits its block
        for block in self._blocks:
            position = ""
            for enclosing in (*block.outer, block):
                position += f"{enclosing.place} {enclosing.kind}\n"
                if position not in applies:
                    applies[position] = _block_applies(enclosing, host, settings, final=final)
                if not applies[position]:
                    break
            else:
                for setting in block.settings:
                    settings.add(setting)


class SshConfigs:
    """One worker's cache of configurations, so that each file is read only once."""

    def __init__(self) -> None:
        self._by_file: dict[str | None, SshConfig] = {}

    def get(self, file: str | None) -> SshConfig:
        """Return the configuration for ssh's option `-F file`. Raises SshConfigError.

        None means the default files, and "none" means no file at all.
        """
        config = self._by_file.get(file)
        if config is None:
            files = None if file is None else ([] if file == "none" else [(file, True)])
            config = self._by_file[file] = SshConfig(files)
        return config


def _block_applies(block: ConfigBlock, host: str, settings: HostSettings, *, final: bool) -> bool:
    if block.kind == "":
        return True
    if block.kind == "host":
        return matches(host_name(host, settings) if final else host, block.words, exact_case=True)
    if block.kind == "tokens":
        raise NeedsSsh(f"{block.place}: `Include {block.words[0]}` depends on the host")
    return _match_line_applies(block, host, settings, final=final)


def matches(name: str, patterns: Sequence[str], *, exact_case: bool = False) -> bool:
    """Whether `name` matches one of the patterns, and none of the negated ones (`!pattern`).

    Wildcards are `*` and `?`.
    """
    matched = False
    for pattern in patterns:
        wildcards = pattern.removeprefix("!").replace("[", "[[]")  # ssh has no character classes
        if fnmatchcase(name, wildcards) if exact_case else fnmatchcase(name.lower(), wildcards.lower()):
            if pattern.startswith("!"):
                return False
            matched = True
    return matched


def _match_line_applies(block: ConfigBlock, host: str, settings: HostSettings, *, final: bool) -> bool:
    """Whether all criteria of a `Match` line hold. Raises NeedsSsh for a criterion that is not implemented."""
    values = settings.values
    local_user = user_name()
    subjects: dict[str, Callable[[], str]] = {
        "host": lambda: host_name(host, settings),
        "originalhost": lambda: host,
        "user": lambda: unquoted(values.get("user", local_user)),
        "localuser": lambda: local_user,
        "tagged": lambda: unquoted(values.get("tag", "")),
    }
    rest = list(block.words)
    while rest:
        criterion = rest.pop(0)
        negated = criterion.startswith("!")
        name, equals, value = criterion.lstrip("!").partition("=")
        name = name.lower()
        if name in ("all", "final", "canonical"):
            is_met = name == "all" or final
        else:
            argument = value if equals else (rest.pop(0) if rest else "")
            if name == "exec":
                is_met = _command_succeeds(expand(argument, host, settings))
            elif name in subjects:
                is_met = matches(subjects[name](), argument.split(","), exact_case=not name.endswith("host"))
            else:
                raise NeedsSsh(f"{block.place}: `Match {name}`")
        if is_met is negated:
            return False
    return True


def _command_succeeds(command: str) -> bool:
    return (
        subprocess.run(
            ["/bin/sh", "-c", command], stdin=subprocess.DEVNULL, capture_output=True, check=False
        ).returncode
        == 0
    )


def host_name(host: str, settings: HostSettings) -> str:
    """Return the HostName for `host`, in which only the tokens %h and %% are allowed."""
    name = unquoted(settings.values["hostname"]) if "hostname" in settings.values else host
    unknown = re.search(r"%(?![h%]).?", name.replace("%%", ""))
    if unknown and "hostname" in settings.values:
        raise SshConfigError(f"unknown token {unknown.group()} in HostName {name}")
    if "hostname" in settings.values:
        name = re.sub("%[h%]", lambda token: host if token.group() == "%h" else "%", name)
    return name


_TOKEN_KEYWORDS = frozenset({"port", "user", "proxyjump", "hostkeyalias"})


def expand(text: str, host: str, settings: HostSettings) -> str:
    """Replace tokens such as `%h` and `%p` in `text`. Raises SshConfigError for an unknown token."""
    if "%" not in text:
        return text
    values = {keyword: unquoted(value) for keyword, value in settings.values.items() if keyword in _TOKEN_KEYWORDS}
    local_user = user_name()
    name = host_name(host, settings)
    port, user, jump = values.get("port", "22"), values.get("user", local_user), values.get("proxyjump", "")
    connection_hash = hashlib.sha1(f"{socket.gethostname()}{name}{port}{user}{jump}".encode(), usedforsecurity=False)
    tokens = {
        "%": "%",
        "C": connection_hash.hexdigest(),
        "h": name,
        "n": host,
        "k": values.get("hostkeyalias", host),
        "p": port,
        "r": user,
        "u": local_user,
        "d": str(Path.home()),
        "i": str(os.getuid()),
        "l": socket.gethostname(),
        "L": socket.gethostname().split(".")[0],
        "j": jump,
    }

    def replace(match: re.Match[str]) -> str:
        token = match.group(1)
        if token not in tokens:
            raise SshConfigError(f"unknown token %{token} in {text}")
        return tokens[token]

    return re.sub(r"%(.?)", replace, text)
