"""Rerun the module under another interpreter, for libraries that only the system's Python has."""

import atexit
import io
import json
import os
import shutil
import subprocess
import sys
import tempfile

_RESPAWNED_VARIABLE = "PYPLAY_RESPAWNED"


def has_respawned():
    """Whether this process was started by `respawn_module`."""
    return os.environ.get(_RESPAWNED_VARIABLE) == "1"


def respawn_module(interpreter_path):
    """Rerun the module under another interpreter, and exit with its status. Raises Exception on a second respawn."""
    if has_respawned():
        raise Exception("the module has already been respawned")  # noqa: TRY002  # what modules catch
    from ..basic import load_arguments  # noqa: PLC0415  # avoids an import cycle

    data = json.dumps({"ANSIBLE_MODULE_ARGS": load_arguments()}).encode()
    environment = dict(os.environ, **{_RESPAWNED_VARIABLE: "1"})
    sys.stdout.flush()
    with _open_module_archive() as program:
        program.flush()
        path = program.name if isinstance(program.name, str) else "/proc/self/fd/%d" % program.fileno()
        child = subprocess.Popen(
            [interpreter_path, path], stdin=subprocess.PIPE, env=environment, pass_fds=(program.fileno(),)
        )
        child.communicate(data)
    sys.exit(child.returncode)


def _open_module_archive():
    """Return an open file from which another Python can run the current module.

    The module's files normally exist only in memory, in the loader of `__main__`, so they are written to a zip archive.
    The archive stays in memory too, if the kernel supports that.
    """
    loader = sys.modules["__main__"].__loader__
    if not hasattr(loader, "write_zip"):  # started from a zip, or from a plain file
        return open(getattr(loader, "archive", sys.argv[0]), "rb")
    if hasattr(os, "memfd_create"):
        file = io.open(os.memfd_create("module"), "wb")  # noqa: SIM115  # the caller closes it
    else:
        file = tempfile.NamedTemporaryFile(suffix=".pyz")  # noqa: SIM115  # the caller closes it
    loader.write_zip(file)
    return file


def probe_interpreters_for_module(interpreter_paths, module_name):
    """Return the first interpreter in `interpreter_paths` that can import `module_name`, or None."""
    for path in interpreter_paths:
        if not os.path.exists(path):
            continue
        probe = [path, "-c", "import sys, importlib; importlib.import_module(sys.argv[1])", module_name]
        if subprocess.call(probe, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) == 0:
            return path
    return None


def get_env_with_pythonpath():
    """Return a copy of the environment with which another Python can import the module's `module_utils`."""
    loader = sys.modules["__main__"].__loader__
    if hasattr(loader, "write_zip"):
        directory = tempfile.mkdtemp()
        atexit.register(shutil.rmtree, directory, ignore_errors=True)
        path = os.path.join(directory, "module.zip")
        loader.write_zip(path)
    else:
        path = __file__.rsplit(os.sep, 4)[0]
    return dict(os.environ, PYTHONPATH=os.pathsep.join(filter(None, (path, os.environ.get("PYTHONPATH")))))
