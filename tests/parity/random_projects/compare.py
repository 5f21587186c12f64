"""Compares what two implementations printed of one run (`-v`), host by host and task by task; never the wording of messages."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field, replace
from typing import Any

BANNER = re.compile(r"^(?P<kind>PLAY|TASK|RUNNING HANDLER|HANDLER)(?: \[(?P<name>.*)\])? \*{3,}$")
RECAP = re.compile(r"^(?P<host>\S+)\s+: (?P<counts>ok=.*)$")
RESULT = re.compile(
    r"^(?P<status>ok|changed|skipping|failed|fatal|unreachable): \[(?P<host>(?:\{\{.*?\}\}|[^\]])*)\](?P<rest>.*)$"
)
INCLUDED = re.compile(r"^included: (?P<name>.*?) for (?P<hosts>[^=]*?)(?: => (?P<item>\(item=.*))?$")
DATA = re.compile(r"^(?P<before>.*?)(?:^| |=> )(?P<data>\{.*)$")
OWN_WORDS = "U:"  # a message of the project itself, not of the implementation
VOLATILE = frozenset(
    [
        "start",
        "end",
        "delta",
        "invocation",
        "exception",
        "warnings",
        "deprecations",
        "src",
        "atime",
        "mtime",
        "ctime",
        "inode",
        "dev",
        "elapsed",
        "uid",
        "gid",
        "owner",
        "group",
        "ansible_job_id",
        "results_file",
        "argument_errors",
        "ansible_included_var_files",
        "ansible_parsed",  # a listed difference
        "md5sum",
        "checksum",
        "diff",
        "version",
        "failed_when_suppressed_exception",
    ]
)
WORDS = frozenset({"msg", "message", "reason", "skipped_reason", "skip_reason", "censored"})


@dataclass(frozen=True)
class Line:
    """One result of one host, below the banner it was printed under."""

    host: str
    banner: str
    status: str
    item: str
    data: Any
    message: str = field(default="", compare=False)  # in the implementation's own words
    position: int = field(default=0, compare=False)  # how many banners came before


@dataclass
class Told:
    """What one run printed."""

    code: int
    banners: list[str] = field(default_factory=list)
    lines: list[Line] = field(default_factory=list)
    recap: dict[str, str] = field(default_factory=dict)
    crashed: str = ""
    ignored: int = 0
    errors: str = ""  # standard error, and what ansible-core prints as [ERROR]

    def of_host(self, host: str) -> list[Line]:
        """Return the results of `host`, in their order."""
        return [line for line in self.lines if line.host == host]

    @property
    def hosts(self) -> list[str]:
        """Return every host that has a result."""
        return sorted({line.host for line in self.lines})


def read(code: int, stdout: str, stderr: str = "") -> Told:
    """Parse the `stdout` of an ansible-playbook compatible command."""
    told = Told(code, errors="\n".join([*re.findall(r"^\[ERROR\].*", stdout, re.MULTILINE), stderr]))
    if (
        "Traceback (most recent call last)" in stdout + stderr
        or re.search("internal error in pyplay|Task failed: unexpected ", stdout + stderr)
        or code == 250
    ):
        told.crashed = (stdout + stderr)[-800:]
    lines = iter(stdout.splitlines())
    for line in lines:
        if match := BANNER.match(line):
            banner = f"{match['kind']} [{match['name']}]"
            told.banners += (
                [] if told.banners[-1:] == [banner] else [banner]
            )  # core prints a banner without results once per host
        elif match := RECAP.match(line):
            told.recap[match["host"]] = " ".join(match["counts"].split())
        elif match := RESULT.match(line):
            told.lines.append(_result(match, lines, told))
        elif match := INCLUDED.match(line):
            name, item = match["name"].rpartition("/")[2], match["item"] or ""
            told.lines += [
                Line(h.strip(), _banner(told), "included", item, name, position=len(told.banners))
                for h in match["hosts"].split(",")
            ]
        elif line == "...ignoring" and told.lines:
            told.ignored += 1
            last = told.lines[-1]
            if last.status in ("fatal", "fatal unreachable"):  # after an item it may belong to any host
                told.lines[-1] = replace(last, status=f"{last.status} ignored")
    return told


def _banner(told: Told) -> str:
    return told.banners[-1] if told.banners else ""


def _result(match: re.Match[str], lines: Any, told: Told) -> Line:
    rest, data = match["rest"], None
    if rest.endswith("{"):
        text = ["{"]
        for line in lines:
            text.append(line)
            if line == "}":
                break
        rest, data = rest[:-1], _json("\n".join(text))
    elif found := _data_in(rest):
        rest, data = found
    status = match["status"] + (" unreachable" if "UNREACHABLE!" in rest else "")
    host, _, delegate = match["host"].partition(" -> ")
    delegate = "" if "{{" in delegate else delegate  # core shows the template of a name that it cannot render
    item = (
        ("-> " + delegate + rest if delegate else rest).replace("FAILED!", "").replace("UNREACHABLE!", "").strip(" :=>")
    )
    return Line(host, _banner(told), status, item, normal(data), f"{match['host']} {data}", len(told.banners))


def _data_in(rest: str) -> tuple[str, Any] | None:
    """Return what is before the JSON at the end of a line, and the JSON."""
    start = rest.find("=> {")
    while start >= 0:
        try:
            return rest[:start], json.loads(rest[start + 3 :])
        except ValueError:
            start = rest.find("=> {", start + 1)
    return None


def _json(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text


def normal(value: Any) -> Any:
    """Return `value` without parts that vary between runs, and without each implementation's own messages."""
    if isinstance(value, dict):
        bad = value.get("failed") or value.get("skipped") or "msg" in value
        return {
            k: normal(v)
            for k, v in sorted(value.items())
            if k not in VOLATILE
            and not (k.endswith("when_result") and isinstance(v, str))  # what is wrong with the condition
            and not (bad and k in WORDS and not _own(v))
            and k not in ("skipped_reason", "skip_reason")
        }
    if isinstance(value, list):
        return [normal(v) for v in value]
    return value


