"""The API for modules written for pyplay: how they get their arguments and return their result.

A module file contains a docstring, a literal `OPTIONS` table (see `options`) and a function `run(module)`. It ends
with:

    if __name__ == "__main__":
        from pyplay.remote.module_utils.module import main

        main(run, OPTIONS)

`run` returns the result as a dictionary, in which `changed` defaults to false. To fail, it calls `module.fail`.

The arguments arrive as `{"ANSIBLE_MODULE_ARGS": {...}}`, on stdin or in the file named by the first command-line
argument. The result is printed to stdout as one JSON object. The exit status is 1 if the module failed, otherwise 0.

Plans, applies and the ledger (the database of applied resources) need to know which resources a call manages. A call
that reports them is called *examined*. It carries extra instructions, its *terms*, and runs through `examining`.
"""

import _signal  # `signal` wraps `_signal` in enums. Using them would make a forked child copy many memory pages.
import os
import sys

from pyplay.remote.module_utils import (
    edit_lock,
    host_log,
    json_text,
    no_log,
    open_files,
    options,
    phrases,
    rules,
    scratch,
)

LACKS = "_lacks"
"""The result key that says what is missing on the host, if that made a module fail in check mode.

The value is [kind, name]. The kinds are user, group, path, unit, program, library and package. In a real run, an
earlier task might create the missing object, so `tasks.predictions` may excuse the failure.
"""
RESOURCES = "_resources"
"""The result key under which an examined call lists the resources that it manages. See the package `resources`."""
MACHINE = "_machine"
"""The result key under which an examined call returns the machine's identifiers, if it was asked for them."""
CONTRADICTED = "_contradicted"
"""The result key that says that an apply did not run the module, because the host no longer matches the plan."""
HALT = 93
"""The exit status of a CONTRADICTED call.

The Runner, the module's parent process, then skips the calls queued behind it.
"""
special_file_systems = []
"""The types of file systems on which the running call sets no SELinux contexts, because their mount decides those."""
# Imported through a string, so that the package is not sent to the host with ordinary calls.
_EXAMINATION = "pyplay.remote.module_utils.examining.examination"
_OUT_OF_MEMORY = {
    "failed": True,
    "msg": "Task failed: Module failed: the host ran out of memory; keep large data in files, not in a task's result",
}


class ModuleFailed(Exception):
    """The module failed; `result` is returned to its caller."""

    def __init__(self, msg: str, result: dict) -> None:
        """Store the message and the other keys of the result."""
        Exception.__init__(self, msg)
        self.result = dict(result, failed=True, msg=msg)


class ModuleSkipped(Exception):
    """The module has nothing to do; `result` is returned to its caller."""

    def __init__(self, msg: str, result: dict) -> None:
        """Store the message and the other keys of the result."""
        Exception.__init__(self, msg)
        self.result = dict(result, skipped=True, msg=msg)


