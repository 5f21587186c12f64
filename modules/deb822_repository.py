"""Manage an APT source in deb822 format (.sources)."""

import os
import re

from pyplay.remote.module_utils import file_attributes, files, parents, replacing
from pyplay.remote.module_utils.packaging import openpgp

TRAITS = {"touches": {"database": "packages"}, "named_by": ("repository", "name")}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "blank_unset": True,
            "required": True,
            "doc": "Name of the source; the files are named after it.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the source should be present.",
        },
        "types": {
            "type": "list",
            "elements": "str",
            "default": ["deb"],
            "choices": ["deb", "deb-src"],
            "doc": "Binary or source packages.",
        },
        "uris": {"type": "list", "elements": "str", "doc": "The repository's URIs."},
        "suites": {"type": "list", "elements": "str", "doc": "Releases, or a path that ends with a slash."},
        "components": {"type": "list", "elements": "str", "doc": "Components of the release, such as main."},
        "architectures": {"type": "list", "elements": "str", "doc": "Architectures to fetch."},
        "enabled": {"type": "bool", "doc": "Whether the repository is enabled."},
        "signed_by": {
            "type": "str",
            "doc": "The repository's signing key: a URL, a path on the host, fingerprints, or an armored key.",
        },
        "trusted": {"type": "bool", "doc": "Accept packages without checking signatures."},
        "languages": {"type": "list", "elements": "str", "doc": "Languages of descriptions to fetch."},
        "targets": {"type": "list", "elements": "str", "doc": "Index targets to fetch."},
        "include": {"type": "list", "elements": "str", "doc": "Use only these packages (APT 3.1)."},
        "exclude": {"type": "list", "elements": "str", "doc": "Never use these packages (APT 3.1)."},
        "pdiffs": {"type": "bool", "doc": "Update indexes with diffs."},
        "by_hash": {"type": "bool", "doc": "Fetch indexes by their hash."},
        "allow_insecure": {"type": "bool", "doc": "Allow an unsigned repository."},
        "allow_weak": {"type": "bool", "doc": "Allow weak digests."},
        "allow_downgrade_to_insecure": {"type": "bool", "doc": "Allow a repository that is no longer signed."},
        "check_valid_until": {"type": "bool", "doc": "Refuse a Release file that is too old."},
        "check_date": {"type": "bool", "doc": "Compare dates with this host's clock."},
        "date_max_future": {"type": "int", "doc": "Seconds that a Release file's date may be in the future."},
        "inrelease_path": {"type": "str", "doc": "Path of InRelease, relative to its usual location."},
        "mode": {"type": "raw", "default": "0644", "null_counts": True, "doc": "Mode of the file."},
        "install_python_debian": {"type": "bool", "default": False, "doc": "No effect: no extra package is needed."},
    },
    "mutually_exclusive": [["include", "exclude"]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "path", "identity": ["name"], "survey": "repository.Deb822"},
    "undo": {"remove": True, "restore": True},
    "platforms": "debian",
    "returns": {
        "repo": "The text of the .sources file.",
        "dest": "The path of the .sources file.",
        "key_filename": "The path of the downloaded key.",
    },
}

SOURCES = "/etc/apt/sources.list.d"
KEYRINGS = "/etc/apt/keyrings"
_OPTIONS_WITHOUT_FIELD = ("state", "mode", "install_python_debian")
_FIELD_NAMES = {"name": "X-Repolib-Name", "uris": "URIs"}


def field_name(option):
    """Return an option's field name, such as `Signed-By` for `signed_by`. Source: deb822 in sources.list(5)."""
    return _FIELD_NAMES.get(option) or "-".join(word.capitalize() for word in option.split("_"))


def format_value(value):
    """Return an option's value as the text of a deb822 field."""
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, list):
        return " ".join(value)
    text = str(value).strip()
    if "\n" in text:
        lines = [line.strip() or "." for line in text.splitlines()]
        return "".join("\n    " + line for line in lines)
    return text


