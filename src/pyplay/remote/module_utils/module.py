"""The Module API: the inputs of a module written for pyplay, and how it returns its result.

A module file holds a docstring, a literal `OPTIONS` table (see `options`), `run(module)` and ends with

    if __name__ == "__main__":
        from pyplay.remote.module_utils.module import main

        main(run, OPTIONS)

`run` returns the result as a dictionary (`changed` defaults to false), or calls `module.fail`. Arguments come as
`{"ANSIBLE_MODULE_ARGS": {...}}` on stdin, or in the file named by the first argument; the result is one JSON object on
stdout. Exit status: 0, or 1 where the module failed.
"""

import _signal  # `signal` wraps this in enums, which touch many pages of a forked child
import os
import sys

from pyplay.remote.module_utils import json_text, no_log, options, rules

LACKS = "_lacks"
"""Key of a failed check-mode result: the missing object, [kind, name], which an earlier task may create.

Kinds are user, group, path, unit, program, library and package. `workers.task.predictions` reads it.
"""
RESOURCES = "_resources"
"""Key of the result of an examined call: what it manages. See the package `resources`."""
MACHINE = "_machine"
"""Key of the result of an examined call that was asked which machine this is."""
CONTRADICTED = "_contradicted"
"""Key of the result of a call that was not made, because the host no longer matches the plan."""
HALT = 93
"""The exit status of such a call: the Runner starts nothing that was sent after it."""
_EXAMINERS = "pyplay.remote.module_utils.examining."  # by name: plain calls do not ship them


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
    """One call of a module: its checked arguments and the ways to answer."""

    def __init__(self, name: str, spec: dict, raw_args: dict) -> None:
        """Check `raw_args` against the table `spec`; raises ModuleFailed naming every fault.

        `raw_args` holds the arguments together with the internal ones (`_ansible_check_mode`, `_ansible_diff` …).
        """
        self.name = raw_args.get("_ansible_module_name") or name
        self.check_mode = bool(raw_args.get("_ansible_check_mode", False))
        self.diff = bool(raw_args.get("_ansible_diff", False))
        self.verbosity = int(raw_args.get("_ansible_verbosity") or 0)
        self.tmpdir = raw_args.get("_ansible_tmpdir") or None
        self.shell = raw_args.get("_ansible_shell_executable") or "/bin/sh"
        self.spec = spec
        self.terms = raw_args.get("_ansible_terms")  # of an examined call
        self.notes = {}  # data shared between the module and its resource survey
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
        """Return a copy with its own arguments and notes, and with `args` changed."""
        other = object.__new__(Module)
        vars(other).update(vars(self), args=dict(self.args, **args), notes={})
        return other

    def fail(self, msg: str, lacks: object = None, **result: object) -> None:
        """End the module as failed, with `msg` and further keys for its result; raises ModuleFailed.

        `lacks`, (kind, name), names an object missing on the host: see LACKS.
        """
        raise ModuleFailed(msg, lacking(lacks, result))

    def skip(self, msg: str, **result: object) -> None:
        """End the module as skipped, with `msg` and further keys for its result; raises ModuleSkipped."""
        raise ModuleSkipped(msg, result)

    def warn(self, msg: str) -> None:
        """Add a warning to the result, unless it is a duplicate."""
        if msg not in self.warnings:
            self.warnings.append(msg)

    def deprecate(self, msg: str, version: str = "", date: str = "", collection: str = "") -> None:
        """Add a deprecation notice, with the version or date of removal."""
        self.deprecations.append({"msg": msg, "version": version, "date": date, "collection_name": collection})

    def hide(self, text: str) -> None:
        """Mask `text` wherever it appears in the result."""
        if text:
            self.secrets.add(text)

    def run_command(self, argv: object, **how: object) -> tuple:
        """Run a program (list) or shell line (text) and return (rc, stdout, stderr); see `process.run` for `how`.

        Raises ModuleFailed when it cannot be started or, with `check=True`, when its exit status is not 0.
        """
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # most modules start no program

        check = how.pop("check", False)
        shown = argv if isinstance(argv, str) else " ".join(argv)
        try:
            rc, out, err = process.run(argv, **how)
        except OSError as error:
            details = {"cmd": shown, "rc": error.errno or 1}
            raise ModuleFailed(
                "cannot run %s: %s" % (shown, error.strerror or error), lacking(_not_started(error, argv), details)
            ) from error
        if check and rc != 0:
            reason = (err or out if isinstance(err, str) else "").strip().splitlines()
            text = ": " + reason[-1] if reason else ""
            raise ModuleFailed(
                "%s exited with status %d%s" % (shown, rc, text), {"cmd": shown, "rc": rc, "stdout": out, "stderr": err}
            )
        return rc, out, err

    def find_program(self, name: str, required: bool = False, extra: tuple = ()) -> object:
        """Return the path of a program on PATH, in `extra` or in the system's sbin directories; else None.

        Raises ModuleFailed if it is `required`.
        """
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # most modules start no program

        path = process.find(name, extra)
        if path is None and required:
            raise ModuleFailed("the required program %r is not installed" % name, lacking(("program", name), {}))
        return path


def lacking(lacks: object, result: dict) -> dict:
    """Return `result` with the missing object `lacks`, (kind, name), added unless it is None."""
    return result if lacks is None else dict(result, **{LACKS: [str(part) for part in lacks]})


def _not_started(error: OSError, argv: object) -> object:
    """Return the missing object that kept a program from starting: itself, or its working directory."""
    if not isinstance(error, (FileNotFoundError, NotADirectoryError)):
        return None
    name = argv.split()[0] if isinstance(argv, str) else argv[0]
    return ("program", name) if error.filename in (None, name) else ("path", error.filename)


