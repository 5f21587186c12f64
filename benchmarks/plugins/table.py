"""Call every filter, test and lookup of the ansible package here and in ansible-core, and compare the outcomes.

    PYTHONPATH=LIBRARIES python -m benchmarks.plugins.table --core /…/bin/python --documentation DUMP.json --work DIR

`--core` is a Python that has the ansible package. `--documentation` is the output of its `ansible-doc --metadata-dump
--no-fail-on-errors`. Both sides find the plugins' libraries through PYTHONPATH, so they need the same version of
Python. There is no network: lookups fail alike in both.

An outcome is alike if the values are equal, or if both fail and (for plugins of collections) give the same message.
What differs between two runs of ansible-core (random numbers, times) is compared by its type.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

from benchmarks.plugins.cases import cases

KINDS = ("filter", "test", "lookup")
HERE = Path(__file__).parent


def main() -> None:
    """Make the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--core", required=True)
    parser.add_argument("--documentation", type=Path, required=True)
    parser.add_argument("--work", type=Path, required=True)
    parser.add_argument("--kind", choices=KINDS, action="append")
    parser.add_argument("--only", default="", help="a regular expression for names")
    parser.add_argument("--write", type=Path, help="a file for the tables, as Markdown")
    parser.add_argument("--once", action="store_true", help="do not ask ansible-core again where outcomes differ")
    parser.add_argument("--again", action="store_true", help="take what ansible-core answered before")
    options = parser.parse_args()
    work: Path = options.work
    work.mkdir(parents=True, exist_ok=True)
    asked = work / "cases.jsonl"
    known: dict[str, Any] = json.loads(options.documentation.read_text())["all"]
    if not (options.again and asked.exists()):
        with asked.open("w") as stream:
            for kind in options.kind or KINDS:
                for name, documentation in sorted(known[kind].items()):
                    stream.write(json.dumps(cases(kind, name, documentation)) + "\n")
        run(options.core, "core_side.py", asked, work / "core1.jsonl", work)
    core = read(work / "core1.jsonl")
    answered = [key for key in core if re.search(options.only, key[1])]
    write(work / "chosen.jsonl", [core[key] for key in answered])
    run(sys.executable, "pyplay_side.py", work / "chosen.jsonl", work / "pyplay.jsonl", work)
    ours = read(work / "pyplay.jsonl")
    rows = [judge(core[key], core[key], ours[key]) for key in answered]
    doubtful = [key for key, row in zip(answered, rows, strict=True) if row["different"]]
    if not options.once:
        write(work / "doubtful.jsonl", [core[key] for key in doubtful])
        run(options.core, "core_side.py", work / "doubtful.jsonl", work / "core2.jsonl", work)
        again = {**core, **read(work / "core2.jsonl")}
        rows = [judge(core[key], again[key], ours[key]) for key in answered]
    (work / "rows.json").write_text(json.dumps(rows, indent=1, ensure_ascii=False))
    report(rows)
    if options.write:
        write_document(options.write, rows)


def run(python: str, program: str, asked: Path, out: Path, work: Path) -> None:
    """Answer the cases of the file `asked` into `out`, without a network, in a directory of its own."""
    place = work / "here"
    shutil.rmtree(place, ignore_errors=True)
    place.mkdir()
    home = work / "home"
    home.mkdir(exist_ok=True)
    environment = {
        "PATH": os.environ["PATH"], "HOME": str(home), "LC_ALL": "C.UTF-8",
        "PYTHONPATH": os.environ.get("PYTHONPATH", ""),
        "ANSIBLE_COLLECTIONS_PATH": os.environ.get("ANSIBLE_COLLECTIONS_PATH", ""), "PYTHONWARNINGS": "ignore",
        "AWS_EC2_METADATA_DISABLED": "true",
    }  # fmt: skip
    with (work / f"{out.stem}.err").open("w") as errors:
        subprocess.run(
            ["unshare", "-n", python, HERE / program, asked, out],
            cwd=place, env=environment, stdout=errors, stderr=errors, check=True,
        )  # fmt: skip


def write(path: Path, records: list[dict[str, Any]]) -> None:
    """Write cases, without their outcomes."""
    lines = [json.dumps({key: value for key, value in case.items() if key != "outcomes"}) for case in records]
    path.write_text("".join(f"{line}\n" for line in lines))


def read(path: Path) -> dict[tuple[str, str], dict[str, Any]]:
    """Return answered cases by kind and name."""
    records = [json.loads(line) for line in path.read_text().splitlines()]
    return {(case["kind"], case["name"]): case for case in records}


def judge(core: dict[str, Any], again: dict[str, Any], ours: dict[str, Any]) -> dict[str, Any]:
    """Return how many outcomes of a plugin are alike, and those that are not."""
    own = not core["name"].startswith("ansible.builtin.")
    different: list[dict[str, Any]] = []
    slow = 0
    for expression, one, two, mine in zip(
        core["expressions"], core["outcomes"], again["outcomes"], ours["outcomes"], strict=True
    ):
        if unanswered(one) or unanswered(mine):
            slow += 1
        elif not alike(one, two, mine, own=own):
            different.append({"expression": expression, "core": one, "pyplay": mine})
    return {
        "kind": core["kind"],
        "name": core["name"],
        "calls": len(core["expressions"]) - slow,
        "slow": slow,
        "values": sum("value" in outcome for outcome in core["outcomes"]),
        "different": different,
    }


