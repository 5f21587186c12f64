"""Manage the keys that APT trusts, through apt-key."""

import os
import re

from pyplay.remote.module_utils import check_mode_predictions, files
from pyplay.remote.module_utils.module import missing_path
from pyplay.remote.module_utils.packaging import openpgp

TRAITS = {"touches": {"database": "packages"}}
OPTIONS = {
    "options": {
        "id": {"type": "str", "blank_unset": True, "doc": "The key's id (8 or 16 digits) or fingerprint."},
        "data": {"type": "str", "doc": "The key itself."},
        "file": {"type": "path", "doc": "A key file on the host."},
        "url": {"type": "str", "doc": "The URL to fetch the key from."},
        "keyserver": {"type": "str", "doc": "Key server to fetch the key from; needs id."},
        "keyring": {"type": "path", "doc": "The keyring file; APT's default keyring if unset."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate, for a URL."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether to trust the key.",
        },
    },
    "mutually_exclusive": [["data", "file", "keyserver", "url"]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "apt_key", "identity": ["id", "keyring"], "survey": "repository.AptKey"},
    "undo": {"remove": {"state": "absent", "id": "{name}"}, "options": ["keyring"]},
    "platforms": "debian",
    "returns": {
        "before": "The key ids before the task.",
        "after": "The key ids after a change.",
        "id": "The value of `id`, or the id that was read from the key.",
        "key_id": "The same id in upper case, without 0x.",
        "fp": "The id's last 16 digits.",
        "short_id": "The id's last 8 digits.",
    },
}

KEY_SERVER_ATTEMPTS = 5  # one key server name covers many servers, and some do not answer


class AptKey:
    """Runs the apt-key program on the task's keyring."""

    def __init__(self, module):
        """Find the program; raises ModuleFailed."""
        self.module = module
        self.argv = [module.find_program("apt-key", required=True)]
        if module.args["keyring"]:
            self.argv += ["--keyring", module.args["keyring"]]

    def call(self, arguments, stdin=None, check=True):
        """Run apt-key with `arguments`, and return (rc, stdout, stderr)."""
        quiet = {"APT_KEY_DONT_WARN_ON_DANGEROUS_USAGE": "1"}
        return self.module.run_command(self.argv + arguments, stdin=stdin, environment=quiet, check=check)

    def keys(self):
        """Return the ids (16 digits) of all keys and subkeys."""
        if self.module.args["keyring"] and not os.path.exists(self.module.args["keyring"]):
            return []
        _, out, _ = self.call(["adv", "--list-public-keys", "--with-colons"])
        lines = [line.split(":") for line in out.splitlines()]
        return [fields[4] for fields in lines if fields[0] in ("pub", "sub")]


def shorten_ids(keys, length):
    """Return the last `length` digits of each key id, so that they can be compared with the task's id."""
    return [identity[-length:] for identity in keys]


def load_key(module):
    """Return the key's bytes and where they came from, or (None, "") if the task gives only an id."""
    args = module.args
    if args["data"] is not None:
        return args["data"].encode("utf-8"), "data"
    if args["file"] is not None:
        try:
            return files.read_bytes(args["file"]), args["file"]
        except OSError as error:
            module.fail(
                "cannot read the key %s: %s" % (args["file"], error.strerror or error),
                lacks=missing_path(error, args["file"]),
            )
    if args["url"] is not None:
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # needed only for URLs

        try:
            request = urls.Request(args["url"], validate_certs=args["validate_certs"])
            return urls.content(request), args["url"]
        except (urls.RequestFailed, OSError) as error:
            module.fail("cannot fetch the key %s: %s" % (args["url"], error))
    return None, ""


def add(module, program, data, wanted):
    """Import the key's bytes `data`. If `data` is None, fetch the key with the id `wanted` from the key server."""
    if data is not None:
        program.call(["add", "-"], stdin=data)
        return
    server = module.args["keyserver"]
    proxies = [os.environ.get(name) for name in ("HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy")]
    options = ["adv", "--no-tty", "--keyserver", server]
    options += ["--keyserver-options", "http-proxy=" + next(filter(None, proxies))] if any(proxies) else []
    for _ in range(KEY_SERVER_ATTEMPTS):
        rc, out, err = program.call(options + ["--recv", wanted], check=False)
        if rc == 0:
            return
    text = (err or out).strip()
    module.fail("cannot fetch the key %s from %s: %s" % (wanted, server, text), rc=rc, stdout=out, stderr=err)


def run(module):
    """Bring the key into the wanted state."""
    args = module.args
    if args["keyserver"] is not None and args["id"] is None:
        module.fail("keyserver needs id")
    if args["keyring"] == "":
        module.fail("keyring is empty: name a file, or omit it to trust the key for all sources")
    wanted_id = args["id"]
    data, origin = (None, "") if wanted_id is not None else load_key(module)
    if data is not None:
        try:
            wanted_id = openpgp.keys_in(data)[0].key_id
        except ValueError as error:
            module.fail("there is no key in %s: %s" % (origin, error))
    wanted = re.sub(r"^0X", "", (wanted_id or "").strip().upper())
    if not re.match(r"([0-9A-F]{8}|[0-9A-F]{16,})$", wanted):
        module.fail("%r is not a key id" % (wanted_id,), id=wanted_id)
    program = AptKey(module)
    length = 8 if len(wanted) == 8 else 16
    fingerprint = wanted[-16:]
    before = shorten_ids(program.keys(), length)
    result = {"changed": False, "before": before, "id": wanted_id, "key_id": wanted}
    result.update(short_id=wanted[-8:], fp=fingerprint)
    present = any(fingerprint.endswith(key_id) or key_id.endswith(fingerprint) for key_id in before)
    if present == (args["state"] == "present"):
        return result
    result["changed"] = True
    if args["state"] == "present" and data is None and args["keyserver"] is None:
        data, origin = load_key(module)
        text = "the key %s is not installed; provide it with data, file, url or keyserver" % wanted_id
        if data is None and not check_mode_predictions.only_warns(module, "fail: " + text):
            module.fail(text, **result)
    if module.check_mode:
        return result
    if args["state"] == "present":
        add(module, program, data, wanted)
    else:
        program.call(["del", fingerprint])
        program.call(["adv", "--list-public-keys"])  # apt-key deletes a keyring with its last key; this makes it anew
    result["after"] = shorten_ids(program.keys(), length)
    is_present = any(fingerprint.endswith(key_id) or key_id.endswith(fingerprint) for key_id in result["after"])
    if is_present != (args["state"] == "present"):
        verb = "added" if args["state"] == "present" else "removed"
        module.fail("the key was not %s; is %s the id of a subkey, or of another key?" % (verb, wanted_id), **result)
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
