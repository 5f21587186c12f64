"""A *revision* is what the user supplied to an apply: the part of its snapshot that a rollback needs.

It has the project's files, the environment variables that were read, the answers to prompts, and the options. Whatever
describes external state is excluded, and so is read again: facts, lookups, dynamic inventories, files that the tasks
write on the controller, and files outside the project, such as a certificate that is renewed there.
"""

# ruff: noqa: PTH118  # paths stay as users wrote them

from __future__ import annotations

import json
import os
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from stat import S_IXUSR
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.checkout import Checkout
from pyplay.remote.module_utils.options import to_bool
from pyplay.run.request import RunRequest
from pyplay.state.plan.model.codec import decode, encode
from pyplay.state.plan.model.records import Proposal
from pyplay.state.plan.model.snapshot import (
    COMMIT,
    CONTENT,
    LISTING,
    OF_PATHS,
    OUTPUT,
    SUPPLIED,
    VARIABLE,
    Failure,
    LargeFile,
    Snapshot,
    file_digest,
    records_of,
)
from pyplay.state.plan.model.steps import CONTROLLER, Step, Verdict
from pyplay.state.plan.snapshot.recorder import Recorder
from pyplay.state.plan.snapshot.replay import Replay
from pyplay.state.plan.snapshot.replay_keys import CURRENT, LIVE, NESTED
from pyplay.state.plan.snapshot.source_packs import packs_of, sources_in
from pyplay.state.plan.snapshot.supplied import inputs_digest
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.actions.fetch import local_path
lazy from pyplay.ledger.revisions import StoredRevision
lazy from pyplay.run.project import Project

PACK = "pack"
"""The kind of stored file that holds `sources`."""
_LONG_LISTING = 256
_MISSED = "missed"  # the kind of record for a file that could not be found
_IDENTIFYING_OPTIONS = ("connection", "user", "become", "become_user", "become_method", "force_handlers")
"""With the playbooks, the inventory and `-e`, these options tell one revision from another."""
_FILE_OPTIONS = ("private_key", "connection_password_file", "become_password_file", "vault_password_file", "vault_id")
_PATH_OPTIONS = ("playbooks", "inventory", "extra_vars", "module_path", *_FILE_OPTIONS)
_ACCESS_OPTIONS = (
    "forks",
    "timeout",
    "executor",
    "ssh_common_args",
    "ssh_extra_args",
    "sftp_extra_args",
    "scp_extra_args",
)
_OPTIONS = (
    *_IDENTIFYING_OPTIONS,
    *_PATH_OPTIONS,
    *_ACCESS_OPTIONS,
    "ask_pass",
    "ask_become_pass",
    "ask_vault_pass",
    "stack",
)


