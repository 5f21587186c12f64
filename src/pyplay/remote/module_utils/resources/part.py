"""Parts of text files. The identity is `PATH#SELECTOR`; other kinds that live in a file build on this."""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.edit_lock import EditLock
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

_BETWEEN = " ... "


def identity_of(path, selector):
    """Return the identity of a part. A `#` in the path is escaped with two slashes, which no real path contains."""
    return "%s#%s" % (path.replace("#", "//23"), selector)


def split(identity):
    """Return the path and the selector of a part."""
    path, _, selector = identity.partition("#")
    return os.path.expanduser(path.replace("//23", "#")), selector


def content_of(lines):
    """Return the attributes of a part that consists of `lines`, or None if there are none."""
    return {"content": digest("\n".join(lines))} if lines else None


def describe(select, selector, data):
    """Return the attributes of the part of `data` that `select(selector, lines)` finds."""
    lines = data.decode("utf-8", "surrogateescape").split("\n")
    attributes = select(selector, lines if lines[-1] else lines[:-1])
    return None if attributes is None else dict(attributes, file_content=files.digest_of(data))


def observe_with(select, identity, digests=None):
    """Return a part's attributes, or None if it is missing; add its file's digest to `digests`. Raises OSError."""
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
        runs = ("\n".join(bare[at : at + int(count or 1)]) for at in range(len(bare)))
        return content_of([run for run in runs if short_digest(run) == wanted][:1])
    if form == "block":
        begin, _, end = value.partition(_BETWEEN)
        text = "\n%s\n" % "\n".join(bare)
        first, last = sorted(text.rfind("\n%s\n" % marker) for marker in (begin, end))
        return None if first < 0 else content_of([text[first:last]])
    return {}


def observe(identity):
    """Return the attributes of a line or a block. Raises UnobservableError for an edit, which leaves no mark."""
    if split(identity)[1].startswith("edit:"):
        raise UnobservableError
    return observe_with(select_text, identity)


class PartSurvey(PathSurvey):
    """The base for modules that edit one file. They note its new content as `content`."""

    kind = "part"
    select = staticmethod(select_text)
    _lock = None

    def lock(self, directory):
        """Wait for other calls that edit a file in `directory`: hosts that share a delegate would lose lines."""
        if not self.module.check_mode and self._lock is None:
            self._lock = EditLock(directory)

    def unlock(self):
        """Let the next call edit."""
        if self._lock is not None:
            self._lock.release()

    def part(self, real, selector, shown=None):
        """Return a part of the file at a real path; `shown` stands for that path in the identity."""
        self.lock(os.path.dirname(real))
        identity, wanted = identity_of(real, selector), {} if self.present else None
        reads = [real] + self.paths.links
        edit = []
        part = Target(self.kind, identity, lambda: observe_with(self.select, identity, edit), wanted, reads, [real])
        part.edit = edit
        part.identity = identity_of(shown or real, selector)
        return part

    def with_file(self, parts, creates, makes_parents=False):
        """Return `parts`, preceded by their file if the module `creates` it or sets its attributes."""
        real = parts[0].writes[0]
        for part in parts:
            need_path(part, real)
        new = creates and self.paths.type(real) is None
        managed = self.module.spec.get("file_options") and with_values(self.args, *ATTRIBUTES)
        if not new and not (managed and (self.present or self.paths.type(real))):
            return parts
        file = path_target(self.paths, real, {"type": "file"}, content=new, implied=not managed)
        want_attributes(file, managed or {})
        if new and makes_parents:
            return with_parents(self.paths, file) + parts
        need_path(file, os.path.dirname(real))
        return [file] + parts

    def revise(self, targets, result):
        """Add what the parts and the file will hold."""
        data = self.module.notes.get("content")
        if data is None or not result.get("changed") or not self.module.check_mode:
            return
        data = data if isinstance(data, bytes) else data.encode("utf-8", "surrogateescape")
        for target in targets:
            if target.kind == self.kind:
                after = describe(self.select, split(target.identity)[1], data)
                target.wanted = None if after is None else target.wanted or {}
                target.foreseen = {name: after[name] for name in after or () if name not in target.wanted}


def _select_edit(_selector, lines):
    return content_of(lines) or {}


class TextSurvey(PartSurvey):
    """The base for lineinfile, blockinfile and replace."""

    def selector(self):
        """Return the selector that locates the part in the file, or None for an edit that cannot be located."""

    def targets(self):
        """Return the part, and its file."""
        args = self.args
        selector = self.selector() if args["encoding"].lower() in ("utf-8", "utf8", "ascii") else None
        if selector is None:
            words = [args.get(name) for name in ("regexp", "search_string", "marker", "after", "before")]
            selector = "edit:" + short_digest("\n".join(filter(None, words)) or args.get("line") or "")
            self.select = _select_edit
        part = self.part(self.paths.real(args["path"]), selector)
        return self.with_file([part], bool(args.get("create")), makes_parents=True)


class Line(TextSurvey):
    """The module lineinfile. A line is known by its pattern if that finds it again, else by its digest."""

    def selector(self):
        """Return the pattern, the text to search, or the digest."""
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
    """The module blockinfile."""

    def selector(self):
        """Return the two markers."""
        args = self.args
        self.present = self.present and bool(args["block"])
        markers = [args["marker"].replace("{mark}", args[mark]) for mark in ("marker_begin", "marker_end")]
        return None if _BETWEEN in markers[0] else "block:" + _BETWEEN.join(markers)


class Replace(TextSurvey):
    """The module replace."""
