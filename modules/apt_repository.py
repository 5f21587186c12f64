"""Manage package sources of APT, as lines in /etc/apt/sources.list.d."""

import glob
import os
import re

from pyplay.remote.module_utils import file_attributes, parents, phrases, replacing
from pyplay.remote.module_utils.facts import distribution
from pyplay.remote.module_utils.facts.root import Root
from pyplay.remote.module_utils.packaging import apt

TRAITS = {"touches": {"database": "packages"}, "named_by": ("repository", "repo")}
OPTIONS = {
    "options": {
        "repo": {
            "type": "str",
            "required": True,
            "doc": "The source line (deb [options] URL suite components), or ppa:owner/name.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the source should be present.",
        },
        "filename": {"type": "str", "doc": "Name of the file in sources.list.d; derived from the URL if unset."},
        "mode": {"type": "raw", "blank_unset": True, "doc": "Mode of the file, if the source is added to it."},
        "update_cache": {
            "type": "bool",
            "default": True,
            "aliases": ["update-cache"],
            "doc": "Update the package lists after a change.",
        },
        "update_cache_retries": {"type": "int", "default": 5, "doc": "Number of attempts to update the package lists."},
        "update_cache_retry_max_delay": {"type": "int", "default": 12, "doc": "Maximum seconds between attempts."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check certificates when a PPA's key is fetched."},
        "codename": {"type": "str", "doc": "Release to use for a PPA; the host's if unset."},
        "install_python_apt": {"type": "bool", "default": True, "doc": "No effect: no extra package is needed."},
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "apt_repository", "identity": ["repo"], "survey": "repository.AptSource"},
    "undo": {"remove": {"state": "absent"}},
    "platforms": "debian",
    "returns": {
        "repo": "The source.",
        "sources_added": "Files that were created.",
        "sources_removed": "Files that have no sources left. Those in sources.list.d are deleted.",
    },
}

DIRECTORY = "/etc/apt/sources.list.d"
_LINE = re.compile(r"^(deb|deb-src)\s+(?:\[([^\]]*)\]\s+)?(\S+)\s+(\S+)(.*)$")


def normalize_line(line):
    """Return a source line with sorted options and single spaces, or None if `line` is not a source line."""
    match = _LINE.match(line.split("#")[0].strip() if "[" not in line else line.strip())
    if match is None:
        return None
    kind, options, url, suite, components = match.groups()
    words = [kind] + (["[%s]" % " ".join(sorted(options.split()))] if options and options.strip() else [])
    return " ".join(words + [url, suite] + components.split("#")[0].split())


def is_complete(line):
    """Whether a normalized line has either components or a path as its suite. Source: sources.list(5)."""
    _, _, url, suite, components = _LINE.match(line).groups()
    return not url.startswith("[") and suite.endswith("/") != bool(components)


def read_source_files():
    """Return {path: `replacing.Original`} for sources.list and for every .list file in sources.list.d."""
    by_file = {}
    for path in ["/etc/apt/sources.list"] + sorted(glob.glob(DIRECTORY + "/*.list")):
        if os.path.isfile(path):
            by_file[path] = replacing.Original(path)
    return by_file


def file_name(line, args):
    """Return the path of the file that a new source goes into."""
    if args["filename"] is not None:
        return os.path.join(DIRECTORY, args["filename"] + ".list")
    url, suite = _LINE.match(line).group(3, 4)
    location = re.sub(r"^[\w+.-]+://", "", url).rpartition("@")[2]
    if args["repo"].startswith("ppa:"):
        location = "%s %s" % (args["repo"], suite)
    return os.path.join(DIRECTORY, re.sub(r"[^a-zA-Z0-9]+", "_", location).strip("_") + ".list")


def ppa_line(module):
    """Return the source line of a PPA. If the PPA is being added, also fetch its key."""
    args = module.args
    owner, _, name = args["repo"][4:].partition("/")
    name = name or "ppa"
    release = distribution.collect(Root())
    codename = args["codename"] or release["distribution_release"]
    place = "%s/%s/ubuntu %s main" % (owner, name, codename)
    line, old_line = "deb https://ppa.launchpadcontent.net/" + place, "deb http://ppa.launchpad.net/" + place
    listed = {normalize_line(text) for file in read_source_files().values() for text in file.text().splitlines()}
    if line in listed or old_line in listed:
        return line if line in listed else old_line
    if args["state"] == "present" and not module.check_mode:
        fetch_key(module, owner, name)
    return line


def fetch_key(module, owner, name, launchpad="https://launchpad.net/", keyserver="https://keyserver.ubuntu.com/"):
    """Fetch a PPA's signing key, and add it to APT's trusted keys."""
    import json  # noqa: PLC0415  # needed only for PPAs

    from pyplay.remote.module_utils import urls  # noqa: PLC0415

    target = "/etc/apt/trusted.gpg.d/%s-%s.asc" % (owner, name)
    if os.path.exists(target):
        return
    apt_key = module.find_program("apt-key")
    base = "%sapi/1.0/~%s/+archive/%s" % (launchpad, owner, name)
    request = {"validate_certs": module.args["validate_certs"]}
    try:
        data = urls.content(urls.Request(base, headers={"Accept": "application/json"}, **request))
        fingerprint = json.loads(data.decode("utf-8"))["signing_key_fingerprint"]
        if apt_key and module.run_command([apt_key, "export", fingerprint])[1].strip():
            return
        address = keyserver + "pks/lookup?op=get&options=mr&search=0x" + fingerprint
        key = urls.content(urls.Request(address, **request))
    except (urls.RequestFailed, OSError, ValueError, KeyError) as error:
        module.fail("cannot fetch the key of ppa:%s/%s: %s" % (owner, name, error))
    if apt_key:
        module.run_command([apt_key, "add", "-"], stdin=key, check=True)
    else:
        replacing.replace_content(target, key, file_attributes.WantedAttributes(mode=0o644))


def compute_changes(lines_by_path, line, path, state):
    """Return {path: new lines} of the files that change. A source that is commented out is enabled in place."""
    wanted = normalize_line(line)
    changes = {}
    if state == "absent":
        for source_file, lines in lines_by_path.items():
            remaining = [other for other in lines if normalize_line(other) != wanted]
            if remaining != lines:
                changes[source_file] = remaining
        return changes
    if any(normalize_line(other) == wanted for lines in lines_by_path.values() for other in lines):
        return changes
    for source_file, lines in lines_by_path.items():
        enabled = [other.lstrip("# \t") if normalize_line(other.lstrip("# \t")) == wanted else other for other in lines]
        if enabled != lines:
            changes[source_file] = enabled
    return changes or {path: lines_by_path.get(path, []) + [line.partition(" #")[0].rstrip()]}


def write_changes(module, changes, originals):
    """Write the files; remove those in sources.list.d that have no lines left."""
    for path, lines in changes.items():
        if not lines and path.startswith(DIRECTORY):
            os.unlink(path)
        else:
            data = "".join(line + "\n" for line in lines).encode("utf-8", "surrogateescape")
            original = originals.get(path) or replacing.Original(path)
            mode = module.args["mode"] if len(lines) > len(original.text().splitlines()) else None
            wanted = file_attributes.WantedAttributes(
                mode=mode if mode is not None or original.data is not None else 0o644
            )
            parents.make_directories(os.path.dirname(path))
            replacing.replace_content(path, data, wanted, original=original, moved_from=os.path.dirname(path))


def update_package_lists(module, changes, lines_by_path):
    """Update the package lists; if that fails, restore the files."""
    args = module.args
    rc, out, err = apt.update_lists(args["update_cache_retries"], args["update_cache_retry_max_delay"], 60)
    if rc == 0:
        return
    for path in changes:
        if path in lines_by_path:
            data = "".join(line + "\n" for line in lines_by_path[path]).encode("utf-8", "surrogateescape")
            replacing.replace_content(path, data)
        elif os.path.exists(path):
            os.unlink(path)
    module.fail(
        "%s, so the sources were restored: %s" % (phrases.APT_UPDATE_FAILED, err.strip()), stdout=out, stderr=err
    )


def run(module):
    """Bring the source into the wanted state."""
    args = module.args
    line = args["repo"].strip()
    if line.startswith("ppa:"):
        line = ppa_line(module)
    if normalize_line(line) is None or not is_complete(normalize_line(line)):
        module.fail("%r is not a package source: expected deb [options] URL suite components" % args["repo"])
    module.lock(DIRECTORY)
    originals = read_source_files()
    lines_by_path = {path: original.text().splitlines() for path, original in originals.items()}
    changes = compute_changes(lines_by_path, line, file_name(line, args), args["state"])
    added = [path for path in changes if path not in lines_by_path]
    removed = [path for path, lines in changes.items() if not lines]
    result = {"changed": bool(changes), "repo": args["repo"], "state": args["state"]}
    result.update(sources_added=added, sources_removed=removed)
    if module.diff:
        result["diff"] = [
            {
                "before": "".join(text + "\n" for text in lines_by_path.get(path, [])),
                "after": "".join(text + "\n" for text in lines),
                "before_header": path if path in lines_by_path else "/dev/null",
                "after_header": "/dev/null" if path in removed else path,
            }
            for path, lines in changes.items()
        ]
    if changes and not module.check_mode:
        write_changes(module, changes, originals)
        if args["update_cache"]:
            update_package_lists(module, changes, lines_by_path)
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
