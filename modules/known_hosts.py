"""Manage the keys of SSH servers in a known_hosts file."""

import base64
import hashlib
import hmac
import os

from pyplay.remote.module_utils import files, parents, replacing
from pyplay.remote.module_utils.host_key_lines import matches_host, parse

TRAITS = {"makes": ("path",), "touches": {"writes": ("path",)}}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "required": True,
            "aliases": ["host"],
            "doc": "The server; use [name]:port for a non-default port.",
        },
        "key": {"type": "str", "doc": "The known_hosts line, as ssh-keyscan prints it."},
        "path": {"type": "path", "default": "~/.ssh/known_hosts", "doc": "The known_hosts file to edit."},
        "hash_host": {"type": "bool", "default": False, "doc": "Hash the host name."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the key should be present.",
        },
    },
    "required_if": [["state", "present", ["key"]]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "known_host", "identity": ["path", "name", "key"], "survey": "ssh.KnownHost"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {"name": "The server.", "key": "The key.", "path": "The known_hosts file."},
}


def hash_name(name):
    """Return a server's name hashed with a new salt."""
    salt = os.urandom(20)
    digest = hmac.new(salt, name.encode(), hashlib.sha1).digest()
    return "|1|%s|%s" % (base64.b64encode(salt).decode(), base64.b64encode(digest).decode())


def requested_lines(module):
    """Return each line to write for the `key` option, with its parts (see `parse`). ssh-keyscan prints several.

    Fails if none of them is for the server `name`.
    """
    name, requested = module.args["name"], []
    for text in map(str.strip, module.args["key"].split("\n")):
        parsed = parse(text)
        if parsed is None:
            continue
        if module.args["hash_host"] and matches_host(parsed[1], name) and not parsed[1].startswith("|1|"):
            words = text.split(None, 2 if parsed[0] else 1)
            requested.append((" ".join(([parsed[0]] if parsed[0] else []) + [hash_name(name), words[-1]]), parsed))
        else:
            requested.append((text, parsed))
    if not requested:
        module.fail("key must be a known_hosts line: names, key type and key", rc=1)
    if not any(matches_host(parsed[1], name) for _, parsed in requested):
        module.fail("the key is for %s, not for %s" % (requested[0][1][1], name), rc=1)
    return requested


def edit(module, lines):
    """Return the new lines of the file."""
    args = module.args
    if args["state"] == "absent" and not args["key"]:
        return [line for line in lines if not _should_remove(parse(line), args["name"], None)]
    requested = requested_lines(module)
    own = [wanted for _, wanted in requested if matches_host(wanted[1], args["name"])]
    if args["state"] == "absent":
        return [line for line in lines if not any(_should_remove(parse(line), args["name"], each) for each in own)]
    for text, wanted in requested:
        if wanted in own:
            lines = with_key(lines, args, text, wanted, own)
        elif wanted not in map(parse, lines):
            lines = lines + [text]
    return lines


def with_key(lines, args, text, wanted, own):
    """Return `lines` with the line `text`, whose parts are `wanted`, in place of the server's keys of that type.

    `own` holds the parts of all the server's keys that the task names. Those stay.
    """
    result = []
    for line in lines:
        parts = parse(line)
        if parts is None or not matches_host(parts[1], args["name"]) or parts[2] != wanted[2]:
            result.append(line)
        elif _is_same_key(parts, wanted):
            is_hashed = parts[1].startswith("|1|")
            if is_hashed == args["hash_host"] and (is_hashed or parts[1] == wanted[1]):
                return lines
        elif parts[0] or any(_is_same_key(parts, each) for each in own):
            result.append(line)  # also keep @revoked lines, and other @cert-authority lines for the server
    return result + [text]


def _should_remove(parts, name, wanted):
    """Whether to remove the parsed line `parts` for state=absent.

    If the task gives a key (`wanted`), the server's key of that type is removed. Otherwise all of the server's lines
    are removed. A line with a marker such as @revoked is removed only if it is the given one.
    """
    if parts is None or not matches_host(parts[1], name):
        return False
    if wanted is None:
        return not parts[0]
    return _is_same_key(parts, wanted) if parts[0] or wanted[0] else parts[2] == wanted[2]


def _is_same_key(parts, wanted):
    """Whether two lines have the same marker, key type and key."""
    return (parts[0], parts[2], parts[3]) == (wanted[0], wanted[2], wanted[3])


def run(module):
    """Bring the key into the wanted state."""
    args = module.args
    path = args["path"]
    module.lock(path)
    try:
        original = replacing.Original(path)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error))
    before, exists = original.text(), original.data is not None
    lines = files.lines_of(before)
    new = edit(module, lines)
    changed = new != lines
    after = "".join(line + "\n" for line in new)
    if changed and not module.check_mode:
        parents.make_directories(os.path.dirname(path), 0o700)
        replacing.replace_content(
            path,
            after.encode("utf-8", "surrogateescape"),
            original=original,
            follow=False,  # as in ansible-core
            moved_from=os.path.dirname(path),
        )
    result = {"changed": changed, "name": args["name"], "key": args["key"], "path": path, "state": args["state"]}
    result["hash_host"] = args["hash_host"]
    if "host" in module.raw_args:
        result["host"] = args["name"]
    header = path if exists else "/dev/null"
    result["diff"] = {"before": before, "after": after, "before_header": header, "after_header": path}
    if os.path.exists(path):
        result.update(files.describe(path))
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