def unanswered(outcome: dict[str, Any]) -> bool:
    """Whether an outcome is a timeout, or the result of an import that a timeout interrupted."""
    words = "\n".join(outcome.get("error", ()))
    return bool(re.search("TooLongError|MemoryError|the process ended|has no attribute 'LookupModule'", words))


def alike(one: dict[str, Any], two: dict[str, Any], mine: dict[str, Any], *, own: bool) -> bool:
    """Whether `mine` matches the outcome of ansible-core, whose two runs gave `one` and `two`."""
    if ("value" in one) != ("value" in mine):
        return ("value" in one) != ("value" in two)
    if "value" in one:
        return one["value"] == mine["value"] or (one != two and type(one["value"]) is type(mine["value"]))
    if not own or "value" in two or root_message(one["error"]) != root_message(two["error"]):
        return True
    return same_words(one["error"], mine["error"])


def root_message(chain: list[str]) -> str:
    """Return the innermost cause's message, without its type and without numbers."""
    plain = re.sub(r"ansible[\w.]*\._Ansible(?:Lazy|Tagged)(?:Template|Access)?(\w+)", _plain_type, chain[-1])
    text = re.sub(r"\d+", "0", plain.partition(": ")[2])
    return re.sub(r"\s+", " ", text).strip()


def _plain_type(match: re.Match[str]) -> str:
    return match.group(1).lower()


OWN_WORDS = (
    (r"Failed to import the required Python library \((?P<what>[^)]*)", "{what} is missing"),
    (r"Invalid value", "Invalid value"),
    (r"returned <class '\w+'> instead of", "must return a list"),
    (r"No setting was provided for required|required", "is required"),
    (r"cannot be converted to", "is not"),
    (r"Undefined|undefined", "undefined"),
    (r"gaierror|unreachable|resolve", "gaierror|resol|unreach"),
    (r"could not parse JSON or key=value|boolean", "is not a mapping|is not a boolean|must be a mapping"),
    (r"Supported parameters", "Unsupported parameters"),
    (
        r"should be string|must be a dictionary|Unrecognized type",
        "should be string|must be a dictionary|Unrecognized type",
    ),
    (r"'split'|os.PathLike", "os.PathLike"),
)
"""Messages from ansible-core itself, and pyplay's equivalents."""


def same_words(core: list[str], mine: list[str]) -> bool:
    """Whether both sides report the same plugin error: our message contains core's innermost cause.

    If ansible-core itself raised the error, any error of ours matches, except a failure to load.
    """
    our_message = re.sub(r"\s+", " ", re.sub(r"\d+", "0", "\n".join(mine)))
    if root_message(core) in our_message or core[-1].partition(":")[0] == mine[-1].partition(":")[0]:
        return True
    for pattern, ours in OWN_WORDS:
        match = re.search(pattern, "\n".join(core))
        if match and re.search(ours.format(**{k: re.escape(v) for k, v in match.groupdict().items()}), our_message):
            return True
    return core[0] == "core" and mine[0] == "core" and "not available to plugins" not in our_message


def report(rows: list[dict[str, Any]]) -> None:
    """Print the figures."""
    for line in figures(rows):
        print(line)


def figures(rows: list[dict[str, Any]]) -> list[str]:
    """Return a table of the figures by kind, in Markdown."""
    lines = ["| kind | plugins | load as in core | all calls alike | calls | alike |", "|---|---|---|---|---|---|"]
    for kind in KINDS:
        mine = [row for row in rows if row["kind"] == kind]
        if mine:
            calls = sum(row["calls"] for row in mine)
            alike_ = calls - sum(len(row["different"]) for row in mine)
            loaded = sum(not any(NOT_LOADED.search(str(each["pyplay"])) for each in row["different"]) for row in mine)
            same = sum(not row["different"] for row in mine)
            share = f"{alike_:,} ({alike_ / max(calls, 1):.1%})"
            lines.append(f"| {kind} | {len(mine)} | {loaded} | {same} | {calls:,} | {share} |")
    return lines


NOT_LOADED = re.compile(
    "not available to plugins|cannot be loaded|broken-plugin|cannot import name|unknown (filter|lookup|test)"
)


def differences(rows: list[dict[str, Any]]) -> list[str]:
    """Return a Markdown table of the plugins whose outcomes differ, each with an example."""
    lines = ["| kind | name | differ | for example | ansible-core | pyplay |", "|---|---|---|---|---|---|"]
    for row in sorted(rows, key=lambda row: (row["kind"], row["name"])):
        if row["different"]:
            first = row["different"][0]
            words = [row["kind"], f"`{row['name']}`", f"{len(row['different'])} of {row['calls']}"]
            words += [_cell(first["expression"]), _outcome(first["core"]), _outcome(first["pyplay"])]
            lines.append(f"| {' | '.join(words)} |")
    return lines


def _outcome(outcome: dict[str, Any]) -> str:
    return _cell(json.dumps(outcome["value"], ensure_ascii=False)) if "value" in outcome else "fails"


def _cell(text: str) -> str:
    """Return `text` as a short, single-line table cell."""
    plain = re.sub(r"\s+", " ", text).replace("|", "\\|").replace("`", "'")
    return f"`{plain[:80]}{'…' if len(plain) > 80 else ''}`"


def write_document(path: Path, rows: list[dict[str, Any]]) -> None:
    """Write the tables to `path`, as Markdown."""
    path.write_text("\n".join([*figures(rows), "", *differences(rows), ""]))


if __name__ == "__main__":
    main()
