"""The resource kind `path`, which is a file, directory or symlink, and the survey for the module `file`.

The identity is the *real* path: absolute, and with the symlinks in its directories resolved (`real_paths`).
"""

import os

from pyplay.remote.module_utils import file_attributes, files, modes, xattrs
from pyplay.remote.module_utils.resources.real_paths import tree, type_of
from pyplay.remote.module_utils.resources.survey import Survey, with_values
from pyplay.remote.module_utils.resources.target import Target

ATTRIBUTES = ("owner", "group", "mode")
_UNOBSERVED = ("attributes", "seuser", "serole", "setype", "selevel", "modification_time", "access_time", "recurse")


def observe(real, content=True):
    """Return the attributes of a path, or None if it is missing. Raises OSError."""
    file_stat = files.lstat(real)
    if file_stat is None:
        return None
    kind = type_of(file_stat)
    attributes = {"type": kind, "owner": files.user_name(file_stat.st_uid), "group": files.group_name(file_stat.st_gid)}
    if kind == "link":
        return dict(attributes, target=os.readlink(real))
    if kind == "file" and content and os.access(real, os.R_OK):
        attributes["content"] = files.checksum(real)
    return dict(attributes, mode=modes.format_mode(file_stat.st_mode))


def path_target(paths, real, wanted, content=True, **options):
    """Return the target for a real path. Pass `content=False` if the module does not manage the file's content."""
    target = Target("path", real, lambda: observe(real, content), wanted, [real] + paths.links, [real], **options)
    if target.before is None:  # a task that creates anything below the path would also create the path
        target.reads[0] = tree(real)
    # The owner or group has no name yet, but a new account could be given its ID.
    elif target.before["owner"].isdigit() or target.before["group"].isdigit():
        target.reads.append("/etc/group")
    return target


def need_path(target, real):
    """Record that `target` requires a path to exist. `real` is that path, with its symlinks resolved."""
    target.need("path", real, os.path.lexists(real))


def with_parents(paths, target, real=None, args=None):
    """Return targets for the missing parent directories, followed by `target`.

    The parents get the owner, group and mode in `args`.
    """
    real = real or target.identity
    parents = [
        path_target(paths, directory, {"type": "directory"}, implied=True) for directory in paths.missing_above(real)
    ]
    for parent in parents:
        need_path(parent, os.path.dirname(parent.identity))
        want_attributes(parent, args or {})
    if real != "/":
        need_path(target, os.path.dirname(real))
    return parents + [target]


def need_owners(target, args):
    """Record that `target` needs the owner and the group that `args` name."""
    owner, group = args.get("owner"), args.get("group")
    unknown = file_attributes.unknown_names(file_attributes.WantedAttributes(owner, group)) if owner or group else ()
    for kind, name in (("user", owner), ("group", group)):
        if name and not name.isdigit():
            target.need(kind, name, (kind, name) not in unknown)


def want_attributes(target, args):
    """Add the owner, group and mode that `args` ask for."""
    need_owners(target, args)
    for option, name_of in (("owner", files.user_name), ("group", files.group_name)):
        value = args.get(option)
        if value and value.isdigit():
            target.derived[option] = name_of(int(value))
            target.reads.append("/etc/passwd" if option == "owner" else "/etc/group")
        elif value:
            target.wanted[option] = value
    before, mode = target.before or {}, args.get("mode")
    kind = target.wanted.get("type") or before.get("type")
    after = dict(before, **dict(target.derived, **target.wanted))
    is_given_away = any(after.get(name) != before.get(name) for name in ("owner", "group"))
    if is_given_away and before.get("type") == "file" and xattrs.CAPABILITY in xattrs.read_xattrs(target.identity):
        # chown ends them, and the new owner may have edited the program since
        target.loss = "its file capabilities are lost"
    if mode is None or kind == "link":
        return
    directory = kind == "directory"
    mode_from_zero = modes.parse_mode(mode, 0, directory)
    if mode_from_zero == modes.parse_mode(mode, 0o7777, directory):  # the result does not depend on the old mode
        target.wanted["mode"] = modes.format_mode(mode_from_zero)
    elif "mode" in before:
        old_mode = int(before["mode"], 8)
        if not directory and is_given_away:
            old_mode = file_attributes.mode_after_chown(old_mode)
        target.derived["mode"] = modes.format_mode(modes.parse_mode(mode, old_mode, directory))
    else:
        target.unknown.append("mode")


