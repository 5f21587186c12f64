"""Run a command line. This is the shared implementation of the modules `command` and `shell`."""

import os
import time

from pyplay.remote.module_utils import phrases, process
from pyplay.remote.module_utils.module import missing_path

LIVE_OUTPUT = "pyplay.remote.module_utils.live_output"  # an import statement would ship it with every command
MAX_OUTPUT = 1 << 28  # bytes; the controller accepts no larger result


def run(module: object, cmd: object, command: object, executable: object = None) -> dict:
    """Run a command as the module's options describe, and return the module's result.

    `command` is either a list of arguments, or a command line that is passed to the shell `executable`.
    `cmd` is the command as it should appear in the result. A non-zero exit status fails the module.
    """
    args = module.args
    result = {"changed": False, "cmd": cmd, "rc": None, "stdout": "", "stderr": "", "msg": ""}
    result.update({"start": None, "end": None, "delta": None})
    if args["chdir"]:
        try:
            os.chdir(args["chdir"])
        except OSError as error:
            reason = error.strerror or error
            del result["msg"], result["rc"]
            text = "%s. %s: %s" % (phrases.NO_WORKING_DIRECTORY, args["chdir"], reason)
            module.fail(text, lacks=missing_path(error, args["chdir"]), **result)
    reason = reason_to_skip(args)
    if reason:
        msg = phrases.NOT_RUN % (("Would" if module.check_mode else "Did",) + reason)
        result.update(rc=0, stdout="skipped, since %s %s" % reason, msg=msg)
        return result
    if module.check_mode:
        result.update(rc=0, msg="Command would have run if not in check mode", changed=True)
        if not args["creates"] and not args["removes"]:
            result.update(changed=False, skipped=True)
        return result
    return _execute(module, result, command, executable)


def run_in_shell(module: object) -> dict:
    """Like `run`, for the task's command line, or its words in `argv`, in a shell."""
    args = module.args
    cmd = line = args["_raw_params"] or args["cmd"] or args["argv"]
    if not cmd or args["executable"] == "":
        module.fail("executable is empty: name a shell, or omit it" if cmd else "no command given", rc=256)
    if isinstance(cmd, list):
        import shlex  # noqa: PLC0415  # see `split`

        line = " ".join(map(shlex.quote, cmd))
    return run(module, cmd, line, args["executable"] or module.shell)


def reason_to_skip(args: dict) -> tuple:
    """Return why `creates` or `removes` makes the command unnecessary, as (path, its state), or () if it must run."""
    if args["creates"] and _glob_matches(args["creates"]):
        return args["creates"], "exists"
    if args["removes"] and not _glob_matches(args["removes"]):
        return args["removes"], "does not exist"
    return ()


def _glob_matches(pattern: str) -> bool:
    import glob  # noqa: PLC0415  # few tasks use `creates` or `removes`

    return bool(glob.glob(pattern))


def split(line: str) -> list:
    """Split a command line into arguments, as `shlex.split` does. Raises ValueError."""
    if line.isprintable() and not {"'", '"', "\\"}.intersection(line):  # no quotes or escapes to handle
        return line.split()
    import shlex  # noqa: PLC0415  # importing it takes longer than running most commands

    return shlex.split(line)


def _execute(module: object, result: dict, command: object, executable: object) -> dict:
    args = module.args
    stdin = args["stdin"]
    if stdin and args["stdin_add_newline"]:
        stdin += "\n"
    is_live = module.raw_args.get("_ansible_live")
    on_output = __import__(LIVE_OUTPUT, None, None, ["Sender"]).Sender() if is_live else None
    start, start_monotonic = time.time(), time.monotonic()
    try:
        rc, out, err = process.run(
            command, stdin, executable=executable, plain=False, on_output=on_output, terminal=True, max_kept=MAX_OUTPUT
        )
    except process.OutputDropped as dropped:
        del result["msg"]
        text = "the command has finished, but wrote more than the %d MiB that a result can hold: redirect it to a file"
        module.fail(text % (MAX_OUTPUT >> 20), **dict(result, changed=True, rc=dropped.args[0]))
    except OSError as error:
        name = command[0] if isinstance(command, list) else executable or "/bin/sh"
        result["cmd"] = command if isinstance(command, list) else [name, "-c", command]
        result["rc"] = error.errno or 1
        for key in ("msg", "start", "end", "delta"):
            del result[key]
        module.fail("%s. Cannot run %s: %s" % (phrases.NOT_STARTED, name, error.strerror or error), **result)
    seconds = time.monotonic() - start_monotonic  # unaffected by clock changes
    end = time.time()
    if args["strip_empty_ends"]:
        out, err = out.rstrip("\r\n"), err.rstrip("\r\n")
    result.update(changed=True, rc=rc, stdout=out, stderr=err)
    result.update(start=_format_time(start), end=_format_time(end), delta=_format_duration(seconds))
    if rc != 0:
        result.pop("msg")
        module.fail("%s. Its status was %d." % (phrases.NON_ZERO, rc), **result)
    return result


def _format_time(timestamp: float) -> str:
    """Format a timestamp in the host's local time, with microseconds."""
    return "%s.%06d" % (time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(timestamp)), timestamp % 1 * 1000000)


def _format_duration(seconds: float) -> str:
    """Format a duration as `datetime.timedelta` does, without the 2 ms that importing `datetime` takes."""
    rest, micro = divmod(round(seconds * 1000000), 1000000)
    minutes, seconds = divmod(rest, 60)
    hours, minutes = divmod(minutes, 60)
    days, hours = divmod(hours, 24)
    text = "%d:%02d:%02d.%06d" % (hours, minutes, seconds, micro)
    return "%d day%s, %s" % (days, "" if abs(days) == 1 else "s", text) if days else text
