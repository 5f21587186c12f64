"""Run a program, without a shell."""

import os

from pyplay.remote.module_utils import commands

TRAITS = {
    "text": "command",
    "confidential": ("stdin",),
    "shown": "output",
    "result_keys": ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines", "cmd", "start", "end", "delta"),
    "touches": {"writes": ("creates", "removes"), "reads": ("chdir",)},
}
OPTIONS = {
    "options": {
        "_raw_params": {
            "type": "str",
            "doc": "The command line, in free form. It is split at spaces, honouring quotes.",
        },
        "cmd": {"type": "str", "doc": "The command line, as a named option."},
        "argv": {"type": "list", "elements": "str", "doc": "The command as a list of arguments."},
        "expand_argument_vars": {"type": "bool", "default": True, "doc": "Expand $VARIABLES and ~ in the arguments."},
        "chdir": {"type": "path", "doc": "The directory to run in; `creates` and `removes` are relative to it."},
        "creates": {"type": "path", "doc": "Skip the command if this path or glob exists."},
        "removes": {"type": "path", "doc": "Skip the command unless this path or glob exists."},
        "stdin": {"type": "str", "doc": "Text for the command's standard input."},
        "stdin_add_newline": {"type": "bool", "default": True, "doc": "End `stdin` with a newline."},
        "strip_empty_ends": {"type": "bool", "default": True, "doc": "Strip trailing newlines from the output."},
        "executable": {"type": "path", "doc": "Ignored, with a warning; use the shell module to choose a shell."},
        "_uses_shell": {"type": "bool", "default": False, "doc": "Run the command line in a shell."},
    },
    "mutually_exclusive": [["_raw_params", "cmd", "argv"]],
    "required_one_of": [["_raw_params", "cmd", "argv"]],
    "free_form": True,
    "check_mode": "partial",
    "diff": False,
    "resource": {"kind": "path", "identity": ["creates", "removes"], "survey": "reading.Conditions"},
    "platforms": "posix",
    "returns": {
        "cmd": "The command and its arguments.",
        "rc": "Exit status.",
        "stdout": "Standard output.",
        "stderr": "Standard error.",
        "start": "When the command started, in the host's local time.",
        "end": "When the command ended.",
        "delta": "How long the command took.",
    },
}


def run(module):
    """Run the command, unless `creates` or `removes` shows that it is not needed."""
    args = module.args
    if args["_uses_shell"]:
        return commands.run_in_shell(module)
    line = args["_raw_params"] if args["_raw_params"] is not None else args["cmd"]
    if args["executable"]:
        module.warn("'executable' is no longer supported here: use the shell module instead")
    if line is None:
        argv = args["argv"]
    else:
        try:
            argv = commands.split(line)
        except ValueError as error:
            module.fail("cannot split the command line into words: %s" % error, cmd=line, rc=256)
    if not argv:
        details = {"rc": 256} if line is not None else {"rc": 257, "cmd": [], "stdout": "", "stderr": ""}
        module.fail("no command given", **details)
    expanded_argv = argv
    if args["expand_argument_vars"]:
        expanded_argv = [os.path.expandvars(os.path.expanduser(word)) for word in argv]
    return commands.run(module, argv, expanded_argv)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