def missing_path(error: OSError, path: str) -> object:
    """Return the `lacks` argument of `fail` for an unreadable file: its path, if it does not exist."""
    return ("path", path) if isinstance(error, (FileNotFoundError, NotADirectoryError)) else None


def _hidden_args(spec: dict, args: dict) -> dict:
    """Return `args` with the values of no_log and hidden options replaced, in sub-options too."""
    table = options.options_of(spec)
    shown = {}
    for name, value in args.items():
        option = table[name] if name in table else table.get(rules.aliases_of(table).get(name), {})
        if (option.get("no_log") or option.get("hidden")) and value is not None:
            shown[name] = no_log.HIDDEN
        elif option.get("options") and isinstance(value, dict):
            shown[name] = _hidden_args(option, value)
        elif option.get("options") and isinstance(value, list):
            shown[name] = [_hidden_args(option, item) if isinstance(item, dict) else item for item in value]
        else:
            shown[name] = value
    return shown


def _secrets_of_refused_call(spec: dict, args: dict) -> list:
    """Return the texts of the no_log options among unchecked arguments: under aliases and in nested options, too."""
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
                    secrets += _secrets_of_refused_call(option, options.to_dict(item))
                except options.ConversionError:
                    continue
    return secrets


_KEEP = ("changed", "failed", "skipped", "rc")


def finish(result: dict, module: object, spec: dict, raw_args: dict) -> dict:
    """Complete a result: `changed`, `invocation`, warnings; secrets hidden. `module` is None if it was not created."""
    result = dict(result)
    result.setdefault("changed", False)
    if module is None or not module.check_mode:
        result.pop(LACKS, None)
    if module is None:
        secrets = _secrets_of_refused_call(spec, raw_args)
        shown = {name: value for name, value in raw_args.items() if not name.startswith("_ansible_")}
        warnings, deprecations = [], []
    else:
        secrets, shown = module.secrets, module.args
        warnings, deprecations = module.warnings, module.deprecations
    shown = _hidden_args(spec, shown)
    if secrets:
        secrets = no_log.longest_first(secrets)
        kept = {key: result[key] for key in _KEEP if key in result}
        result = no_log.hide(result, secrets, keys=True)
        result.update(kept)
        shown = no_log.hide(shown, secrets, keys=True)
    result["invocation"] = {"module_args": shown}
    if warnings:
        result["warnings"] = list(result.get("warnings", ())) + no_log.hide(warnings, secrets)
    if deprecations:
        result["deprecations"] = list(result.get("deprecations", ())) + deprecations
    return result


def call(run: object, spec: dict, raw_args: dict, name: str = "module") -> dict:
    """Run a module in this process and return its complete result, a failure included."""
    module = attempt(Module, name, spec, raw_args)
    if isinstance(module, dict):
        return finish(module, None, spec, raw_args)
    if module.terms is None:
        return finish(attempt(run, module), module, spec, raw_args)
    examiner = _EXAMINERS + ("recorded" if module.terms.get("recorded") else "examination")
    result = attempt(__import__(examiner, None, None, ["examine"]).examine, run, module)
    report = {key: result.pop(key) for key in (RESOURCES, MACHINE, CONTRADICTED) if key in result}
    return dict(finish(result, module, spec, raw_args), **report)


def attempt(function: object, *args: object) -> object:
    """Return the result of `function`, converting any exception into a result."""
    try:
        return function(*args) or {}
    except (ModuleFailed, ModuleSkipped) as ended:
        return ended.result
    except Exception as error:  # any error in a module becomes its result
        import traceback  # noqa: PLC0415  # only needed for errors

        text = "%s (%s)" % (error, type(error).__name__) if str(error) else type(error).__name__
        return {"failed": True, "msg": "Task failed: Module failed: %s" % text, "exception": traceback.format_exc()}


def _spell(value: object) -> object:
    if isinstance(value, bytes):
        return value.decode("utf-8", "backslashreplace")
    if isinstance(value, (set, frozenset)):
        return sorted(value)
    return str(value)


def read_arguments(argv: list) -> dict:
    """Return the arguments of a call, from the file that `argv` names or from stdin.

    Raises ValueError if they are not the JSON object that the contract asks for.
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


def _stop(number: int, frame: object) -> None:  # noqa: ARG001  # the signature of a signal handler
    raise SystemExit(128 + number)


def unwind() -> None:
    """Make SIGTERM and SIGHUP unwind the stack, so that temporary files are removed."""
    _signal.signal(_signal.SIGTERM, _stop)
    _signal.signal(_signal.SIGHUP, _stop)


def answer(run: object, spec: dict, raw_args: dict) -> tuple:
    """Run a module and return its output as bytes and the exit status."""
    return _spelled(call(run, spec, raw_args, _name_of(run)))


def _name_of(run: object) -> str:
    return os.path.splitext(os.path.basename(run.__code__.co_filename))[0]


def _spelled(result: dict) -> tuple:
    failed = result["failed"] if "failed" in result else result.get("rc") not in (None, 0, "0")
    return json_text.write(result, _spell).encode("ascii") + b"\n", HALT if CONTRADICTED in result else int(
        bool(failed)
    )


def main(run: object, spec: dict, raw_args: object = None) -> None:
    """The module's entry point: read the arguments (unless they are `raw_args`), run, write the result, exit."""
    unwind()
    try:
        raw_args = read_arguments(sys.argv[1:]) if raw_args is None else raw_args
    except (ValueError, OSError) as error:
        msg = "cannot read the module's arguments: %s" % error
        text, status = _spelled({"failed": True, "changed": False, "msg": msg})
    else:
        text, status = answer(run, spec, raw_args)
    sys.stdout.flush()
    sys.stdout.buffer.write(text)
    sys.stdout.buffer.flush()
    sys.exit(status)
