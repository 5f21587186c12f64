"""The code that runs in a child process of the Runner, to carry out one module call.

The Runner is pyplay's long-lived process on a host (see `runner`). Its child resets signals and file descriptors, runs
the module and exits. It never returns to the Runner's loop. A Python module runs inside the child. For any other
module, the child executes the module as a program.

Several functions take `pipes`, a dict of (read end, write end) pairs:

- 0 is the master and the slave of the call's terminal, if it has one.
- 1 and 2 are the pipes for stdout and stderr.
- 3 is the pipe to the Runner, and 4 is the pipe from the Runner. They exist only if the call transfers file content
  (see
  `module_utils.channel`).

A *part* is one file of a module, identified by its digest. Python 3.6 and up.
"""

# `signal` wraps `_signal` in enums. Using them would make a forked child copy many memory pages.
import _signal
import io
import os
import sys

from pyplay.remote import terminal
from pyplay.remote.module_utils import json_text

JSON_ARGS = b"<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>"
CHANNEL = "pyplay.remote.module_utils.channel"
API = "pyplay.remote.module_utils.module"
MODULE_GLOBALS = []  # those of the module that this child has run
WRAPPER = "pyplay.remote.module_utils.examining.wrapper"
OLDER_PYTHON = "pyplay.remote.module_utils.older_python"


def become_module(runner, call, module, pipes):
    """Run a call in this newly forked child, in the background if it is an async job, and exit."""
    status = 1
    try:
        detach_from_runner(runner, pipes)
        if call.header.get("env"):
            adopt_environment(call.header["env"])
        job = call.header.get("job")
        if job:
            from pyplay.remote.async_job import detach  # noqa: PLC0415  # imported on demand

            status = detach(job, call.folder, run_module, (runner, call, module, pipes))
        else:
            run_module(runner, call, module, pipes)
    except SystemExit as error:
        status = exit_status(error)
    except BaseException:  # the process's top-level handler
        print_traceback()
    finally:
        exit_child(status)


def run_module(runner, call, module, pipes):
    """Run the module in this process and exit with its status.

    If a plan or an apply examines a third-party module, the call's header has the key `terms`. In that case
    `examining.wrapper` takes over, and calls this function again to run the module itself.
    """
    status = 1
    try:
        if "terms" in call.header:
            runner.sources.table = module.table
            status = __import__(WRAPPER, None, None, ["wrap"]).wrap(
                call, lambda: run_module(runner, call, module, pipes)
            )
        elif module.style in ("pyplay", "python") and not call.header.get("fresh"):
            status = run_python(runner, call, module, pipes)
        else:
            run_program(call, module, runner.sources, pipes)
    except SystemExit as error:
        status = exit_status(error)
    except BaseException:  # the process's top-level handler
        print_traceback()
    finally:
        exit_child(status)


def detach_from_runner(runner, pipes):
    """Detach from the Runner: start a new session, and reset signal handlers and file descriptors."""
    _signal.set_wakeup_fd(-1)
    for number in (_signal.SIGCHLD, _signal.SIGTERM, _signal.SIGHUP):
        _signal.signal(number, _signal.SIG_DFL)
    _signal.signal(_signal.SIGINT, _signal.default_int_handler)
    # The handlers must be reset first. As soon as the new session exists, the Runner can cancel the call by signalling
    # our process group.
    os.setsid()
    runner_ends = [pipe[kind == 4] for kind, pipe in pipes.items()]  # the Runner writes to pipe 4 and reads the others
    for number in set(runner.descriptors()).union(runner_ends):
        if number > 2:
            os.close(number)
    if 0 in pipes:
        terminal.take(pipes[0][1])
    stdin = os.dup(pipes[0][1]) if 0 in pipes else os.open("/dev/null", os.O_RDWR)
    for number, source in ((0, stdin), (1, pipes[1][1]), (2, pipes[2][1])):
        os.dup2(source, number)
        if source > 2:
            os.close(source)
    sys.stdout, sys.stderr = sys.__stdout__, sys.__stderr__ = runner.streams


def make_streams():
    """Return `sys.stdout` and `sys.stderr` for the children.

    They wrap file descriptors 1 and 2, so all children can use the same pair.
    """
    return (
        io.TextIOWrapper(io.open(1, "wb", closefd=False), "utf-8", "surrogateescape"),  # stays open
        io.TextIOWrapper(
            io.open(2, "wb", closefd=False),  # stays open
            "utf-8",
            "backslashreplace",
            line_buffering=True,
        ),
    )


def adopt_environment(environment):
    """Set the task's environment variables in this process."""
    os.environ.update(environment)
    if "TZ" in environment:
        import time  # noqa: PLC0415  # imported on demand

        time.tzset()


