"""Surveys for the resource kind `part`: a line or block within a text file.

The identity is `PATH#SELECTOR`. The *selector* says how to find the part in the file:

- `regexp:PATTERN` or `text:STRING`: the lines that match the pattern or contain the string.
- `line:DIGEST`: the line with this digest. `line:DIGEST*3` means three consecutive lines.
- `block:BEGIN ... END`: the block between these two marker lines.
- `edit:DIGEST`: a change that cannot be found again afterwards, as made by the module `replace`.

Other kinds that live in a file, such as cron jobs and mounts, build on `PartSurvey` with their own selectors.
"""

import os

from pyplay.remote.module_utils import files, labels
from pyplay.remote.module_utils.resources.path import (
    ATTRIBUTES,
    PathSurvey,
    need_path,
    path_target,
    want_attributes,
    with_parents,
)
from pyplay.remote.module_utils.resources.survey import UnobservableError, digest, short_digest, with_values
from pyplay.remote.module_utils.resources.target import Target

_MARKER_SEPARATOR = " ... "


def identity_of(path, selector):
    """Return the identity `path#selector`. A `#` in the path is escaped as `//23`, which no real path contains."""
    return "%s#%s" % (path.replace("#", "//23"), selector)


def split(identity):
    """Return the path and the selector of a part."""
    path, _, selector = identity.partition("#")
    return os.path.expanduser(path.replace("//23", "#")), selector


def content_of(lines):
    """Return the attributes of a part that consists of `lines`, or None if there are none."""
    return {"content": digest("\n".join(lines))} if lines else None


def describe(select, selector, data):
    """Return the attributes of a part in the file content `data`, or None if the function `select` does not find it."""
    lines = data.decode("utf-8", "surrogateescape").split("\n")
    attributes = select(selector, lines if lines[-1] else lines[:-1])
    return None if attributes is None else dict(attributes, file_content=files.digest_of(data))