class Module:
    """One call of a module: its validated arguments, and methods for reporting the outcome."""

    def __init__(self, name: str, spec: dict, raw_args: dict) -> None:
        """Validate `raw_args` against the OPTIONS table `spec`. Raises ModuleFailed with all the problems found.

        `raw_args` includes the internal arguments, such as `_ansible_check_mode` and `_ansible_diff`.
        """
        open_files.limit_open_files(raw_args)
        self.name = raw_args.get("_ansible_module_name") or name
        self.check_mode = bool(raw_args.get("_ansible_check_mode", False))
        self.diff = bool(raw_args.get("_ansible_diff", False))
        self.verbosity = int(raw_args.get("_ansible_verbosity") or 0)
        self.tmpdir = raw_args.get("_ansible_tmpdir") or None
        self.shell = raw_args.get("_ansible_shell_executable") or "/bin/sh"
        self.spec, self.raw_args = spec, raw_args
        self.terms = raw_args.get("_ansible_terms")  # None unless the call is examined
        self.notes = {}  # data shared with the code that reports the module's resources (`resources.survey`)
        checked = options.validate(spec, raw_args)
        self.args = checked.args
        self.secrets = set(checked.secrets)
        self.warnings = list(checked.warnings)
        self.deprecations = []
        if checked.faults:
            first = checked.faults[0]
            more = [str(fault) for fault in checked.faults[1:]]
            text = "; ".join([str(first)] + more)
            raise ModuleFailed(text.replace(options.UNKNOWN, "%s for (%s) module" % (options.UNKNOWN, self.name)), {})
        if self.check_mode and spec.get("check_mode", "full") == "none":
            raise ModuleSkipped("%s does not support check mode" % self.name, {})

    def copy_with(self, **args: object) -> "Module":
        """Return a copy with its own arguments and notes. The keyword arguments replace individual module arguments."""
        other = object.__new__(Module)
        vars(other).update(vars(self), args=dict(self.args, **args), notes={})
        return other

    def fail(self, msg: str, lacks: object = None, **result: object) -> None:
        """Raise ModuleFailed to end the module with `msg`. `result` holds further keys for the result.

        If the cause is something missing on the host, pass it as `lacks`, such as `("user", "deploy")`; see LACKS.
        """
        raise ModuleFailed(msg, with_lacks(lacks, result))

    def skip(self, msg: str, **result: object) -> None:
        """Raise ModuleSkipped to end the module as skipped. `result` holds further keys for the result."""
        raise ModuleSkipped(msg, result)

    def warn(self, msg: str) -> None:
        """Add a warning to the result, unless it is a duplicate."""
        if msg not in self.warnings:
            self.warnings.append(msg)

    def deprecate(self, msg: str, version: str = "", date: str = "", collection: str = "") -> None:
        """Add a deprecation notice, with the version or date of removal."""
        self.deprecations.append({"msg": msg, "version": version, "date": date, "collection_name": collection})

    def hide(self, text: str) -> None:
        """Mask `text` wherever the result is shown."""
        if text:
            self.secrets.add(text)

    @property
    def checks_drift(self) -> bool:
        """Whether this is a dry run that looks for drift."""
        return bool(self.terms and self.terms.get("differences"))

    def note_difference(self, top: str, name: str, aspect: str) -> None:
        """Tell a drift check that the call would change the file `name` in `top`. See `Survey.differences`."""
        if self.checks_drift:
            path = os.path.normpath(os.path.join(os.path.realpath(top), name))
            self.notes.setdefault("differences", []).append((path, aspect))

    def lock(self, path: str) -> None:
        """Keep other calls from editing the file `path` until this one ends. Call it before reading the file."""
        if not self.check_mode:
            edit_lock.hold(path)

    def run_command(self, argv: object, **run_options: object) -> tuple:
        """Run a program and return (rc, stdout, stderr). `argv` is a list of arguments, or a shell command line.

        Raises ModuleFailed if the program cannot be started. If `check=True` is passed, a non-zero exit status raises
        it too. All other `run_options` are passed to `process.run`.
        """
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # most modules start no program

        check = run_options.pop("check", False)
        shown = argv if isinstance(argv, str) else " ".join(argv)
        try:
            rc, out, err = process.run(argv, **run_options)
        except OSError as error:
            details = {"cmd": shown, "rc": error.errno or 1}
            raise ModuleFailed(
                "cannot run %s: %s" % (shown, error.strerror or error),
                with_lacks(_missing_prerequisite(error, argv), details),
            ) from error
        if check and rc != 0:
            reason = (err or out if isinstance(err, str) else "").strip().splitlines()
            text = ": " + reason[-1] if reason else ""
            raise ModuleFailed(
                "%s exited with status %d%s" % (shown, rc, text), {"cmd": shown, "rc": rc, "stdout": out, "stderr": err}
            )
        return rc, out, err

    def find_program(self, name: str, required: bool = False, extra: tuple = ()) -> object:
        """Return the path of a program. The search covers the directories in `extra`, PATH and the system directories.

        If the program is not found, this returns None, or raises ModuleFailed if `required` is true.
        """
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # most modules start no program

        path = process.find(name, extra)
        if path is None and required:
            text = phrases.NO_PROGRAM % name + ": it is not installed, or not in PATH"
            raise ModuleFailed(text, with_lacks(("program", name), {}))
        return path


def with_lacks(lacks: object, result: dict) -> dict:
    """Return `result` with the (kind, name) pair `lacks` added under the key LACKS. If `lacks` is None, add nothing."""
    return result if lacks is None else dict(result, **{LACKS: [str(part) for part in lacks]})


def _missing_prerequisite(error: OSError, argv: object) -> object:
    """Return the `lacks` pair if `error` says that a program or its working directory is missing, else None."""
    if not isinstance(error, (FileNotFoundError, NotADirectoryError)):
        return None
    name = argv.split()[0] if isinstance(argv, str) else argv[0]
    return ("program", name) if error.filename in (None, name) else ("path", error.filename)


def missing_path(error: OSError, path: str) -> object:
    """Return the `lacks` argument for `Module.fail`, or None if `error` is not about a missing path."""
    return ("path", path) if isinstance(error, (FileNotFoundError, NotADirectoryError)) else None


