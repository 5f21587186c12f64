"""Apply a patch file with GNU patch."""

import os
import re

from pyplay.remote.module_utils import channel, files, quoted, scratch, staging, trees
from pyplay.remote.module_utils.module import missing_path

OPTIONS = {
    "options": {
        "src": {"type": "path", "required": True, "aliases": ["patchfile"], "doc": "The patch file."},
        "dest": {
            "type": "path",
            "aliases": ["originalfile"],
            "doc": "The file to patch, instead of the files that the patch names.",
        },
        "basedir": {"type": "path", "doc": "Directory that the patch's paths are relative to."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "present applies the patch, and absent reverts it.",
        },
        "remote_src": {"type": "bool", "default": False, "doc": "The patch file is already on the host."},
        "strip": {"type": "int", "default": 0, "doc": "Number of leading directories to strip from the patch's paths."},
        "backup": {"type": "bool", "default": False, "doc": "Back up the patched files."},
        "binary": {"type": "bool", "default": False, "doc": "Preserve line endings."},
        "ignore_whitespace": {"type": "bool", "default": False, "doc": "Ignore differences in whitespace."},
        "_content": {"type": "str", "doc": "Name of the content that the controller sends."},
    },
    "required_one_of": [["dest", "basedir"]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "patch", "identity": ["dest", "basedir", "src"], "survey": "tree.Patch"},
    "undo": {"remove": {"state": "absent", "backup": False}},
    "platforms": "posix",
    "returns": {"changed": "Whether files were changed."},
}


class Patch:
    """Runs GNU patch with the task's options and patch file."""

    def __init__(self, module, source, name):
        """`source` is the patch file. `name` is the file to patch, or None to use the names in the patch."""
        self.module, self.source, self.name = module, source, name
        self.program = module.find_program("patch", required=True)
        self.reverse = module.args["state"] == "absent"

    def _run(self, directory, reverse, *more, **options):
        args = self.module.args
        argv = [self.program, "--reject-file=-", "--strip=%d" % args["strip"], "--input=" + self.source, *more]
        argv += ["--forward", "--batch"]  # skip a patch that is in place: do not reverse it, or search for each hunk
        argv += ["--reverse"] if reverse else []
        argv += ["--" + name.replace("_", "-") for name in ("binary", "ignore_whitespace") if args[name]]
        argv += [] if self.name is None else ["--", self.name]
        return self.module.run_command(argv, cwd=directory, **options)

    def is_applied(self, directory):
        """Whether there is nothing to do, which is the case if a dry run in the opposite direction succeeds."""
        return self._run(directory, not self.reverse, "--quiet", "--dry-run")[0] == 0

    def affected_files(self, directory):
        """Return the names of the files that the patch reads or writes."""
        if self.name is not None:
            return [self.name]
        _, out, _ = self._run(directory, self.reverse, "--dry-run", "--quoting-style=c", binary=True)
        names = []
        for line in out.split(b"\n"):
            if line.startswith((b"checking ", b"patching ")):
                target, *sources = re.split(rb'(?<=") \((?:already renamed|renamed|copied|read) from ', line)
                names += quoted.names_in(target)
                for source in sources:  # some versions of patch do not quote these names
                    names += quoted.names_in(source) if source.startswith(b'"') else [os.fsdecode(source[:-1])]
        return sorted({os.path.normpath(name) for name in names})

    def apply(self, directory):
        """Patch the files in `directory`. In check mode, only test that the patch applies. Raises ModuleFailed."""
        more = ["--backup", "--version-control=numbered"] if self.module.args["backup"] else []
        rc, out, err = self._run(directory, self.reverse, "--quiet", *["--dry-run"] if self.module.check_mode else more)
        if rc != 0:
            self.module.fail((err or out).strip() or "patch exited with status %d" % rc, rc=rc, stdout=out, stderr=err)


def locate(args):
    """Return the directory to work in, and `dest` relative to it. The second value is None if `dest` is unset."""
    if args["dest"] is None:
        return args["basedir"], None
    directory, name = os.path.split(os.path.join(args["basedir"] or "", args["dest"]))
    while directory and not os.path.isdir(directory):  # the patch may create the directory
        directory, parent = os.path.split(directory)
        name = os.path.join(parent, name)
    return directory or ".", name


def apply_staged(patch, tree, names):
    """Patch copies of the files in a private staging directory, and move them into place.

    Patching in place would be unsafe. GNU patch sets the owner and mode of its temporary file by name, and the owner of
    the directory could swap that file for a link. Raises OSError, ModuleFailed.
    """
    staging.remove_abandoned(tree.fd)
    with staging.Stage(tree) as stage:
        for parent in sorted({os.path.dirname(name) for name in names}):
            stage.mirror(parent)
            for backup in numbered_backups(tree, parent):
                stage.mirror(backup, include_file=True)
        copied = [name for name in names if stage.copy(name)]
        stage.copy_attributes(keep_nonempty=True)
        patch.apply(stage.path)
        deleted = [name for name in copied if files.lstat(name, stage.fd) is None]
        stage.move()
    for name in deleted:
        delete(tree, name)


def numbered_backups(tree, parent):
    """Return the paths of earlier backups in a directory. GNU patch needs them to number the next backup."""
    try:
        with trees.Subdirectory(tree, parent) as directory_fd:
            return [os.path.join(parent, name) for name in os.listdir(directory_fd) if re.search(r"\.~\d+~$", name)]
    except FileNotFoundError:
        return []


def delete(tree, path):
    """Remove a file. Like GNU patch, also remove the parent directories that become empty."""
    parent, name = os.path.split(path)
    with trees.Subdirectory(tree, parent) as directory_fd:
        os.unlink(name, dir_fd=directory_fd)
    while parent:
        parent, name = os.path.split(parent)
        with trees.Subdirectory(tree, parent) as directory_fd:
            try:
                os.rmdir(name, dir_fd=directory_fd)
            except OSError:
                return


def receive_patch(module):
    """Return the path of a temporary file with the patch that the controller sends."""
    import tempfile  # noqa: PLC0415  # needed only if the controller sends the patch

    handle, path = tempfile.mkstemp(prefix=".pyplay-patch-", dir=scratch.directory())
    with os.fdopen(handle, "wb") as stream:
        for piece in channel.request_blob(module.args["_content"]):
            stream.write(piece)
    return path


def apply(module, source):
    """Apply or revert the patch in `source`; returns whether that changes anything."""
    directory, name = locate(module.args)
    patch = Patch(module, source, name)
    try:
        with trees.Tree(directory, strict=True) as tree:
            directory_path = files.descriptor_path(tree.fd, directory)
            if patch.is_applied(directory_path):
                return False
            if module.check_mode:
                patch.apply(directory_path)
            else:
                apply_staged(patch, tree, patch.affected_files(directory_path))
    except OSError as error:
        module.fail(
            "cannot patch files in %s: %s" % (directory, error.strerror or error), lacks=missing_path(error, directory)
        )
    return True


def run(module):
    """Apply or revert the patch, unless that has already been done."""
    args = module.args
    dest = os.path.join(args["basedir"] or "", args["dest"]) if args["dest"] else ""
    if os.path.exists(dest) and not os.access(dest, os.W_OK):
        module.fail("dest %s is not writable; run the task as a user who may change it" % dest)
    if args["_content"] is not None:
        source = receive_patch(module)
        try:
            return {"changed": apply(module, source)}
        finally:
            os.unlink(source)
    if not os.access(args["src"], os.R_OK):
        module.fail("cannot read the patch file %s" % args["src"], lacks=("path", args["src"]))
    return {"changed": apply(module, os.path.abspath(args["src"]))}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
