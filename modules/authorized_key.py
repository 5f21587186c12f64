"""Manage the SSH keys that may log in as a user."""

import os
import pwd
import re

from pyplay.remote.module_utils import directories, file_attributes, files, labels, modes, replacing

TRAITS = {
    "collection": "ansible.posix",
    "makes": ("path",),
    "touches": {"database": "accounts"},
    "named_by": ("authorized_key", "user"),
}
OPTIONS = {
    "options": {
        "user": {"type": "str", "required": True, "doc": "The user whose keys to manage."},
        "key": {
            "type": "str",
            "required": True,
            "nullable": True,
            "doc": "Public keys, one per line, or a URL to fetch them from. Null stands for none.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the keys should be present.",
        },
        "path": {"type": "path", "doc": "The file to edit; defaults to the user's ~/.ssh/authorized_keys."},
        "manage_dir": {
            "type": "bool",
            "default": True,
            "doc": "Create the file's directory, and set its owner and mode.",
        },
        "key_options": {"type": "str", "doc": "SSH options to put before each key, such as no-pty."},
        "exclusive": {"type": "bool", "default": False, "doc": "Remove all other keys."},
        "comment": {"type": "str", "doc": "A comment that replaces each key's own comment."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate, for a URL."},
        "follow": {"type": "bool", "default": False, "doc": "If `path` is a link, follow it instead of replacing it."},
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "authorized_key", "identity": ["user", "path", "key"], "survey": "ssh.AuthorizedKeys"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {
        "keyfile": "The path of the authorized_keys file.",
        "key": "The value of the option.",
        "exclusive": "The value of the option.",
    },
}

_KEY_TYPE = re.compile(r"(ssh-|ecdsa-|sk-)[\w@.-]+$")


class Key:
    """One line of an authorized_keys file: its options, key type (`kind`), Base64 data and comment."""

    __slots__ = ("comment", "data", "kind", "options")

    def __init__(self, options, kind, data, comment):
        """Initialize with the four parts; options and comment may be empty."""
        self.options, self.kind, self.data, self.comment = options, kind, data, comment

    def line(self):
        """Return the key as a line of authorized_keys. Without a comment it ends in a space, as in ansible.posix."""
        return "%s%s %s %s" % (self.options + " " if self.options else "", self.kind, self.data, self.comment)

    def matches(self, other):
        """Whether `other` has the same type, comment and options. The order of the options does not matter."""
        mine, theirs = (sorted(re.findall(r'(?:[^,"]|"(?:\\.|[^"\\])*")+', key.options)) for key in (self, other))
        return (self.kind, self.comment, mine) == (other.kind, other.comment, theirs)


def split_words(line):
    """Split a line on white space outside quotes."""
    return re.findall(r'(?:[^\s"\\]|\\.|"(?:\\.|[^"\\])*")+', line)


def parse(line):
    """Parse a line; return None for comments, empty lines and anything else that is not a key. Source: sshd(8)."""
    if not line.strip() or line.lstrip().startswith("#"):
        return None
    words = split_words(line)
    for index, word in enumerate(words[:-1]):
        if _KEY_TYPE.match(word):
            rest = line.split(words[index + 1], 1)[1].strip()
            return Key(" ".join(words[:index]), word, words[index + 1], rest)
    return None


def locate_file(module):
    """Return the path of the authorized_keys file and the user's passwd entry.

    A missing user is an error, except in check mode when the `path` option is set. The entry is then None.
    """
    args = module.args
    try:
        entry = pwd.getpwnam(args["user"])
    except KeyError:
        if module.check_mode and args["path"] is not None:
            return args["path"], None
        module.fail("the user %s does not exist" % args["user"], lacks=("user", args["user"]))
    path = args["path"] or os.path.join(entry.pw_dir, ".ssh", "authorized_keys")
    return (os.path.realpath(path) if args["follow"] else path), entry


def requested_keys(module):
    """Return the keys in the `key` option, downloading them if the option is a URL."""
    args = module.args
    if args["key"] is None and args["exclusive"]:
        module.fail("key is null, so exclusive would remove all keys; to do that, pass an empty text")
    text = args["key"] = args["key"] or ""
    if text.startswith(("http://", "https://", "ftp://", "file://")):
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # needed only for URLs

        try:
            request = urls.Request(text, validate_certs=args["validate_certs"])
            text = urls.content(request).decode("utf-8", "replace")
        except (urls.RequestFailed, OSError) as error:
            module.fail("cannot fetch %s: %s" % (args["key"], error))
    keys = []
    for line in text.splitlines():
        key = parse(line)
        if key is None:
            if line.strip() and not line.lstrip().startswith("#"):
                module.fail("not a valid public key: %s" % line)
            continue
        if args["key_options"] is not None:
            key.options = args["key_options"]
        if args["comment"] is not None:
            key.comment = args["comment"]
        keys.append(key)
    return keys


def edit(lines, requested, args):
    """Return the file's `lines` with the `requested` keys added, updated or removed.

    As in ansible.posix, a key whose options or comment differ moves to the end, and `exclusive` also removes what is
    not a key. A key that is requested in two forms always moves.
    """
    present = args["state"] == "present"
    wanted, ambiguous = {}, set()
    for key in requested:
        if key.data in wanted and not key.matches(wanted[key.data]):
            ambiguous.add(wanted.pop(key.data).data)
        wanted[key.data] = key
    kept, missing = [], dict(wanted) if present else {}
    for line in lines:
        key = parse(line)
        if key is None or key.data not in wanted:
            if not (present and args["exclusive"]):
                kept.append(line)
        elif present and key.matches(wanted[key.data]) and key.data not in ambiguous:
            kept.append(line)
            missing.pop(key.data, None)
    if len(kept) == len(lines) and not missing:
        return lines
    return kept + [key.line() for key in missing.values()]


def update(module, path, entry, requested, directory, prepare):
    """Edit the file at `path`, and return (changed, text before, text after).

    `entry` is the user's passwd entry. `directory` is a file descriptor for the parent of `path`, or None if the parent
    does not exist. `prepare` is called before the file is written.
    """
    args = module.args
    try:
        original, data = (None, None) if directory is None else directories.read_for(entry, path, directory)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error))
    before = (data or b"").decode("utf-8", "surrogateescape")
    old_lines = files.lines_of(before)
    lines = edit(old_lines, requested, args)
    after = "".join(line + "\n" for line in lines)
    # As in ansible.posix, a key that moves to where it was is a change. For a plan, the write must have an effect.
    changed = lines is not old_lines
    if changed and module.terms is not None and after == before:
        changed = not has_final_attributes(module, entry, original, directory)
    attributes = (
        file_attributes.WantedAttributes(mode=0o600)
        if entry is None
        else file_attributes.WantedAttributes(entry.pw_uid, entry.pw_gid, 0o600)
    )
    if changed and not module.check_mode:
        prepare()
        with replacing.Replacement(path, attributes, False, original, directory) as new:
            new.write(after.encode("utf-8", "surrogateescape"))
            new.commit()
    return changed, before, after