def _mask_args(spec: dict, args: dict) -> dict:
    """Return `args` with the values of no_log and hidden options replaced, in sub-options too."""
    table = options.options_of(spec)
    shown = {}
    for name, value in args.items():
        option = table[name] if name in table else table.get(rules.aliases_of(table).get(name), {})
        if (option.get("no_log") or option.get("hidden")) and value is not None:
            shown[name] = no_log.HIDDEN
        elif option.get("options") and isinstance(value, dict):
            shown[name] = _mask_args(option, value)
        elif option.get("options") and isinstance(value, list):
            shown[name] = [_mask_args(option, item) if isinstance(item, dict) else item for item in value]
        else:
            shown[name] = value
    return shown


def _secrets_in_invalid_args(spec: dict, args: dict) -> list:
    """Return the values of no_log options in arguments that failed validation, including aliases and sub-options."""
    table = options.options_of(spec)
    aliases = rules.aliases_of(table)
    secrets = []
    for name, value in args.items():
        option = table.get(aliases.get(name, name), {})
        if option.get("no_log"):
            secrets += no_log.texts_in(value)
        elif rules.nested_options(option):
            for item in value if isinstance(value, list) else [value]:
                try:
                    secrets += _secrets_in_invalid_args(option, options.to_dict(item))
                except options.ConversionError:
                    continue
    return secrets


_UNMASKED_KEYS = ("changed", "failed", "skipped", "rc")
# If one of these options is a URL with a login, that is masked in these keys of the result.
_URL_OPTIONS = ("url", "src", "key", "deb", "checksum")
_URL_KEYS = ("url", "src", "msg")


def _has_login(value: object) -> bool:
    return isinstance(value, str) and value.startswith(("http", "ftp")) and "@" in value


def finish(result: dict, module: object, spec: dict, raw_args: dict) -> dict:
    """Add `changed`, `invocation` and warnings to a result.

    pyplay's tasks pass `_ansible_secrets`. They get the result whole, with its secrets under `_secrets`, and mask those
    in their output. For any other caller, the secrets are masked in the result.

    `module` is None if no Module could be created, for example because the arguments were invalid.
    """
    result = dict(result)
    result.setdefault("changed", False)
    if module is None or not module.check_mode:
        result.pop(LACKS, None)
    if module is None:
        secrets = _secrets_in_invalid_args(spec, raw_args)
        shown = {name: value for name, value in raw_args.items() if not name.startswith("_ansible_")}
        warnings, deprecations = [], []
    else:
        secrets, shown = module.secrets, module.args
        warnings, deprecations = module.warnings, module.deprecations
    if secrets:
        secrets = no_log.longest_first(secrets)
        if raw_args.get("_ansible_kept_input"):
            scratch.remove_tree(raw_args["_ansible_kept_input"])
    if secrets and "_ansible_secrets" in raw_args:
        result["_secrets"], secrets = secrets, []
    elif secrets:
        unmasked = {key: result[key] for key in _UNMASKED_KEYS if key in result}
        result = no_log.hide(result, secrets, keys=True)
        result.update(unmasked)
    urls = [name for name in _URL_OPTIONS if _has_login(shown.get(name))]
    if urls:
        result.update({key: no_log.mask_logins(result[key]) for key in _URL_KEYS if isinstance(result.get(key), str)})
    if raw_args.get("_ansible_inject_invocation", True):
        shown = _mask_args(spec, shown)
        if secrets:
            shown = no_log.hide(shown, secrets, keys=True)
        shown.update({name: no_log.mask_logins(shown[name]) for name in urls if name in shown})
        result["invocation"] = {"module_args": shown}
    if warnings:
        result["warnings"] = list(result.get("warnings", ())) + no_log.hide(warnings, secrets)
    if deprecations:
        result["deprecations"] = list(result.get("deprecations", ())) + deprecations
    return result


def call(run: object, spec: dict, raw_args: dict, name: str = "module") -> dict:
    """Run a module in this process and return its complete result. A failure is returned, not raised."""
    module = call_catching(Module, name, spec, raw_args)
    if isinstance(module, dict):
        return finish(module, None, spec, raw_args)
    _log_call(module)
    scratch.begin(raw_args)
    special_file_systems[:] = raw_args.get("_ansible_selinux_special_fs") or ()
    try:
        return _run(run, module)
    finally:
        edit_lock.release_all()
        scratch.end()


