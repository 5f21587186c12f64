"""The final steps of every module that edits a text file: diff, backup, validation, writing, attributes, result."""

import os
import stat

from pyplay.remote.module_utils import copies, file_attributes, modes, parents, phrases, replacing


def finish(
    module: object,
    original: replacing.Original,
    after: bytes,
    msg: str,
    result: dict,
    backup: str = "backup_file",
    validation: bool = False,
    follow: bool = True,
) -> dict:
    """Write the edited content if it differs from the original, and return the module's result. Raises ModuleFailed.

    The module must have the options `path`, `backup` and `validate`, and the common file options.

    Args:
        module: The module call.
        original: The file before the edit.
        after: The edited content.
        msg: A description of the edit.
        result: Further keys for the result.
        backup: The result key for the path of the backup.
        validation: Whether to add the output of the validation program to the result.
        follow: Whether new content goes to the target of a link, instead of replacing the link.
    """
    args = module.args
    path, before = args["path"], original.data
    encoding = args.get("encoding") or "utf-8"
    wanted = file_attributes.WantedAttributes.from_args(args)
    module.notes["content"] = after
    changed = before is None or before != after
    replaces_link = original.is_link and changed and not follow
    of_link = None
    if original.is_link and not replaces_link:  # as in ansible-core, owner and mode are those of `path` itself
        of_link, wanted = (
            wanted.copy_with(attributes=None),
            file_attributes.WantedAttributes(attributes=wanted.attributes, unsafe=wanted.unsafe),
        )
        if of_link.owner or of_link.group or of_link.mode:
            module.warn("%s is a link: owner, group and mode do not apply to its target %s" % (path, original.target))
    if changed and not module.check_mode:
        if args["backup"] and before is not None:
            result[backup] = copies.backup(path)
        _make_directory_of(module, path)
        attributes = replacing.replace_content(
            path,
            after,
            wanted,
            args["validate"],
            None if replaces_link else original,
            not replaces_link,
            replacing.REMOTE_TMP,
        )
    elif before is None:
        file_stat = os.stat_result((_new_mode(), 0, 0, 1, os.geteuid(), os.getegid(), 0, 0, 0, 0))
        attributes = file_attributes.predict(file_stat, wanted, path)
    else:
        attributes = original.apply(path, wanted, module.check_mode)
    if validation and attributes.validation:
        result["validation"] = attributes.validation
    if of_link is not None:
        attributes = file_attributes.apply(path, of_link, module.check_mode) or attributes
    if attributes:
        note = phrases.ATTRIBUTES_CHANGED
        msg = "%s and %s" % (msg, note) if msg else note
    content = {"before_header": "%s (content)" % path, "after_header": "%s (content)" % path}
    if module.diff:
        content["before"] = (before or b"").decode(encoding, "backslashreplace")
        content["after"] = after.decode(encoding, "backslashreplace")
    else:
        content["before"] = content["after"] = ""
    header = "%s (file attributes)" % path
    ownership = {"before_header": header, "after_header": header}
    if attributes:
        ownership.update(before=attributes.before, after=attributes.after)
    return dict(result, changed=changed or bool(attributes), msg=msg, diff=[content, ownership])


def _make_directory_of(module: object, path: str) -> None:
    """Create the missing directories above the file `path`. Raises ModuleFailed."""
    try:
        parents.make_directories(os.path.dirname(os.path.realpath(path)))
    except OSError as error:
        module.fail("cannot create the directory of %s: %s" % (path, error.strerror or error))


def _new_mode() -> int:
    return stat.S_IFREG | 0o666 & ~modes.current_umask()