class Revision(NamedTuple):
    """The options and the files of one apply.

    `root` is the project's directory. `top` is that of the git repository around it, or `root` if there is none.
    """

    options: Mapping[str, Any]
    snapshot: Snapshot
    root: str
    top: str

    @classmethod
    def of(cls, proposal: Proposal, project: Project, checkout: Checkout) -> Revision:
        """Return the revision from which `proposal` was made in `checkout`.

        Of the snapshot, it keeps the prompts, the environment variables, and the project's files that no task writes.
        It adds records of its own: which paths tasks write, when the files were supplied, and the commit.
        """
        snapshot = proposal.snapshot
        root = checkout.root
        top = next((str(each) for each in (Path(root), *Path(root).parents) if os.path.lexists(each / ".git")), root)
        named_by_options = (
            *(base for files in project.inventory.vars_files for base in _vars_directories(files.basedir)),
            *project.options.inventory_sources,
            *(text[1:] for text in project.request.extra_vars if text.startswith("@")),
            *filter(None, [project.settings.config_file]),
        )
        # The project consists of these directories and files.
        locations = {
            os.path.normpath(os.path.join(snapshot.directory, each))
            for each in (top, *snapshot.projects, *snapshot.roles, *named_by_options)
        }
        prefixes = tuple(os.path.join(location, "") for location in locations)
        outputs = _outputs(proposal)

        def is_in_project(path: str) -> bool:
            return f"{path}/".startswith(prefixes) and path not in outputs

        def is_supplied(key: str) -> bool:
            kind, _, subject = key.partition(" ")
            if kind in OF_PATHS:
                return is_in_project(os.path.normpath(subject))
            # `HOME` is omitted, so a rollback uses the home of the user who runs it.
            return kind == "prompt" or (kind == VARIABLE and subject != "HOME")

        records = {key: record for key, record in snapshot.records.items() if is_supplied(key)}
        records |= {f"{OUTPUT} {path}": None for path in outputs if path.startswith(prefixes)}
        records |= {f"{SUPPLIED} {location}": int(snapshot.began.timestamp() * 1e9) for location in locations}
        if checkout.commit:
            records[f"{COMMIT} {top}"] = checkout.commit
        sources = {
            path: source if source.is_small or source.content is None else source._replace(content=None)
            for path, source in snapshot.sources.items()
            if is_in_project(path)
        }
        all_options = RunRequest.of(proposal.options).options()
        options = {name: all_options[name] for name in _OPTIONS}
        return cls(options, replace(snapshot, records=records, sources=sources, secrets=(), seed=""), root, top)

    def identity(self, proposal: Proposal) -> list[Any]:
        """Return what is equal for equal revisions, in any checkout. It must be stored only as a keyed digest."""
        records = self.snapshot.records
        sources = self.snapshot.sources
        executables = (path for path, source in sources.items() if source.digest and source.status.st_mode & S_IXUSR)
        return [
            # A revision from an older pyplay has no `sources`, but may hold files that git ignores. So it must not
            # count as equal to a newer one.
            bool(sources),
            inputs_digest(replace(proposal, snapshot=self.snapshot)),
            sorted(os.path.relpath(path, self.root) for path in executables if path.startswith(self.top)),
            sorted((os.path.relpath(path, self.root), str(link)) for path, link in records_of(records, "readlink")),
            [source for source in self.options["inventory"] if "," in source],  # host lists, such as `-i a,b`
            [self.options.get(name) for name in _IDENTIFYING_OPTIONS],
        ]

    def packed(self) -> tuple[str, dict[str, bytes]]:
        """Return the revision for `ledger.revisions`: an index, and the files that revisions can share.

        The index has all but the contents of files, long listings and `sources`. The ledger calls it `manifest`.
        """
        records = self.snapshot.records
        files = {key: record for key, record in records.items() if isinstance(record, bytes)}
        for path, names in records_of(records, LISTING):
            if not isinstance(names, Failure) and len(names) > _LONG_LISTING:  # as a file, revisions can share it
                files[f"{LISTING} {path}"] = json.dumps(names).encode()
        others = {key: record for key, record in records.items() if key not in files}
        files |= {f"{PACK} {number}": pack for number, pack in enumerate(packs_of(self.snapshot.sources, self.top))}
        manifest = self._replace(snapshot=replace(self.snapshot, records=others, sources={}))
        return encode(tuple(manifest)), files

    @classmethod
    def unpacked(cls, stored: StoredRevision) -> Revision:
        """Return the revision that was `packed`, with the files that its runs have read since."""
        options, snapshot, root, top = decode(stored.manifest)
        records = dict(snapshot.records)
        records |= {f"{CONTENT} {path}": content for path, content in records_of(stored.files, CONTENT)}
        records |= {f"{LISTING} {path}": json.loads(names) for path, names in records_of(stored.files, LISTING)}
        sources = sources_in((pack for _, pack in records_of(stored.files, PACK)), top, snapshot.began.timestamp())
        for path, source in sources.items():
            if source.digest in stored.contents:
                records.setdefault(f"{CONTENT} {path}", stored.contents[source.digest])
        return cls(options, replace(snapshot, records=records, sources=sources), root, top)

    def moved_to(self, root: str) -> Revision:
        """Return the revision as if it had been checked out with its project at `root`."""

        def moved(path: Any) -> Any:
            if not (isinstance(path, str) and f"{path}/".startswith(os.path.join(self.top, ""))):
                return path
            if f"{path}/".startswith(f"{self.root}/"):  # records are found by the exact spelling of their paths
                return root + path.removeprefix(self.root)
            return os.path.normpath(os.path.join(root, os.path.relpath(path, self.root)))

        old = self.snapshot

        def moved_option(value: Any) -> Any:
            if value.__class__ in (list, tuple):
                return tuple(map(moved_option, value))
            if not isinstance(value, str):
                return value
            label, at, path = value.rpartition("@")  # as in `-e @vars.yml` and `--vault-id dev@file`
            is_assignment = not at and "=" in path  # such as the value of `-e name=value`, which is no path
            if path.startswith("../") and not is_assignment:
                absolute = os.path.normpath(os.path.join(old.directory, path))
                if moved(absolute) == absolute:  # it is outside the repository, and so has not moved with it
                    path = absolute
            return label + at + moved(path)

        if root == self.root:
            return self
        records: dict[str, Any] = {}
        for key, record in old.records.items():
            kind, _, subject = key.partition(" ")
            records[f"{kind} {moved(subject)}"] = moved(record) if kind in ("realpath", VARIABLE) else record
            if kind == SUPPLIED and moved(subject) != subject:  # the age of another checkout's files proves nothing
                records[f"{kind} {moved(subject)}"] = 0  # so each file there counts as changed since the revision
        projects = tuple(map(moved, old.projects))
        roles = tuple(map(moved, old.roles))
        sources = {moved(path): source for path, source in old.sources.items()}
        snapshot = replace(
            old, directory=moved(old.directory), records=records, sources=sources, projects=projects, roles=roles
        )
        options = {name: moved_option(each) if name in _PATH_OPTIONS else each for name, each in self.options.items()}
        return Revision(options, snapshot, root, moved(self.top))

    @property
    def files(self) -> dict[str, bytes]:
        """The contents of the files in the repository, by path."""
        contents = records_of(self.snapshot.all_records(), CONTENT)
        return {path: data for path, data in contents if isinstance(data, bytes) and path.startswith(f"{self.top}/")}

    def is_checked_out(self, options: Mapping[str, Any]) -> bool:
        """Whether a plan with `options` gets this revision's files, extra variables and environment."""
        variables = records_of(self.snapshot.records, VARIABLE)
        digests = (
            (path, digest) for path, digest in self.snapshot.digests().items() if path.startswith(f"{self.top}/")
        )
        try:
            return (
                list(options["extra_vars"]) == list(self.options["extra_vars"])
                and all(os.environ.get(name) == value for name, value in variables if value is not None)
                and all(file_digest(path) == digest for path, digest in digests)
            )
        except OSError:
            return False


