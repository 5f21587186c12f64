"""Surveys for resources that consist of many files: the kinds `archive`, `patch` and `tree`.

The identity is `DESTINATION#SOURCE`.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.members import listing_of, names_below
from pyplay.remote.module_utils.resources.part import identity_of
from pyplay.remote.module_utils.resources.path import need_owners, need_path, observe
from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.survey import Survey, digest, local_paths, short_digest
from pyplay.remote.module_utils.resources.target import Target

_MAX_MEMBERS = 20000
_MAX_TOP_DIRECTORIES = 100


def _target_from_differences(kind, identity, existed, differences, check):
    """Return a resource whose `content` is a digest of the `differences` between source and destination."""
    before = {"content": digest("\n".join(differences))} if existed else None
    return Target.between(kind, identity, before, {"content": digest("")} if existed or not check else {})


class Archive(Survey):
    """The survey for the module `unarchive`. A *member* is a file or directory in the archive.

    A real run reports every new member. A plan reports only the outermost new members.
    """

    exact = False
    notes_differences = True
    shortened = ("dest",)

    def revise(self, targets, result):
        """Add the archive, and the paths that it creates."""
        args, paths, notes, check = self.args, self.paths, self.module.notes, self.module.check_mode
        real = paths.real(notes.get("directory", self.place("dest")))
        names, different = notes.get("members", ()), notes.get("different", {})
        new = sorted(name for name, file_stat in different.items() if file_stat is None)
        all_new = bool(result.get("failed") or (new and len(new) == len(names)))
        states = [
            "%s %s" % (name, file_stat and (file_stat.st_size, file_stat.st_mtime_ns))
            for name, file_stat in different.items()
        ]
        identity = identity_of(real, os.path.basename(args["src"].partition("?")[0]))
        archive = _target_from_differences("archive", identity, not all_new, states, check)
        tops = sorted({tree(os.path.join(real, name.partition("/")[0])) for name in names})
        archive.writes = tops if 0 < len(tops) <= _MAX_TOP_DIRECTORIES else [tree(real)]
        touched = {os.path.normpath(os.path.join(real, name)) for name in notes.get("touched", ())}
        archive.writes += [real] if real in touched else []  # the member `./` has an owner and a mode, too
        archive.reads = [paths.real(args["creates"])] if args["creates"] else []
        if not result.get("skipped"):
            remote = args["remote_src"] or not args["copy"]
            archive.reads += archive.writes + paths.links + (local_paths(args["src"]) if remote else [])
            need_path(archive, real)
            need_owners(archive, args)
        if check and len(touched) <= _MAX_MEMBERS:
            archive.members = " ".join(sorted(map(short_digest, touched)))
        if names:
            archive.listing = listing_of(os.path.join(real, name) for name in names)
        targets.append(archive)
        created = {os.path.join(real, name) for name in new[:_MAX_MEMBERS]}
        targets += [self._member(path) for path in sorted(created) if not check or os.path.dirname(path) not in created]

    revise_for_missing = revise

    def overwritten(self) -> dict:
        """Return the undo data that names the members which the call has written, if it can name them all."""
        notes = self.module.notes
        top = self.paths.real(notes.get("directory", "/"))
        paths = [os.path.join(top, name) for name in sorted(notes.get("different", ()))]
        return {"overwritten": " ".join(map(short_digest, paths))} if 0 < len(paths) <= _MAX_MEMBERS else {}

    def _member(self, path):
        member = Target.between("path", path, None, {} if self.module.check_mode else observe(path), implied=True)
        member.need("path", os.path.dirname(path), exists=True)
        return member


class Patch(Survey):
    """The survey for the module `patch`."""

    exact = False

    def targets(self):
        """Return the patched file as a read-only target, so that an apply notices if it has changed since the plan."""
        args = self.args
        self.real = self.paths.real(os.path.join(args["basedir"] or "", args["dest"] or ""))
        return [Target.read("path", self.real, observe(self.real))] if args["dest"] else []

    def revise(self, targets, result):
        """Add the patch."""
        args, writes = self.args, [tree(self.real)]
        reads = writes + self.paths.links + ([] if args["_content"] else [self.paths.real(args["src"])])
        identity = identity_of(self.real, os.path.basename(args["src"]))
        targets.append(Target.inferred("patch", identity, self.present, result, reads=reads, writes=writes))

    revise_for_missing = revise


def _synchronized(src: str, top: str, dest: str) -> list:
    """Return the paths in `dest` that rsync has copied from `src`, which it names relative to `top`.

    Only rsync knows what its filters exclude. A path of another size is not a copy, and so must have been excluded.
    """
    if not os.path.isdir(dest):
        return [dest]
    sources = [os.path.join(src, name) for name in names_below(src)] + ([] if src == top else [src])
    copies = []
    for source in sources:
        copy = os.path.join(dest, source[len(top) :].lstrip("/"))
        wanted, found = files.lstat(source), files.lstat(copy)
        if wanted and found and (wanted.st_size == found.st_size or not os.path.isfile(source)):
            copies.append(copy)
    return copies


class Synchronize(Survey):
    """The survey for the module `synchronize`. It manages a resource only if both ends are on the same machine."""

    exact = False
    notes_differences = True

    def revise(self, targets, result):
        """Add the tree."""
        src, dest = self.args["src"], self.args["dest"]
        if any(":" in end.partition("/")[0] for end in (src, dest)):
            return
        src, dest = self.paths.real(src), self.paths.real(dest)
        lines = result["stdout_lines"] if result["changed"] else []
        target = _target_from_differences("tree", identity_of(dest, src), True, lines, self.module.check_mode)
        target.reads, target.writes = [tree(src), tree(dest)] + self.paths.links, [tree(dest)]
        targets.append(target)
        top = src if self.args["src"].endswith("/") else os.path.dirname(src)
        target.listing = listing_of(_synchronized(src, top, dest))
        for line in lines if self.module.checks_drift else ():  # such as `>f.st...... name`, or `cL+++++++++ a -> b`
            marks, name = line[:11], line[12:].partition(" -> ")[0]
            self._note(marks, os.path.join(top, name), os.path.join(dest, name) if os.path.isdir(dest) else dest)

    def _note(self, marks: str, source: str, path: str) -> None:
        """Note how `path` differs. rsync sends a file whose time differs, whatever it holds."""
        wanted, found = (observe(each.rstrip("/")) or {} for each in (source, path))
        aspects = (
            ["content"] if any(wanted.get(name) != found.get(name) for name in ("type", "content", "target")) else []
        )
        aspects += ["attributes"] if wanted and marks[5:].strip(".+") else []
        for aspect in aspects or ["time"]:
            self.module.note_difference("/", path, aspect)
