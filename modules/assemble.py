"""Assemble a file from the fragments in a directory."""

import os
import re

from pyplay.remote.module_utils import files, fragments, replacing, scratch, textfile

OPTIONS = {
    "options": {
        "src": {"type": "path", "required": True, "doc": "Directory of the fragments, which are joined in name order."},
        "dest": {"type": "path", "required": True, "doc": "The file to write."},
        "remote_src": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Whether `src` is on the host; if false, it is on the controller.",
        },
        "delimiter": {"type": "str", "doc": "Text between fragments; escapes such as \\n are decoded."},
        "regexp": {"type": "str", "doc": "Use only fragments whose names match this regular expression."},
        "ignore_hidden": {"type": "bool", "default": False, "doc": "Skip files whose names start with a dot."},
        "backup": {"type": "bool", "default": False, "doc": "Back up the file before changing it."},
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "decrypt": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Decrypt vault-encrypted fragments on the controller.",
        },
    },
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "path", "identity": ["dest"], "survey": "content.Assemble"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": ["validate"],
    "returns": {"checksum": "SHA-1 of the file.", "backup_file": "Path of the backup."},
}


def join_fragments(module, directory):
    """Return the joined fragments in `directory`."""
    args = module.args
    try:
        name_pattern = re.compile(args["regexp"]) if args["regexp"] else None
    except re.error as error:
        module.fail("Invalid Regexp: %s" % error)
    pieces = []
    for name in sorted(os.listdir(directory)):
        path = os.path.join(directory, name)
        if (name_pattern and not name_pattern.search(name)) or (args["ignore_hidden"] and name.startswith(".")):
            continue
        if os.path.isfile(path):
            pieces.append(files.read_bytes(path))
    try:
        return fragments.join(pieces, args["delimiter"] or "")
    except ValueError as error:
        return module.fail(str(error))


def validate(data, command, dest):
    """Validate `data` in a temporary directory, as needed in check mode and before a backup. Raises ModuleFailed."""
    with replacing.Replacement(os.path.join(scratch.directory(), os.path.basename(dest))) as new:
        new.write(data)
        return new.validate(command)


def run(module):
    """Join the fragments and write the file if it differs."""
    args = module.args
    if not os.path.isdir(args["src"]):
        exists = os.path.exists(args["src"])
        text = "Source (%s) %s" % (args["src"], "is not a directory" if exists else "does not exist")
        module.fail(text, lacks=None if exists else ("path", args["src"]))
    try:
        data = join_fragments(module, args["src"])
    except OSError as error:
        module.fail("cannot read %s: %s" % (error.filename or args["src"], error.strerror or error))
    try:
        original = replacing.Original(args["dest"])
    except OSError as error:
        module.fail("cannot read %s: %s" % (args["dest"], error.strerror or error))
    parent = os.path.dirname(os.path.realpath(args["dest"]))
    if not module.check_mode and not os.path.isdir(parent):  # in check mode, an earlier task might have created it
        module.fail("Destination directory %s does not exist" % parent)
    command, args["path"] = args["validate"], args["dest"]
    result = {"src": args["src"], "dest": args["dest"]}
    validates_first = module.terms is None if module.check_mode else args["backup"]
    if command and data != original.data and validates_first:
        result["validation"], args["validate"] = validate(data, command, args["dest"]), None
    result = textfile.finish(module, original, data, "OK", result, validation=True, follow=False)
    del args["path"]
    args["validate"] = command
    if not module.diff:
        del result["diff"]
    if os.path.exists(args["dest"]):
        result.update(files.describe(args["dest"]))
    return dict(result, checksum=files.digest_of(data), md5sum=files.md5_of(data))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
