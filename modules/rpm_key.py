"""Manage the keys that rpm trusts."""

import os
import re

from pyplay.remote.module_utils import files, scratch
from pyplay.remote.module_utils.packaging import openpgp

TRAITS = {"touches": {"database": "packages"}}
OPTIONS = {
    "options": {
        "key": {"type": "str", "required": True, "no_log": False, "doc": "A URL, a file on the host, or a key id."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether to trust the key.",
        },
        "fingerprint": {"type": "list", "elements": "str", "doc": "Fingerprints that the key must all have."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate, for a URL."},
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "rpm_key", "identity": ["key"], "survey": "repository.RpmKey"},
    "undo": {"remove": {"state": "absent", "key": "{name}"}, "options": []},
    "platforms": "redhat",
    "returns": {"changed": "Whether rpm's keys changed."},
}


def load_key(module):
    """Return the content of the URL or file in the `key` option, or None if the option is a key id."""
    key = module.args["key"]
    if "://" in key:
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # needed only for URLs

        try:
            request = urls.Request(key, validate_certs=module.args["validate_certs"])
            return urls.content(request)
        except (urls.RequestFailed, OSError) as error:
            module.fail("cannot fetch %s: %s" % (key, error))
    if os.path.isfile(key):
        try:
            return files.read_bytes(key)
        except OSError as error:
            module.fail("cannot read %s: %s" % (key, error.strerror or error))
    return None


def parse_key_id(module):
    """Return the key id that the option names."""
    text = re.sub(r"^0X", "", module.args["key"].replace(" ", "").upper())
    if not re.match(r"[0-9A-F]{8,}$", text):
        key = module.args["key"]
        module.fail("%s is neither a URL, a file nor a key id" % key, lacks=("path", key))
    return text


def name_of(key):
    """Return the digits by which rpm knows a key."""
    return key.fingerprint if key.version > 4 else key.key_id


def installed_key_packages(module, rpm, wanted):
    """Return the names of the gpg-pubkey packages that hold the key `wanted`.

    rpm names such a package after the key's id or, since rpm 6.0, after its fingerprint.
    """
    rc, out, _ = module.run_command([rpm, "-q", "gpg-pubkey", "--qf", "%{NAME}-%{VERSION}-%{RELEASE}\\n"])
    keys = []
    for line in out.splitlines() if rc == 0 else []:
        package_id = line.split("-")[2].upper() if line.count("-") > 2 else ""
        if package_id and (wanted.endswith(package_id) or package_id.endswith(wanted)):
            armored = module.run_command([rpm, "-q", line, "--qf", "%{DESCRIPTION}"], binary=True)[1]
            if len(wanted) <= len(package_id) or openpgp.keys_in(armored)[0].fingerprint.endswith(wanted):
                keys.append(line)
    return keys


def run(module):
    """Bring the key into the wanted state."""
    args = module.args
    rpm = module.find_program("rpm", required=True)
    data = load_key(module)
    if data is None:
        wanted, keys = parse_key_id(module), []
    else:
        try:
            keys = openpgp.keys_in(data)
        except ValueError as error:
            module.fail("%s is not a public key: %s" % (args["key"], error))
        wanted = name_of(keys[0])
    module.notes["key"] = wanted
    packages = installed_key_packages(module, rpm, wanted)
    if args["state"] == "absent":
        if packages and not module.check_mode:
            module.run_command([rpm, "--erase", "--allmatches"] + packages, check=True)
        return {"changed": bool(packages)}
    # The first key decides whether the file is imported, but rpm then trusts all of them.
    others = {name_of(key) for key in keys if not key.subkey} - {wanted}
    module.notes["others"] = {name: bool(installed_key_packages(module, rpm, name)) for name in others}
    if packages:
        return {"changed": False}
    if data is None:
        module.fail("the key %s is not installed; to import it, set key to a URL or a file" % args["key"])
    if args["fingerprint"]:
        expected = {text.replace(" ", "").upper() for text in args["fingerprint"]}
        first_block = b"".join(data.partition(b"-----END PGP PUBLIC KEY BLOCK-----")[:2])
        actual = [key.fingerprint for key in openpgp.keys_in(first_block)]
        if not expected.issubset(actual):
            missing = ", ".join(sorted(expected.difference(actual)))
            module.fail("the fingerprints of the key and its subkeys are %s, not %s" % (", ".join(actual), missing))
    if not module.check_mode:
        import tempfile  # noqa: PLC0415  # needed only to import a key

        with tempfile.NamedTemporaryFile(prefix=".pyplay-", dir=scratch.directory()) as stream:
            stream.write(data)
            stream.flush()
            module.run_command([rpm, "--import", stream.name], check=True)
    return {"changed": True}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
