"""Schedule a command or script to run once, with at."""

import os
import re

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.module import missing_path

TRAITS = {"collection": "ansible.posix"}
OPTIONS = {
    "options": {
        "command": {"type": "str", "blank_unset": True, "doc": "The command to schedule."},
        "script_file": {"type": "str", "doc": "A script on the host to run instead of a command."},
        "count": {"type": "int", "doc": "The delay before the job runs, in `units`."},
        "units": {"type": "str", "choices": ["minutes", "hours", "days", "weeks"], "doc": "The unit of `count`."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the job is scheduled.",
        },
        "unique": {"type": "bool", "default": False, "doc": "Do nothing if the same job is already scheduled."},
    },
    "mutually_exclusive": [["command", "script_file"]],
    "required_one_of": [["command", "script_file"]],
    "required_if": [["state", "present", ["count", "units"]]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "at_job", "identity": ["command", "script_file"], "survey": "schedule.At"},
    "undo": {"remove": {"state": "absent"}, "options": ["command", "script_file"]},
    "platforms": "posix",
    "returns": {
        "state": "The state.",
        "script_file": "The script.",
        "count": "The value of the option.",
        "units": "The value of the option.",
    },
}


def has_lines(text, lines):
    """Whether `text` has `lines` as whole lines. A longer command that contains them is another job."""
    return bool(lines) and re.search(r"^[ \t]*%s[ \t\r]*$" % re.escape(lines), text, re.MULTILINE) is not None


def find_jobs(module, atq, at, script):
    """Return the numbers of the waiting jobs that run the script's text."""
    _, out, _ = module.run_command([atq], check=True)
    jobs = []
    for line in out.splitlines():
        match = re.match(r"\s*(\d+)", line)
        if match:
            rc, text, _ = module.run_command([at, "-c", match.group(1)])
            if rc == 0 and has_lines(text, script.strip()):
                jobs.append(match.group(1))
    return jobs


def read_script(module):
    """Return the text that the job runs."""
    args = module.args
    if args["command"] is not None:
        return args["command"]
    try:
        return files.read_bytes(os.path.expanduser(args["script_file"])).decode("utf-8", "surrogateescape")
    except OSError as error:
        text = "cannot read %s: %s" % (args["script_file"], error.strerror or error)
        module.fail(text, lacks=missing_path(error, args["script_file"]))
    return None


def add(module, at):
    """Schedule the job; in check mode, only check that its script exists."""
    args = module.args
    argv = [at, "now", "+", str(args["count"]), args["units"]]
    if module.check_mode:
        read_script(module)
    elif args["script_file"] is not None:
        argv[1:1] = ["-f", args["script_file"]]
        module.run_command(argv, check=True)
    else:
        module.run_command(argv, stdin=args["command"] + "\n", check=True)


def run(module):
    """Add or remove the job."""
    args = module.args
    at = module.find_program("at", required=True)
    atq = module.find_program("atq", required=True)
    result = {"changed": False, "state": args["state"]}
    if args["state"] == "absent":
        is_idle = not module.run_command([atq], check=True)[1].strip()  # then the script may be gone
        jobs = [] if is_idle else find_jobs(module, atq, at, read_script(module))
        if not module.check_mode:
            for job in jobs:
                module.run_command([at, "-r", job], check=True)
        return dict(result, changed=bool(jobs))
    if not args["count"]:
        module.fail("present state requires count and units, and count cannot be 0")
    if args["unique"] and find_jobs(module, atq, at, read_script(module)):
        return result
    add(module, at)
    return dict(result, changed=True, script_file=args["script_file"], count=args["count"], units=args["units"])


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