def _log_call(module: Module) -> None:
    """Write the arguments that the task has given to the host's log, unless that is turned off."""
    raw_args = module.raw_args
    if raw_args.get("_ansible_no_log"):
        return
    given = {
        name: value for name, value in raw_args.items() if name[:1] != "_" or name in ("_raw_params", "_uses_shell")
    }
    text = host_log.describe_call(
        _mask_args(module.spec, given), [*module.secrets, *raw_args.get("_ansible_secrets", ())]
    )
    host_log.write(
        module.name, text, raw_args.get("_ansible_syslog_facility"), raw_args.get("_ansible_target_log_info")
    )


def _run(run: object, module: Module) -> dict:
    spec, raw_args = module.spec, module.raw_args
    if module.terms is None:
        return finish(call_catching(run, module), module, spec, raw_args)
    result = call_catching(__import__(_EXAMINATION, None, None, ["examine"]).examine, run, module)
    report = {key: result.pop(key) for key in (RESOURCES, MACHINE, CONTRADICTED) if key in result}
    return dict(finish(result, module, spec, raw_args), **report)


def call_catching(function: object, *args: object) -> object:
    """Return `function(*args)`.

    If it raises an exception, return the corresponding failed or skipped result instead.
    """
    try:
        return function(*args) or {}
    except (ModuleFailed, ModuleSkipped) as exit_request:
        return exit_request.result
    except MemoryError:
        return dict(_OUT_OF_MEMORY)
    except Exception as error:  # any error in a module becomes its result
        import traceback  # noqa: PLC0415  # only needed for errors

        text = "%s (%s)" % (error, type(error).__name__) if str(error) else type(error).__name__
        return {"failed": True, "msg": "Task failed: Module failed: %s" % text, "exception": traceback.format_exc()}


def _json_default(value: object) -> object:
    if isinstance(value, bytes):
        return value.decode("utf-8", "backslashreplace")
    if isinstance(value, (set, frozenset)):
        return sorted(value)
    return str(value)


def read_arguments(argv: list) -> dict:
    """Return the arguments of a call, from the file `argv[0]`, or from stdin if `argv` is empty.

    Raises ValueError if they are not a JSON object.
    """
    if argv:
        with open(argv[0], "rb") as stream:
            text = stream.read()
    else:
        text = sys.stdin.buffer.read()
    data = json_text.read(text.decode("utf-8"))
    if not isinstance(data, dict):
        raise ValueError("the arguments are not a JSON object")
    raw_args = data.get("ANSIBLE_MODULE_ARGS", data)
    if not isinstance(raw_args, dict):
        raise ValueError("ANSIBLE_MODULE_ARGS is not a JSON object")
    return raw_args


def _exit_on_signal(number: int, frame: object) -> None:  # noqa: ARG001  # the signature of a signal handler
    raise SystemExit(128 + number)


def exit_on_signals() -> None:
    """Make SIGTERM and SIGHUP raise SystemExit, so that cleanup code runs and temporary files are removed."""
    _signal.signal(_signal.SIGTERM, _exit_on_signal)
    _signal.signal(_signal.SIGHUP, _exit_on_signal)


def run_and_encode(run: object, spec: dict, raw_args: dict) -> tuple:
    """Run a module and return its output as bytes and the exit status."""
    return _encode_result(call(run, spec, raw_args, _module_name(run)))


def _module_name(run: object) -> str:
    return os.path.splitext(os.path.basename(run.__code__.co_filename))[0]


def _encode_result(result: dict) -> tuple:
    failed = result["failed"] if "failed" in result else result.get("rc") not in (None, 0, "0")
    try:
        text = json_text.write(result, _json_default).encode("ascii") + b"\n"
    except MemoryError:
        return _encode_result(dict(_OUT_OF_MEMORY, changed=result["changed"]))
    return text, HALT if CONTRADICTED in result else int(bool(failed))


def main(run: object, spec: dict, raw_args: object = None) -> None:
    """The entry point of a module: read the arguments, run the module, print the result and exit.

    If `raw_args` is given, it is used as the arguments.
    """
    exit_on_signals()
    try:
        raw_args = read_arguments(sys.argv[1:]) if raw_args is None else raw_args
    except (ValueError, OSError) as error:
        msg = "cannot read the module's arguments: %s" % error
        text, status = _encode_result({"failed": True, "changed": False, "msg": msg})
    else:
        text, status = run_and_encode(run, spec, raw_args)
    sys.stdout.flush()
    sys.stdout.buffer.write(text)
    sys.stdout.buffer.flush()
    sys.exit(status)
