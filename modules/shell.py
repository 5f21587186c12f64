"""Run a command line through a shell."""

from pyplay.remote.module_utils import commands

OPTIONS = {
    "options": {
        "_raw_params": {"type": "str", "doc": "The command line in free form, passed to the shell unchanged."},
        "cmd": {"type": "str", "doc": "The command line, as a named option."},
        "argv": {"type": "list", "elements": "str", "doc": "The command as a list of words, each of which is quoted."},
        "executable": {"type": "path", "doc": "Absolute path of the shell; /bin/sh if unset."},
        "chdir": {"type": "path", "doc": "The directory to run in; `creates` and `removes` are relative to it."},
        "creates": {"type": "path", "doc": "Skip the command if this path or glob exists."},
        "removes": {"type": "path", "doc": "Skip the command unless this path or glob exists."},
        "stdin": {"type": "str", "doc": "Text for the command's standard input."},
        "stdin_add_newline": {"type": "bool", "default": True, "doc": "End `stdin` with a newline."},
        "strip_empty_ends": {"type": "bool", "default": True, "doc": "Strip trailing newlines from the output."},
    },
    "mutually_exclusive": [["_raw_params", "cmd", "argv"]],
    "required_one_of": [["_raw_params", "cmd", "argv"]],
    "free_form": True,
    "check_mode": "partial",
    "diff": False,
    "resource": {"kind": "path", "identity": ["creates", "removes"], "survey": "reading.Conditions"},
    "platforms": "posix",
    "returns": {
        "cmd": "The command line that was run.",
        "rc": "Exit status.",
        "stdout": "Standard output.",
        "stderr": "Standard error.",
        "start": "When the command started, in the host's local time.",
        "end": "When the command ended.",
        "delta": "How long the command took.",
    },
}


def run(module):
    """Run the command line, unless `creates` or `removes` shows that it is not needed."""
    return commands.run_in_shell(module)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
