"""Copy trees with rsync. The controller decides which side is remote."""

import os
import re
import shlex

from pyplay.remote.module_utils import pinning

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
        "archive": {"type": "bool", "default": True, "doc": "Copy trees with links, modes, times, owners and devices."},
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
        "rsync_opts": {"type": "list", "elements": "str", "default": [], "doc": "Extra arguments for rsync."},
        "link_dest": {"type": "list", "elements": "str", "doc": "Hard-link to identical files in these directories."},
        "quiet": {"type": "bool", "default": False, "doc": "Do not list the copied files."},
        "set_remote_user": {"type": "bool", "default": True, "doc": "Log in as the connection's user."},
        "use_ssh_args": {"type": "bool", "default": False, "doc": "Use the configured SSH arguments."},
        "ssh_connection_multiplexing": {"type": "bool", "default": False, "doc": "Share SSH's control connections."},
        "ssh_args": {"type": "str", "doc": "Extra arguments for SSH, set by use_ssh_args."},
        "_local_rsync_path": {"type": "path", "default": "rsync", "doc": "The rsync program to run."},
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "tree", "identity": ["dest", "src"], "survey": "tree.Synchronize"},
    "platforms": "posix",
    "returns": {
        "msg": "The output of rsync.",
        "rc": "The exit status.",
        "cmd": "The command.",
        "stdout_lines": "The lines of msg.",
    },
}

MARK = "<<CHANGED>>"
_FOLLOWS = re.compile(r"--(keep-dirlinks|(link|copy|compare)-dest|backup-dir)|-[A-Za-z]*K")  # may need links in dest
MOST_OUTPUT = 1 << 27  # bytes: rsync passes on whatever the other side writes, and this may be the controller


def is_remote(path):
    """Whether rsync reaches a path over SSH."""
    head = path.split("/", 1)[0]
    return ":" in head and not path.startswith("rsync://") and "::" not in re.sub(r"\[.*\]", "", head)


def ssh_words(args):
    """Return the command line of SSH."""
    words = ["ssh"]
    if not args["ssh_connection_multiplexing"]:
        words += ["-S", "none"]
    if args["private_key"] is not None:
        words += ["-i", args["private_key"]]
    if args["dest_port"] is not None:
        words += ["-o", "Port=%d" % args["dest_port"]]
    if not args["verify_host"]:
        words += ["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=ERROR"]
    line = " ".join(shlex.quote(word) for word in words)
    return line + (" " + args["ssh_args"] if args["ssh_args"] else "")


def attributes(args):
    """Return the arguments that select which file attributes are preserved."""
    words = ["--archive"] if args["archive"] else []
    for name in ("recursive", "links", "perms", "times", "owner", "group"):
        if args["archive"] and args[name] is False:
            words.append("--no-" + name)
        elif not args["archive"] and args[name]:
            words.append("--" + name)
    return words


def command(args, program, check):
    """Return the arguments for rsync."""
    words = [program]
    if args["delay_updates"]:
        words.append("--delay-updates")
    words.append("-F")
    words += ["--compress"] if args["compress"] else []
    words += ["--dry-run"] if check else []
    flags = (
        ("delete", "--delete-after"),
        ("existing_only", "--existing"),
        ("checksum", "--checksum"),
        ("copy_links", "--copy-links"),
        ("dirs", "--dirs"),
        ("partial", "--partial"),
    )
    words += [word for name, word in flags if args[name]]
    if args["rsync_timeout"]:
        words.append("--timeout=%d" % args["rsync_timeout"])
    words += attributes(args)
    if is_remote(args["src"]) or is_remote(args["dest"]):
        words.append("--rsh=" + ssh_words(args))
    if args["rsync_path"]:
        words.append("--rsync-path=" + args["rsync_path"])
    words += ["--link-dest=" + path for path in args["link_dest"] or ()]
    words += args["rsync_opts"]
    if args["quiet"]:
        words.append("--quiet")
    paths = ["./" + path if path.startswith("-") else path for path in (args["src"], args["dest"])]  # never options
    return words + ["--out-format=" + MARK + "%i %n%L"] + paths


def spell(word):
    """Quote an argument for a shell line; an option's value is quoted separately."""
    name, equals, value = word.partition("=")
    return name + equals + shlex.quote(value) if word.startswith("--") and equals else shlex.quote(word)


def view_of(args):
    """Return what keeps other users from redirecting a `dest` on this machine, or None."""
    if ":" in args["dest"].split("/", 1)[0]:
        return None
    pin = pinning.Pin(args["dest"])
    source = os.path.join(os.path.abspath(args["src"]), "")
    follows = source.startswith(pin.path + "/") or args["link_dest"] or any(map(_FOLLOWS.match, args["rsync_opts"]))
    pin.blocks_links = not follows and (pin.shared or (pin.complete and pin.is_shared_below()))
    return pinning.enforcer([pin])


def run(module):
    """Copy, and tell from rsync's list whether anything changed."""
    args = module.args
    if any(map(is_remote, args["link_dest"] or ())):
        module.fail("link_dest must name directories on the receiving side, without a host")
    program = module.find_program(args["_local_rsync_path"], required=True)
    words = command(args, program, module.check_mode)
    shown = " ".join(spell(word) for word in words)
    rc, out, err = module.run_command(words, max_output=MOST_OUTPUT, prepare=view_of(args))
    if rc != 0:
        module.fail((err or out).strip(), rc=rc, cmd=shown, stdout=out, stderr=err)
    clean = out.replace(MARK, "")
    result = {"changed": MARK in out, "msg": clean, "rc": rc, "cmd": shown}
    result["stdout_lines"] = [line for line in clean.splitlines() if line]
    if module.diff:
        result["diff"] = {"prepared": clean}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