def exit_child(status):
    """Run the exit handlers, flush the output and exit, skipping the slow teardown of the interpreter."""
    try:
        if "threading" in sys.modules:
            sys.modules["threading"]._shutdown()  # noqa: SLF001  # as the interpreter does at exit
        if "atexit" in sys.modules:
            sys.modules["atexit"]._run_exitfuncs()  # noqa: SLF001  # as the interpreter does at exit
        for names in MODULE_GLOBALS:  # this closes the files that the module has left open
            for name in reversed(list(names)):
                names.pop(name, None)
        sys.stdout.flush()
        sys.stderr.flush()
        terminal.release()
    except BaseException:  # there is no way left to report it
        status = status or 1
    finally:
        os._exit(status & 255)


def exit_status(error):
    """Return the exit status for a SystemExit. If its code is a message, print that to stderr, as Python does."""
    if error.code is None:
        return 0
    if isinstance(error.code, int):
        return error.code
    sys.stderr.write("%s\n" % error.code)
    return 1


def print_traceback(caller=__file__):
    """Print the current exception's traceback, without pyplay's own outer frames.

    Those are the frames in this file, and in the file whose path is `caller`.
    """
    import traceback  # noqa: PLC0415  # imported on demand

    kind, error, trace = sys.exc_info()
    inner = trace
    while inner is not None and inner.tb_frame.f_code.co_filename in (__file__, caller):
        inner = inner.tb_next
    traceback.print_exception(kind, error, inner or trace)


# -- Python in this process ---------------------------------------------------------------------------------------


def run_python(runner, call, module, pipes):
    """Run a Python module as `__main__` in this process, and return its exit status."""
    sources = runner.sources
    sources.table = module.table
    if module.has_version_conflict:
        for name in set(runner.imported).union(module.table):
            sys.modules.pop(name, None)
    if module.needs_site:
        if runner.libraries:
            sys.meta_path.insert(1, runner.libraries)
        run_site()
    if sys.version_info < (3, 7) and "random" in sys.modules:
        sys.modules["random"].seed()
    if 3 in pipes:
        channel = __import__(CHANNEL, None, None, ["attach"])
        channel.attach(channel.Channel(pipes[4][0], pipes[3][1], attached_blobs(call)))
    sys.argv = [module.path]
    if call.parsed_args is not None:
        main = sys.modules["__main__"] = module.prepared
        main.__name__ = "__main__"
        sys.modules[API].main(main.run, main.OPTIONS, call.parsed_args)
    older_python = older_python_for(module)
    if older_python:
        older_python.restore(older_python.needed_by(call.header))
    arguments = call.body[: call.header["args"]]
    if module.style == "python":
        os.dup2(readable_descriptor(arguments), 0)
        sys.stdin = io.open(0, "r", encoding="utf-8", closefd=False)  # noqa: SIM115  # stays open
    else:
        sys.stdin = io.TextIOWrapper(io.BytesIO(arguments), "utf-8")
    main = sys.modules["__main__"] = new_main("__main__", module)
    MODULE_GLOBALS.append(vars(main))
    if module.package:
        __import__(module.package)
        main.__package__ = module.package
    exec(sources.code(module.main, module.path), main.__dict__)  # runs the module
    return 0


def older_python_for(module):
    """Return the part `older_python` if `module` has it and this Python needs it. Only third-party modules have it."""
    return sys.version_info >= (3, 14) and OLDER_PYTHON in module.table and __import__(OLDER_PYTHON, None, None, ["_"])


def new_main(name, module):
    """Return an empty Python module object called `name`. The main file of `module` is then executed in it."""
    main = type(sys)(name)
    main.__file__ = module.path
    main.__loader__ = module
    return main


def prepare_module(module, sources):
    """Execute the top level of a built-in module in the Runner, so that each child only has to call `main`.

    This is safe because a built-in module has only definitions and the `__main__` guard at its top level.
    Returns the module object, or None if executing it raised an exception.
    """
    main = new_main("__prepared__", module)
    try:
        exec(sources.code(module.main, module.path), main.__dict__)
        __import__(API)
    except BaseException:  # the child will hit the same error and report it
        return None
    return main


def attached_blobs(call):
    """Return the file contents that were sent together with the call, by name."""
    offset = call.header["args"]
    blobs = {}
    for name, size in call.header.get("blobs", ()):
        blobs[name] = call.body[offset : offset + size]
        offset += size
    return blobs


def readable_descriptor(data):
    """Return a file descriptor from which `data` can be read. No file is left behind."""
    if len(data) < 60000:  # fits in a pipe's buffer
        read_end, write_end = os.pipe()
        os.write(write_end, data)
        os.close(write_end)
        return read_end
    import tempfile  # noqa: PLC0415  # imported on demand

    with io.open(os.memfd_create("args"), "w+b") if hasattr(os, "memfd_create") else tempfile.TemporaryFile() as file:
        file.write(data)
        file.seek(0)
        return os.dup(file.fileno())