def _vars_directories(basedir: str) -> tuple[str, str]:
    return os.path.join(basedir, "group_vars"), os.path.join(basedir, "host_vars")


def _outputs(proposal: Proposal) -> set[str]:
    """Return the files that the plan's tasks make on the controller, and their directories that do not exist yet."""
    snapshot = proposal.snapshot
    outputs: set[str] = set()
    for name, host in proposal.plan.in_full.hosts.items():
        for step in host.steps:
            for basedir in snapshot.projects:
                outputs.update(os.path.normpath(path) for path in _written_by(step, name, basedir))
    parents = {str(parent) for path in outputs for parent in Path(path).parents}
    return outputs | {parent for parent in parents if not os.path.lexists(parent)}


def _written_by(step: Step, host: str, basedir: str) -> Iterator[str]:
    """Yield the paths on the controller whose content `step` writes."""
    args = step.arguments or {}
    if traits_of(step.action).name == "fetch":
        src, dest = args.get("src"), args.get("dest")
        if isinstance(src, str) and isinstance(dest, str):
            with suppress(ActionFailed, TypeError, ValueError):  # the task will fail, or `flat` is not known yet
                yield str(local_path(basedir, step.delegate or host, src, dest, to_bool(args.get("flat", False))))
    elif (step.scope or host) == CONTROLLER:
        if step.verdict is Verdict.ACTION and "creates" in args:
            yield os.path.join(basedir, str(args.get("chdir", "")), str(args["creates"]))
        for resource in (*step.managed, *step.outlook.preview):
            before, after = resource.before or {}, resource.after or {}
            sets_content = "content" in (*(resource.wanted or ()), *resource.unknown)  # even if it is already there
            if resource.id.kind == "path" and (sets_content or before.get("content") != after.get("content")):
                yield resource.id.identity


class RevisionRecorder(Recorder):
    """Records a plan that reads the `snapshot` of a revision in place of the checkout.

    If it `is_unpacked`, there is no checkout, and only the files that the revision holds are on disk.
    Raises AuthorError if a file that was too large to store has changed.
    """

    def __init__(self, snapshot: Snapshot, *, is_unpacked: bool = False) -> None:
        super().__init__()
        self.sources = snapshot.sources
        self.is_unpacked = is_unpacked
        self._replay = Replay(snapshot)
        self.records.update({key: each for key, each in snapshot.records.items() if not isinstance(each, LargeFile)})

    def missed_files(self) -> set[str]:
        """Return the files that the plan has tried to read, and could not get."""
        return {path for path, _ in records_of(self.records, _MISSED)}

    def lacking_files(self, trees: Collection[str]) -> list[str]:
        """Return the files at or below the paths `trees` that neither the revision, the checkout nor git has."""
        lacking: list[str] = []
        prefixes = tuple(os.path.join(tree, "") for tree in trees)
        for path, source in self.sources.items():
            if source.names is None and f"{path}/".startswith(prefixes):
                try:
                    self._replay.content(path)
                except AuthorError, OSError:
                    lacking.append(path)
        return lacking

    def _of_path(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        return super()._of_path(kind, path, lambda path: self._replay.query_path(function, path))

    def _read(self, path: str) -> bytes | LargeFile:
        try:
            content = self._replay.content(path)
        except AuthorError:
            self._add(f"{_MISSED} {path}", None)  # the task may ignore the error
            raise
        return content if isinstance(content, bytes) else super()._read(path)

    def _variable(self, name: str) -> str | None:
        """Return the revision's value of an environment variable, or else record the present one.

        Credentials (`LIVE`) and reads inside a lookup (`NESTED`) are never recorded, and so get the present value.
        """
        value = super()._variable(name)
        return value if CURRENT.get() in (LIVE, NESTED) else self.records[f"{VARIABLE} {name}"]