def has_final_attributes(module: object, entry: object, original: object, directory: int) -> bool:
    """Whether writing the file would leave its owner and mode as they are, and those of its directory."""
    if entry is None or original is None or original.data is None:
        return False
    wanted_modes = {original.fd: 0o600, directory: 0o700} if module.args["manage_dir"] else {original.fd: 0o600}
    for fd, mode in wanted_modes.items():
        status = os.fstat(fd)
        if (status.st_uid, status.st_gid, status.st_mode & 0o7777) != (entry.pw_uid, entry.pw_gid, mode):
            return False
    return True


def open_directory(module, path, create=None):
    """Return the directory of the file at `path` as a `UserDirectory`. Raises ModuleFailed.

    If `create` is given, a missing directory is created with those attributes.
    """
    parent = os.path.dirname(path)
    try:
        return directories.UserDirectory(os.path.realpath(parent) if module.args["follow"] else parent, create)
    except OSError as error:
        return module.fail("cannot use the directory %s: %s" % (parent, error.strerror or error))


def prepare_directory(module, path, entry):
    """With `manage_dir`, create the file's directory if needed, and set its owner and mode."""
    if entry is not None and module.args["manage_dir"] and module.args["state"] == "present":
        attributes = file_attributes.WantedAttributes(entry.pw_uid, entry.pw_gid, 0o700)
        with open_directory(module, path, attributes.copy_with(context=labels.POLICY_CONTEXT)) as directory:
            file_attributes.apply(".", attributes, False, os.path.dirname(path), directory)


def run(module):
    """Bring the keys into the wanted state. As in Ansible, owners and modes are set only if a key changes."""
    args = module.args
    path, entry = locate_file(module)
    requested = requested_keys(module)
    target = os.path.realpath(path) if args["follow"] else path
    module.lock(path)
    creates = args["state"] == "present" and requested and not module.check_mode
    if creates and not os.path.isdir(os.path.dirname(path)):
        prepare_directory(module, path, entry)
    with open_directory(
        module, target, file_attributes.WantedAttributes(mode=0o777 & ~modes.current_umask()) if creates else None
    ) as directory:
        changed, before, after = update(
            module, target, entry, requested, directory, lambda: prepare_directory(module, path, entry)
        )
    module.notes["content"] = after
    result = dict(args, changed=changed, keyfile=path)
    if args["path"] and os.path.exists(args["path"]):
        result.update(files.describe(args["path"]))
    if module.diff and after != before:
        result["diff"] = {"before": before, "after": after, "before_header": path, "after_header": path}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