def observe_with(select, identity, digests=None):
    """Return the attributes of a part, found with the function `select`, or None if it is missing. Raises OSError.

    If `digests` is a list, the digest of the whole file is appended to it.
    """
    path, selector = split(identity)
    try:
        data = files.read_bytes(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    attributes = describe(select, selector, data)
    if digests is not None:
        digests.append(attributes["file_content"] if attributes else files.digest_of(data))
    return attributes


def select_text(selector, lines):
    """Return the attributes of the lines or the block that `selector` names."""
    form, _, value = selector.partition(":")
    if form == "regexp":
        import re  # noqa: PLC0415  # slow to load, and most lines have no pattern

        search = re.compile(value).search
        return content_of([line for line in lines if search(line + "\n")])
    if form == "text":
        return content_of([line for line in lines if value in line])
    bare = [line.rstrip("\r") for line in lines]
    if form == "line":
        wanted, _, count = value.partition("*")
        runs = ("\n".join(bare[start : start + int(count or 1)]) for start in range(len(bare)))
        return content_of([run for run in runs if short_digest(run) == wanted][:1])
    if form == "block":
        begin, _, end = value.partition(_MARKER_SEPARATOR)
        text = "\n%s\n" % "\n".join(bare)
        last = text.rfind("\n%s\n" % end)
        first = text.rfind("\n%s\n" % begin, 0, last + len(end) + 2)
        return None if min(first, last) < 0 else content_of([text[first:last]])
    return {}


class PartSurvey(PathSurvey):
    """The base class of surveys for modules that edit part of one file.

    The module must put the file's new content into `module.notes["content"]`. `select(selector, lines)` returns the
    attributes of a part, or None if the lines do not contain it.
    """

    kind = "part"
    select = staticmethod(select_text)
    linked_text = None  # if the module replaces a link with the edited file: the content that it has read through it

    def part(self, real, selector, shown=None):
        """Return the target for a part of the file whose real path is `real`.

        If `shown` is given, the identity uses that path instead of the real one.
        """
        self.module.lock(real)
        identity, wanted = identity_of(real, selector), {} if self.present else None
        reads = [real] + self.paths.links
        edit = []
        part = Target(self.kind, identity, lambda: observe_with(self.select, identity, edit), wanted, reads, [real])
        part.edit = edit
        part.identity = identity_of(shown or real, selector)
        return part

    def with_file(self, parts, creates, makes_parents=False):
        """Return the targets in `parts`, preceded by a target for their file if the module manages the file too.

        The module manages the file if it sets the file's attributes, or if `creates` is true and the file is missing.
        """
        real = parts[0].writes[0]
        for part in parts:
            need_path(part, real)
        new = creates and self.paths.type(real) is None
        managed = self.module.spec.get("file_options") and with_values(self.args, *ATTRIBUTES, *self._labels(real))
        if managed and os.path.islink(self.args.get("path") or ""):
            managed = {}  # the attributes go to the link
        if not new and not (managed and (self.present or self.paths.type(real))):
            return parts
        file = path_target(self.paths, real, {"type": "file"}, content=new, implied=not managed)
        want_attributes(file, managed or {})
        if new and makes_parents:
            return with_parents(self.paths, file) + parts
        need_path(file, os.path.dirname(real))
        return [file] + parts

    def with_emptied_file(self, part: Target) -> list:
        """Return a `part` that is to be removed, after its file. `revise` drops the file unless it goes, too."""
        real = part.writes[0]
        if part.before is None or self.paths.links:
            return [part]
        return [path_target(self.paths, real, None, implied=True), part]

    def _labels(self, real):
        """Return the SELinux options that count as attributes of the file. In a plan of pyplay 0.4, none does."""
        approved = (self.module.terms or {}).get("approved")
        is_unplanned = approved and approved["settled"] and all(each["id"] != real for each in approved["resources"])
        return ("seuser", "serole", "setype", "selevel") if not is_unplanned and labels.selinux_enabled() else ()

    def revise(self, targets, result):
        """In check mode, add the attributes that the parts will have, computed from the file's new content."""
        data = self.module.notes.get("content")
        if targets and targets[0].implied and targets[0].wanted is None and (data is None or data.strip()):
            del targets[0]
        if data is None or not result.get("changed") or not self.module.check_mode:
            return
        data = data if isinstance(data, bytes) else data.encode("utf-8", "surrogateescape")
        for target in targets:
            if target.kind == self.kind:
                after = describe(self.select, split(target.identity)[1], data)
                target.wanted = None if after is None else target.wanted or {}
                target.derived = {name: after[name] for name in after or () if name not in target.wanted}

    @staticmethod
    def live_state(_selector: str) -> dict:
        """Return the undo data with which `undo_live_state` brings back the present state of the running system."""
        return {}

    def state_to_save(self, target: Target) -> dict:
        """Return the part's `live_state`."""
        return self.live_state(split(target.identity)[1])

    @staticmethod
    def undo_live_state(_context, _item, _selector):
        """When a part is undone, also restore what it has done to the running system. Return whether that was needed.

        `undo.revert` explains the `item`.
        """
        return False


def _select_edit(_selector, lines):
    return content_of(lines) or {}


class TextSurvey(PartSurvey):
    """The base class of the surveys for `lineinfile`, `blockinfile` and `replace`."""

    def selector(self):
        """Return the selector that locates the part in the file, or None for an edit that cannot be located."""

    def targets(self):
        """Return the part, and its file."""
        args = self.args
        selector = self.selector() if args["encoding"].lower() in ("utf-8", "utf8", "ascii") else None
        if selector is None:
            patterns = [args.get(name) for name in ("regexp", "search_string", "marker", "after", "before")]
            selector = "edit:" + short_digest("\n".join(filter(None, patterns)) or args.get("line") or "")
            self.select = _select_edit
        part = self.part(self.paths.real(args["path"]), selector)
        return self.with_file([part], bool(args.get("create")), makes_parents=True)

    @classmethod
    def observer(cls, _module):
        """Read a line or a block from its file. An `edit:` selector cannot be found again."""

        def observe(identity):
            if split(identity)[1].startswith("edit:"):
                raise UnobservableError
            return observe_with(select_text, identity)

        return observe


class Line(TextSurvey):
    """The survey for the module `lineinfile`.

    A line is identified by the task's pattern if the new line matches that pattern, and otherwise by its digest.
    """

    def selector(self):
        """Return a `regexp:`, `text:` or `line:` selector. Returns None if the task uses `backrefs`."""
        args, matcher = self.args, self.code["Matcher"](self.args)
        if args["backrefs"] and self.present:
            return None
        count = matcher.bare.count("\n") + 1
        if not self.present or (count == 1 and matcher(matcher.bare + "\n")):
            for form, option in (("regexp:", "regexp"), ("text:", "search_string")):
                if args[option] is not None:
                    return form + args[option]
        return "line:" + short_digest(matcher.bare.replace("\r\n", "\n")) + ("*%d" % count if count > 1 else "")


class Block(TextSurvey):
    """The survey for the module `blockinfile`."""

    def selector(self):
        """Return the `block:` selector with the two markers."""
        args = self.args
        self.present = self.present and bool(args["block"])
        markers = [args["marker"].replace("{mark}", args[mark]) for mark in ("marker_begin", "marker_end")]
        return None if _MARKER_SEPARATOR in markers[0] else "block:" + _MARKER_SEPARATOR.join(markers)


class Replace(TextSurvey):
    """The survey for the module `replace`."""