def source_text(args, signed_by):
    """Return the file's text."""
    lines = []
    for option in sorted(args):
        value = signed_by if option == "signed_by" else args[option]
        if option not in _OPTIONS_WITHOUT_FIELD and value is not None:
            text = format_value(value)
            lines.append(field_name(option) + (":" if text[:1] in ("", "\n") else ": ") + text)
    return "".join(line + "\n" for line in lines)


def slug(name):
    """Return the name of the source's files, without their suffix. Those from an older ansible-core keep theirs."""
    old = re.sub(r"[^a-z0-9-]", "", re.sub(r"[_\s]+", "-", name.lower()))
    if os.path.exists(os.path.join(SOURCES, old + ".sources")):
        return old
    return re.sub(r"[\s/]", "-", name.strip())


def fetch_key(module, url):
    """Return the content of the key at `url`."""
    from pyplay.remote.module_utils import urls  # noqa: PLC0415  # needed only for URLs

    try:
        return urls.content(urls.Request(url))
    except (urls.RequestFailed, OSError) as error:
        return module.fail("cannot fetch the key %s for signed_by: %s" % (url, error))


def read_original(module, path):
    """Return a file that is to be replaced, as `replacing.Original`."""
    try:
        return replacing.Original(path)
    except OSError as error:
        return module.fail("cannot read %s: %s" % (path, error.strerror or error))


def store_key(module, base):
    """If `signed_by` is a URL, download the key into the keyring directory, under the file name `base`.

    Returns (the value for Signed-By, the key file's path or None, whether the key file changed).
    """
    value = module.args["signed_by"]
    if value is None or not re.match(r"[a-z][a-z+.-]*://", value):
        return value, None, False
    data = module.notes["key"] = fetch_key(module, value)
    path = os.path.join(KEYRINGS, base + (".asc" if openpgp.is_armored(data) else ".gpg"))
    original = read_original(module, path)
    wanted = file_attributes.WantedAttributes(mode="0644")
    if original.data == data:
        return path, path, bool(original.apply(path, wanted, module.check_mode))
    if not module.check_mode:
        parents.make_directories(KEYRINGS, 0o755)
        replacing.replace_content(path, data, wanted, original=original, moved_from=replacing.REMOTE_TMP)
    return path, path, True


def remove(module, base, path):
    """Remove the source with its key."""
    paths = [path] + [os.path.join(KEYRINGS, base + suffix) for suffix in (".asc", ".gpg")]
    paths = [name for name in paths if os.path.lexists(name)]
    before = files.read_bytes(path).decode("utf-8", "replace") if os.path.isfile(path) else ""
    if not module.check_mode:
        for name in paths:
            os.unlink(name)
    result = {"changed": bool(paths), "repo": None, "dest": path, "key_filename": os.path.join(KEYRINGS, base + ".gpg")}
    if module.diff:
        result["diff"] = {"before": before, "after": "", "before_header": path, "after_header": path}
    return result


def run(module):
    """Bring the source into the wanted state."""
    args = module.args
    base = slug(args["name"])
    path = os.path.join(SOURCES, base + ".sources")
    if args["state"] == "absent":
        result = remove(module, base, path)
        return dict(result, **files.describe(path)) if os.path.exists(path) else result  # it exists in check mode
    signed_by, key, changed = store_key(module, base)
    text = source_text(args, signed_by)
    original = read_original(module, path)
    before = None if original.data is None else original.data.decode("utf-8", "replace")
    wanted = file_attributes.WantedAttributes(mode=None if args["mode"] == "" else args["mode"])
    if before != text:
        changed = True
        if not module.check_mode:
            parents.make_directories(SOURCES, 0o755)
            replacing.replace_content(
                path, text.encode("utf-8"), wanted, original=original, moved_from=replacing.REMOTE_TMP
            )
    else:
        changed = bool(original.apply(path, wanted, module.check_mode)) or changed
    result = {"changed": changed, "repo": text, "dest": path, "key_filename": key}
    if signed_by and os.path.isfile(signed_by):
        result["key_filename"] = signed_by
    if os.path.exists(path):
        result.update(files.describe(path))
    if module.diff:
        result["diff"] = {"before": before or "", "after": text, "before_header": path, "after_header": path}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
