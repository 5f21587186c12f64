"""Copy a file from the host to the controller.

The content is sent only if it differs from the controller's copy.
"""

# This is the part of fetch that runs on the host. The fetch action compares the checksums, and stores the content
# that this module sends.

import os

from pyplay.remote.module_utils import channel, files

OPTIONS = {
    "options": {
        "src": {"type": "path", "required": True, "doc": "The file on the host."},
        "dest": {
            "type": "str",
            "required": True,
            "doc": "Directory on the controller; the file is saved as DEST/HOST/SRC.",
        },
        "flat": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "Save the file as `dest`, or directly in `dest` if that ends with /.",
        },
        "fail_on_missing": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Fail if the file cannot be read.",
        },
        "validate_checksum": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Compare checksums after the transfer.",
        },
        "_send": {"type": "bool", "default": True, "doc": "Send the content, and not only its checksum."},
        "_expand": {"type": "bool", "default": False, "doc": "Only return `src`, with `~` expanded."},
    },
    "check_mode": "none",
    "diff": False,
    "platforms": "posix",
    "shared": [],
    "returns": {
        "checksum": "SHA-1 of the file.",
        "size": "The file's size in bytes.",
        "sent": "Whether the file's content was sent.",
        "missing": "Whether the file is missing, if `fail_on_missing` is false.",
    },
}


def read_pieces(path):
    """Yield a file's content in pieces."""
    with files.open_to_read(path) as stream:
        for block in iter(lambda: stream.read(channel.PIECE), b""):
            yield block


def run(module):
    """Return the file's checksum, and send its content if the controller asks for it."""
    args = module.args
    path = args["src"]
    if args["_expand"]:
        return {"file": path}
    problem = ""
    if os.path.isdir(path):
        problem = "the remote file is a directory, fetch cannot work on directories: %s" % path
    else:
        try:
            checksum = files.checksum(path)
        except FileNotFoundError:
            problem = "the remote file does not exist: %s" % path
        except OSError as error:
            problem = "cannot read the remote file %s: %s" % (path, error.strerror or error)
    if problem:
        if args["fail_on_missing"]:
            module.fail(problem)
        result = {"changed": False, "msg": "%s, ignored" % problem, "missing": True}
        return result if os.path.isdir(path) else dict(result, file=path)
    sends = args["_send"]
    result = {"changed": sends, "checksum": checksum, "file": path, "src": path, "sent": sends, "missing": False}
    result["size"] = os.path.getsize(path)
    if sends:
        channel.send_stream(read_pieces(path))
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