def _is_same_file(one: str, other: str) -> bool:
    return os.path.exists(one) and os.path.exists(other) and os.path.samefile(one, other)


class PathSurvey(Survey):
    """The base class of surveys for modules that have the common file options."""

    def __init__(self, module, code, paths):
        super().__init__(module, code, paths)
        self.exact = self.exact and not any(map(self.args.get, _UNOBSERVED))


class File(PathSurvey):
    """The survey for the module `file`."""

    notes_differences = True

    def targets(self):
        """Return the path, and the directories that are made for it."""
        args, paths = self.args, self.paths
        state = args["state"]
        path = args["path"] = self.code["managed_path"](args)
        if state == "hard" and args["src"] is None:  # that only sets attributes
            state = "file"
        if state == "hard" and paths.is_directory(path):
            path = os.path.join(path, os.path.basename(args["src"]))
        if state == "link" or (state is None and args["src"]):
            return self._link(paths.real(path, follow=False))
        real = paths.real(path, follow=args["follow"] and state not in ("absent", "hard"))
        drops_content = not self.present or (state == "hard" and not _is_same_file(real, paths.real(args["src"])))
        target = path_target(paths, real, {} if self.present else None, drops_content or not os.path.lexists(real))
        if args["recurse"] or not self.present:
            target.reads[0] = target.writes[0] = tree(real)
        if not self.present:
            return [target]
        if state == "directory" or args["recurse"]:
            target.wanted["type"] = "directory"
            keeps_attributes = self.code["keeps_attributes"](args, real, paths.type)
            if target.before is None or not keeps_attributes:
                want_attributes(target, args)
            if keeps_attributes:  # an earlier task may create the directory, which then keeps its attributes
                target.derived.update({name: target.wanted.pop(name) for name in set(target.wanted) - {"type"}})
            return with_parents(paths, target, args=args)
        if state == "hard":
            self.exact = False
            target.reads.append(paths.real(args["src"]))
            if "content" in (target.before or ()):
                target.derived.update(with_values(observe(target.reads[-1]) or {}, "content"))
            target.writes += target.reads[-1:] if with_values(args, *ATTRIBUTES) else []
        if state in ("hard", "touch") and paths.type(real) is None:
            target.derived["type"] = "file"
        if state == "touch" and args["modification_time"] in (None, "now"):
            target.unknown.append("modification_time")
        want_attributes(target, args)
        need_path(target, os.path.dirname(real))
        return [target]

    def _link(self, real):
        """Return the symlink. If the task sets attributes through the link, also return the file that it points to."""
        args, paths = self.args, self.paths
        link = path_target(paths, real, {"type": "link", "target": args["src"]} if args["src"] else {})
        need_path(link, os.path.dirname(real))
        link_target = paths.real(os.path.join(os.path.dirname(real), args["src"] or real))
        must_exist = args["src"] and not args["force"]  # so if it is missing now, an earlier task has to make it
        if must_exist:
            need_path(link, link_target)
            args["force"] = self.module.check_mode and link.before is None and bool(paths.predicted.get(link_target))
        if not args["follow"]:
            want_attributes(link, args)
        elif with_values(args, *ATTRIBUTES) and (paths.type(link_target) or (must_exist and self.module.check_mode)):
            target = path_target(paths, link_target, {}, content=False)
            want_attributes(target, args)
            return [link, target]
        return [link]
