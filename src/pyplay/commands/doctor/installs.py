"""Turn what is not installed into the commands that install it, from the project's own sources where it has any."""

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.libraries import library_command
from pyplay.base.diagnostics.suggest import shell_word
from pyplay.base.source.paths import without_cwd
from pyplay.commands.doctor.findings import ASK_AGAIN, NEEDED_BY_BOTH, Finding, Findings, shown_place
from pyplay.commands.doctor.pins import project_folders
from pyplay.commands.doctor.plugin_imports import source_of
from pyplay.galaxy.requirements import read_requirements
lazy from pyplay.run.project import Project

_REQUIREMENT_FILES = ("*requirements*.y*ml", "*/*requirements*.y*ml", "requirements/*.y*ml")
_SUBMODULE = re.compile(r"(?m)^\s*path *= *(.*\S)")
_UPDATE_SUBMODULES = "git submodule update --init"


def add_installs(project: Project, findings: Findings) -> None:
    """Add a step for each source of what is missing, and report the roles and modules that no source lists."""
    missing = {
        (kind, name): certain for kind in ("collection", "module") for name, certain in findings.missing[kind].items()
    }
    for name, certain in findings.missing["role"].items():
        collection = ".".join(name.split(".")[:2]) if name.count(".") > 1 and "/" not in name else ""
        key = ("collection", collection) if collection and not project.collections.find(collection) else ("role", name)
        missing[key] = certain or missing.get(key, False)
    empty_roles = [("role", Path(role.path).name) for role in project.loader.roles.values() if _is_empty(role.path)]
    sources = dict(_sources(project)) if missing or empty_roles else {}
    missing |= {key: True for key in empty_roles if key in sources[_UPDATE_SUBMODULES]}
    for name in [name for kind, name in missing if kind == "collection" and project.collections.find(name)]:
        hint = f"the installed version of {name} does not have it"
        findings.add_fault(findings.first_uses.get(name, name), None, hint, certain=missing.pop(("collection", name)))
    count = len(missing)
    while missing and sources:
        offers = {command: [key for key in missing if _supplies(names, *key)] for command, names in sources.items()}
        command = max(offers, key=lambda each: len(offers[each]))
        _add_step(findings, command, {key[1]: missing.pop(key) for key in offers[command]})
        del sources[command]
    has_sources = len(missing) < count
    collections = {key[1]: missing.pop(key) for key in sorted(missing) if key[0] == "collection"}
    limited = {name.partition(":")[0] for name in collections if ":" in name}
    words = [shell_word(name) for name in collections if name not in limited]
    uses = {findings.first_uses.get(name, name): certain for name, certain in collections.items()}
    _add_step(findings, f"pyplay install {' '.join(words)}", uses)
    if has_sources or collections or any(kind == "role" for kind, _ in missing):
        findings.add("not_checked", ASK_AGAIN)
        for finding in findings.installable:
            if findings.sections.pop(finding, None):
                findings.add("not_checked", "names that a missing role or collection may define", finding.message)
    for (kind, name), certain in missing.items():  # no advice to fetch a role by name: Galaxy may have a stranger's
        error = findings.not_found[kind, name]
        if error.help.startswith("did you mean"):
            findings.add_fault(error.message, error.origin, error.help, certain=certain)
        elif has_sources:
            findings.add("not_checked", f"whether they include the {kind}s that no requirements file lists", name)
        else:
            step = Finding(f"add the {kind}s that no requirements file lists", NEEDED_BY_BOTH)
            findings.add_step(step, f"{name} in {shown_place(error.origin or 'a play')}", certain=certain)
    libraries = findings.missing["library"]
    step = Finding(library_command(*sorted(libraries)), "needed by")
    for user in findings.library_users:
        findings.add_step(step, user, certain=any(libraries.values()))


def needed_roles(project: Project, findings: Findings) -> set[str]:
    """Return the roles that the project lists for installation, and those that a play lacks."""
    listed = {name for _, names in _sources(project) for kind, name in names if kind == "role"}
    return listed | findings.missing["role"].keys()


def _add_step(findings: Findings, command: str, names: dict[str, bool]) -> None:
    for name in names:
        findings.add_step(Finding(command, NEEDED_BY_BOTH), name, certain=any(names.values()))


def _supplies(names: set[tuple[str, str]], kind: str, name: str) -> bool:
    """Whether a source with these `names` has a role or collection. That of a git repository has no name yet.

    If only old versions of a collection will do, the source must limit its version.
    """
    if kind == "collection" and ":<" in name:
        return ("limited", name.partition(":")[0]) in names
    return any((kind, part) in names for part in (*name.split("/"), ""))


def _sources(project: Project) -> Iterator[tuple[str, set[tuple[str, str]]]]:
    """Yield each command that installs something for the project, with the kinds and names that it installs."""
    folders = project_folders(project.directories)
    for file in (file for each in _REQUIREMENT_FILES for folder in folders for file in sorted(folder.glob(each))):
        with suppress(AuthorError):  # another kind of file
            wanted = list(read_requirements(file))
            names = {(each.kind.value, each.name) for each in wanted}
            names |= {("limited", each.name) for each in wanted if each.version[:1] not in "*>" or "<" in each.version}
            yield f"pyplay install -r {shell_word(without_cwd(str(file)))}", names
    paths = [path for folder in folders for path in _SUBMODULE.findall(source_of(folder / ".gitmodules"))]
    yield _UPDATE_SUBMODULES, {("role", Path(path).name) for path in paths}


def _is_empty(folder: str) -> bool:
    return not any(Path(folder).glob("*"))