def run_site():
    """Set up `sys.path` as a plain `python3` would: PYTHONPATH, the site-packages directories and `.pth` files.

    The Runner was started with -I -S, so Python skipped this setup. It is done in each child rather than once in the
    Runner, so that a module sees the packages that earlier tasks installed.
    """
    import site  # noqa: PLC0415  # imported on demand

    extra = [path for path in os.environ.get("PYTHONPATH", "").split(os.pathsep) if path]
    for directory in set(sys.path_importer_cache).difference(sys.path):  # only the standard library stays as it is
        del sys.path_importer_cache[directory]
    sys.path[:0] = extra
    is_real_user = os.geteuid() == os.getuid() and os.getegid() == os.getgid()
    site.ENABLE_USER_SITE = is_real_user and not os.environ.get("PYTHONNOUSERSITE")
    site.main()


# -- programs -----------------------------------------------------------------------------------------------------


def run_program(call, module, sources, pipes):
    """Write the module to the call's temporary directory, and replace this process with it.

    This is used for scripts and binaries, and for Python modules that need a newly started interpreter.
    """
    arguments = call.body[: call.header["args"]]
    plain = call.body[call.header["args"] :] if call.header.get("plain") else arguments
    if module.style in ("pyplay", "python"):
        path = os.path.join(call.folder, "module.pyz")
        module.write_zip(path)
        sources.table = module.table
        older_python = older_python_for(module)
        command = [sys.executable, "-Xutf8", *(older_python.arguments(path, call.header) if older_python else [path])]
        if 3 in pipes:
            os.environ["PYPLAY_CHANNEL"] = "%d,%d" % (pipes[4][0], pipes[3][1])
            os.set_inheritable(pipes[4][0], True)  # noqa: FBT003  # the library's signature
            os.set_inheritable(pipes[3][1], True)  # noqa: FBT003  # the library's signature
    else:
        path = os.path.join(call.folder, os.path.basename(module.path))
        source = sources.parts[module.main]
        if module.style == "json_args":
            module_args = json_text.read(plain.decode())["ANSIBLE_MODULE_ARGS"]
            source = source.replace(JSON_ARGS, json_text.write(module_args).encode())
        elif module.style in ("want_json", "binary"):
            # The same keys as in the file. The wrapper stays beside them, because existing modules read it.
            wrapper = json_text.read(arguments.decode())
            arguments = json_text.write(dict(wrapper["ANSIBLE_MODULE_ARGS"], **wrapper)).encode()
        write_file(path, source, 0o700)
        command = interpreter_argv(module.path, source, call.header.get("interpreters") or {}) + [path]  # noqa: RUF005
        write_file(os.path.join(call.folder, "args"), plain, 0o600)
        command.append(os.path.join(call.folder, "args"))
    write_file(os.path.join(call.folder, "stdin"), arguments, 0o600)
    os.dup2(os.open(os.path.join(call.folder, "stdin"), os.O_RDONLY), 0)
    for number in (_signal.SIGPIPE, _signal.SIGXFSZ):  # Python ignores these
        _signal.signal(number, _signal.SIG_DFL)
    pid = os.fork() if terminal.is_owned() else 0  # the terminal must be released when the program has ended
    if pid:
        status = os.waitpid(pid, 0)[1]
        raise SystemExit(128 + os.WTERMSIG(status) if os.WIFSIGNALED(status) else os.WEXITSTATUS(status))
    try:
        os.execvp(command[0], command)
    except OSError as error:
        sys.stderr.write("%s: cannot be run: %s\n" % (command[0], error.strerror))
        raise SystemExit(127)  # noqa: B904  # the cause has just been printed


def interpreter_argv(name, source, interpreters):
    """Return the interpreter command that runs a script, without the script's path. Returns [] for a binary.

    Running the interpreter explicitly works even in a directory that is mounted noexec. The `#!` line names the
    interpreter, and `interpreters` can map that name to another command. Python scripts default to the Runner's own
    Python.
    """
    if not source.startswith(b"#!"):
        return [sys.executable] if name.endswith(".py") else []
    argv = source.split(b"\n", 1)[0][2:].decode("utf-8", "replace").strip().split(None, 1)
    if os.path.basename(argv[0]) == "env" and len(argv) > 1:
        argv = argv[1].replace("-S ", "", 1).split()
    override = interpreters.get(os.path.basename(argv[0]))
    if override:
        return ([override] if os.path.isfile(override) else override.split()) + argv[1:]
    if os.path.basename(argv[0]).startswith("python"):
        return [sys.executable] + argv[1:]  # noqa: RUF005
    return argv


def write_file(path, data, mode):
    """Write a new file with this mode."""
    fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    with io.open(fd, "wb") as file:
        file.write(data)
