"""Copy directory trees to or from the host with rsync."""

import os
import re
import shlex

from pyplay.remote.module_utils import files, pinning

OPTIONS = {
    "options": {
        "src": {"type": "path", "required": True, "doc": "The source; a trailing slash copies only its contents."},
        "dest": {"type": "path", "required": True, "doc": "The destination."},
        "mode": {
            "type": "str",
            "default": "push",
            "choices": ["pull", "push"],
            "doc": "Whether to push to the host or pull from it.",
        },
        "archive": {
            "type": "bool",
            "default": True,
            "doc": "Copy recursively, and preserve links, modes, times and owners (rsync --archive).",
        },
        "recursive": {"type": "bool", "doc": "Recurse into directories; defaults to `archive`."},
        "links": {"type": "bool", "doc": "Copy links as links; defaults to `archive`."},
        "perms": {"type": "bool", "doc": "Preserve modes; defaults to `archive`."},
        "times": {"type": "bool", "doc": "Preserve times; defaults to `archive`."},
        "owner": {"type": "bool", "doc": "Preserve owners; defaults to `archive`."},
        "group": {"type": "bool", "doc": "Preserve groups; defaults to `archive`."},
        "copy_links": {"type": "bool", "default": False, "doc": "Copy the targets of links."},
        "dirs": {"type": "bool", "default": False, "doc": "Copy directories without recursing into them."},
        "checksum": {"type": "bool", "default": False, "doc": "Compare contents, not times and sizes."},
        "compress": {"type": "bool", "default": True, "doc": "Compress during the transfer."},
        "existing_only": {"type": "bool", "default": False, "doc": "Do not create new files."},
        "delete": {"type": "bool", "default": False, "doc": "Remove files that are not in the source."},
        "partial": {"type": "bool", "default": False, "doc": "Keep partially transferred files."},
        "delay_updates": {"type": "bool", "default": True, "doc": "Put files in place at the end."},
        "dest_port": {"type": "int", "doc": "SSH port of the host."},
        "private_key": {"type": "path", "no_log": False, "doc": "SSH key to log in with."},
        "verify_host": {"type": "bool", "default": False, "doc": "Require a known host key."},
        "rsync_path": {"type": "str", "doc": "The rsync program on the host."},
        "rsync_timeout": {"type": "int", "default": 0, "doc": "I/O timeout in seconds; 0 for none."},
        "rsync_opts": {
            "type": "list",
            "elements": "str",
            "default": [],
            "doc": "Extra arguments for rsync, quoted as for a shell.",
        },
        "link_dest": {"type": "list", "elements": "str", "doc": "Hard-link to identical files in these directories."},
        "quiet": {"type": "bool", "default": False, "doc": "Do not list the copied files."},
        "set_remote_user": {"type": "bool", "default": True, "doc": "Log in as the connection's user."},
        "use_ssh_args": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "Pass the connection's SSH arguments to rsync's SSH.",
        },
        "ssh_connection_multiplexing": {"type": "bool", "default": False, "doc": "Share SSH's control connections."},
        "ssh_args": {
            "type": "str",
            "doc": "Extra arguments for SSH; with `use_ssh_args`, they default to the connection's.",
        },
        "_local_rsync_path": {"type": "path", "default": "rsync", "doc": "The rsync program to run."},
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "tree", "identity": ["dest", "src"], "survey": "tree.Synchronize"},
    "platforms": "posix",
    "returns": {
        "msg": "The output of rsync.",
        "rc": "The exit status of rsync.",
        "cmd": "The rsync command line.",
        "stdout_lines": "The lines of msg.",
    },
}

CHANGE_MARKER = "<<CHANGED>>"
# At -vv, rsync also lists what it leaves alone: a dot, the type of file, and no attribute.
_UNCHANGED = re.compile(r"\.\w {8}")
# With these options, rsync may have to follow links inside `dest`.
_OPTION_NEEDING_LINKS = re.compile(r"--(keep-dirlinks|(link|copy|compare)-dest|backup-dir)|-[A-Za-z]*K")
# The limit on rsync's output, which includes whatever the other side sends. This module may run on the controller, and
# a host must not be able to fill the controller's memory.
MAX_OUTPUT_BYTES = 1 << 27


def is_local(path):
    """Whether rsync looks for a path on this machine."""
    return ":" not in path.split("/", 1)[0]


def is_remote(path):
    """Whether rsync reaches a path over SSH."""
    head = path.split("/", 1)[0]
    return ":" in head and not path.startswith("rsync://") and "::" not in re.sub(r"\[.*\]", "", head)


def ssh_command(args):
    """Return the SSH command line for rsync's --rsh."""
    arguments = ["ssh"]
    if not args["ssh_connection_multiplexing"]:
        arguments += ["-S", "none"]
    if args["private_key"] is not None:
        arguments += ["-i", args["private_key"]]
    if args["dest_port"] is not None:
        arguments += ["-o", "Port=%d" % args["dest_port"]]
    if not args["verify_host"]:
        arguments += ["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=ERROR"]
    line = " ".join(shlex.quote(argument) for argument in arguments)
    return line + (" " + args["ssh_args"] if args["ssh_args"] else "")