def _own(value: Any) -> bool:
    return not isinstance(value, str) or value.startswith(OWN_WORDS)


@dataclass(frozen=True)
class Difference:
    """The first place where two runs differ."""

    kind: str  # what sort of difference, to group them by
    host: str
    core: Any
    ours: Any
    documented: str | None = None  # a quotation from its row in the manual

    def __str__(self) -> str:
        return f"{self.kind} ({self.host})\n  core:   {self.core}\n  pyplay: {self.ours}"


def first_difference(core: Told, ours: Told, *, ordered: bool = True) -> Difference | None:
    """Return where `ours` first differs from `core`; `ordered`: banners are compared, too (not so under free strategies)."""
    if ours.crashed and not core.crashed:
        return Difference("crash", "", core.code, ours.crashed)
    for host in sorted({*core.hosts, *ours.hosts}):
        theirs, mine = core.of_host(host), ours.of_host(host)
        for index in range(max(len(theirs), len(mine))):
            left = theirs[index] if index < len(theirs) else None
            right = mine[index] if index < len(mine) else None
            if left != right:
                return Difference(_kind(left, right), host, _shown(left), _shown(right))
    if ordered and core.banners != ours.banners:
        at = next((i for i, (a, b) in enumerate(zip(core.banners, ours.banners, strict=False)) if a != b), None)
        at = min(len(core.banners), len(ours.banners)) if at is None else at
        return Difference("banners", "", core.banners[at - 1 : at + 2], ours.banners[at - 1 : at + 2])
    if core.recap != ours.recap:
        return Difference("recap", "", core.recap, ours.recap)
    if core.ignored != ours.ignored:
        return Difference("ignored", "", core.ignored, ours.ignored)
    same = core.code == ours.code or (core.code and ours.code and not core.banners)  # 1 or 4 for what cannot be read
    return None if same else Difference("exit code", "", core.code, ours.code)


def _kind(left: Line | None, right: Line | None) -> str:
    if left is None or right is None:
        return "missing" if right is None else "extra"
    if left.banner != right.banner:
        return "task"
    if left.status != right.status:
        return "status"
    return "item" if left.item != right.item else "result"


def _shown(line: Line | None) -> Any:
    return line and (line.banner, line.status, line.item, json.dumps(line.data))
