"""Running one command line for the modules command and shell."""

import os
import time

from pyplay.remote.module_utils import process
from pyplay.remote.module_utils.module import missing_path


def run(module: object, shown: object, words: object, executable: object = None) -> dict:
    """Run `words` (list, or text for the shell `executable`) with the module's options, and return its result.

    `shown` is the command as the result names it (`cmd`). A status other than 0 fails the task.
    """
    args = module.args
    result = {"changed": False, "cmd": shown, "rc": None, "stdout": "", "stderr": "", "msg": ""}
    result.update({"start": None, "end": None, "delta": None})
    if args["chdir"]:
        try:
            os.chdir(args["chdir"])
        except OSError as error:
            reason = error.strerror or error
            del result["msg"], result["rc"]
            text = "Unable to change directory to %s: %s" % (args["chdir"], reason)
            module.fail(text, lacks=missing_path(error, args["chdir"]), **result)
    reason = reason_to_skip(args)
    if reason:
        verdict = "would not run" if module.check_mode else "did not run"
        result.update(rc=0, stdout="skipped, since %s" % reason, msg="%s, since %s" % (verdict, reason))
        return result
    if module.check_mode:
        result.update(rc=0, msg="Command would have run if not in check mode", changed=True)
        if not args["creates"] and not args["removes"]:
            result.update(changed=False, skipped=True)
        return result
    return _execute(module, result, words, executable)


def reason_to_skip(args: dict) -> str:
    """Return why the command need not run, or "" if it must."""
    if args["creates"] and _there(args["creates"]):
        return "%s exists" % args["creates"]
    if args["removes"] and not _there(args["removes"]):
        return "%s does not exist" % args["removes"]
    return ""


def _there(pattern: str) -> bool:
    import glob  # noqa: PLC0415  # most commands have no such condition

    return bool(glob.glob(pattern))


def split(line: str) -> list:
    """Return the words of a command line, as `shlex.split` does. Raises ValueError."""
    if line.isprintable() and not {"'", '"', "\\"}.intersection(line):  # only spaces separate the words
        return line.split()
    import shlex  # noqa: PLC0415  # importing it takes longer than most commands

    return shlex.split(line)


def _execute(module: object, result: dict, words: object, executable: object) -> dict:
    args = module.args
    stdin = args["stdin"]
    if stdin is not None and args["stdin_add_newline"]:
        stdin += "\n"
    start, began = time.time(), time.monotonic()
    try:
        rc, out, err = process.run(words, stdin=stdin, executable=executable, plain=False)
    except OSError as error:
        name = words[0] if isinstance(words, list) else executable or "/bin/sh"
        whole = words if isinstance(words, list) else [name, "-c", words]
        import shlex  # noqa: PLC0415  # only needed for errors

        result["cmd"] = " ".join(shlex.quote(word) for word in whole)
        result["rc"] = error.errno or 1
        for key in ("msg", "start", "end", "delta"):
            del result[key]
        module.fail("Error executing command: cannot run %s: %s" % (name, error.strerror or error), **result)
    seconds = time.monotonic() - began  # unaffected by clock changes
    end = time.time()
    if args["strip_empty_ends"]:
        out, err = out.rstrip("\r\n"), err.rstrip("\r\n")
    result.update(changed=True, rc=rc, stdout=out, stderr=err)
    result.update(start=_clock(start), end=_clock(end), delta=_format_duration(seconds))
    if rc != 0:
        result.pop("msg")
        module.fail("the command exited with status %d (non-zero return code)" % rc, **result)
    return result


def _clock(moment: float) -> str:
    """Return a moment in the host's local time, with microseconds."""
    return "%s.%06d" % (time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(moment)), moment % 1 * 1000000)


def _format_duration(seconds: float) -> str:
    """Format a duration like `datetime.timedelta`, which takes 2 ms to import."""
    rest, micro = divmod(round(seconds * 1000000), 1000000)
    minutes, seconds = divmod(rest, 60)
    hours, minutes = divmod(minutes, 60)
    days, hours = divmod(hours, 24)
    text = "%d:%02d:%02d.%06d" % (hours, minutes, seconds, micro)
    return "%d day%s, %s" % (days, "" if abs(days) == 1 else "s", text) if days else text