def attribute_arguments(args):
    """Return the arguments that select which file attributes are preserved."""
    arguments = ["--archive"] if args["archive"] else []
    for name in ("recursive", "links", "perms", "times", "owner", "group"):
        if args["archive"] and args[name] is False:
            arguments.append("--no-" + name)
        elif not args["archive"] and args[name]:
            arguments.append("--" + name)
    return arguments


def precautions(args):
    """Return the arguments that keep another machine from sending devices, pipes and setuid programs."""
    if is_local(args["src"]) or "--super" in args["rsync_opts"] or "--fake-super" in args["rsync_opts"]:
        return []
    return ["--no-D", "--chmod=Fug-s"]


def build_argv(args, program, check):
    """Return the arguments for rsync."""
    arguments = [program]
    if args["delay_updates"]:
        arguments.append("--delay-updates")
    arguments.append("-F")
    arguments += ["--compress"] if args["compress"] else []
    arguments += ["--dry-run"] if check else []
    flags = (
        ("delete", "--delete-after"),
        ("existing_only", "--existing"),
        ("checksum", "--checksum"),
        ("copy_links", "--copy-links"),
        ("dirs", "--dirs"),
        ("partial", "--partial"),
    )
    arguments += [argument for name, argument in flags if args[name]]
    if args["rsync_timeout"]:
        arguments.append("--timeout=%d" % args["rsync_timeout"])
    arguments += attribute_arguments(args) + precautions(args)
    has_rsh = any(option.startswith("--rsh") for option in args["rsync_opts"])
    if not has_rsh and (is_remote(args["src"]) or is_remote(args["dest"])):
        arguments.append("--rsh=" + ssh_command(args))
    if args["rsync_path"]:
        arguments.append("--rsync-path=" + args["rsync_path"])
    arguments += args["rsync_opts"]
    if args["link_dest"]:  # rsync lists a new hard link only at -vv
        arguments += ["-H", "-vv"] + ["--link-dest=" + os.path.abspath(path) for path in args["link_dest"]]
    # A path that starts with "-" must not be read as an option.
    paths = ["./" + path if path.startswith("-") else path for path in (args["src"], args["dest"])]
    return arguments + ["--out-format=" + CHANGE_MARKER + "%i %n%L"] + paths


def quote_argument(argument):
    """Quote an argument for a shell line; an option's value is quoted separately."""
    name, equals, value = argument.partition("=")
    return name + equals + shlex.quote(value) if argument.startswith("--") and equals else shlex.quote(argument)


def protect_destination(args):
    """Return a `prepare` hook for `run_command` that keeps other users from redirecting `dest` while rsync runs.

    Returns None if `dest` is remote or needs no protection. See `module_utils.pinning`.
    """
    if not is_local(args["dest"]):
        return None
    if is_local(args["src"]):
        pinning.Pin(os.path.dirname(args["src"]))  # refuses a link that another user planted
    pin = pinning.Pin(args["dest"])
    source = os.path.join(files.absolute(args["src"]), "")
    needs_links = (
        source.startswith(pin.path + "/")
        or args["link_dest"]
        or any(map(_OPTION_NEEDING_LINKS.match, args["rsync_opts"]))
    )
    pin.blocks_links = not needs_links and (pin.shared or (pin.complete and pin.is_shared_below()))
    return pinning.enforcer([pin])


def check_options(module):
    """Fail if the options are invalid. Split `rsync_opts` into words as a shell would, as ansible.posix does."""
    args = module.args
    try:
        args["rsync_opts"] = shlex.split(" ".join(args["rsync_opts"]))
    except ValueError as error:
        module.fail("rsync_opts cannot be split into words: %s. Quote them as for a shell" % error)
    parent = os.path.join(os.path.abspath(os.path.dirname(args["dest"])), "")
    for path in args["link_dest"] or ():
        if is_remote(path):
            module.fail("link_dest must name directories on the receiving side, without a host")
        if is_local(args["dest"]) and parent.startswith(os.path.join(os.path.abspath(path), "")):
            module.fail("dest is inside the link_dest %s, so the links would nest without end" % path)


def lists_a_change(out):
    """Whether rsync's output has an entry for something that it has changed."""
    lines = out.split("\n")
    if any(line.startswith("created directory ") for line in lines):  # this is `dest`, which may have no entry
        return True
    entries = (line.partition(CHANGE_MARKER)[2] for line in lines)
    return any(entry and not _UNCHANGED.match(entry) for entry in entries)


def run(module):
    """Run rsync, and use its list of transferred files to decide whether anything changed."""
    args = module.args
    check_options(module)
    program = module.find_program(args["_local_rsync_path"], required=True)
    arguments = build_argv(args, program, module.check_mode)
    command_line = " ".join(quote_argument(argument) for argument in arguments)
    rc, out, err = module.run_command(arguments, max_output=MAX_OUTPUT_BYTES, prepare=protect_destination(args))
    if rc != 0:
        module.fail((err or out).strip(), rc=rc, cmd=command_line, stdout=out, stderr=err)
    output = "" if args["quiet"] else out.replace(CHANGE_MARKER, "")  # rsync's own --quiet would hide the changes
    result = {"changed": lists_a_change(out), "msg": output, "rc": rc, "cmd": command_line}
    result["stdout_lines"] = [line for line in output.splitlines() if line]
    if module.diff:
        result["diff"] = {"prepared": output}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
