"""Manage a package repository of yum or dnf in a .repo file."""

import configparser
import io
import os

from pyplay.remote.module_utils import file_attributes, files, replacing

TRAITS = {"touches": {"database": "packages"}, "named_by": ("repository", "name")}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "required": True,
            "doc": "The repository's id, which is the name of its section in the file.",
        },
        "description": {"type": "str", "nullable": True, "doc": "A human-readable name."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the repository should be present.",
        },
        "file": {"type": "str", "doc": "Name of the file without .repo; the repository's id if unset."},
        "reposdir": {"type": "path", "default": "/etc/yum.repos.d", "doc": "Directory of the .repo files."},
        "baseurl": {
            "type": "list",
            "elements": "str",
            "nullable": True,
            "doc": "The repository's URL; list several for mirrors.",
        },
        "metalink": {"type": "str", "nullable": True, "doc": "URL of a metalink file that lists mirrors."},
        "mirrorlist": {"type": "str", "nullable": True, "doc": "URL of a list of mirrors."},
        "enabled": {"type": "bool", "doc": "Whether the repository is enabled."},
        "gpgcheck": {"type": "bool", "doc": "Check signatures of packages."},
        "gpgkey": {"type": "list", "elements": "str", "no_log": False, "doc": "URLs of the keys that sign packages."},
        "repo_gpgcheck": {"type": "bool", "doc": "Check the signature of the metadata."},
        "gpgcakey": {"type": "str", "no_log": False, "doc": "URL of the CA's key (no effect with dnf)."},
        "async": {"type": "bool", "doc": "Download in parallel (no effect since RHEL 8)."},
        "bandwidth": {"type": "str", "doc": "Bytes per second that a percentage in `throttle` refers to."},
        "cost": {"type": "str", "doc": "Relative cost of this repository."},
        "countme": {"type": "bool", "doc": "Let the repository's owner count this host."},
        "deltarpm_metadata_percentage": {"type": "str", "doc": "Size limit of delta metadata, in percent."},
        "deltarpm_percentage": {"type": "str", "doc": "Size limit of delta packages, in percent."},
        "enablegroups": {"type": "bool", "doc": "Allow the repository's package groups."},
        "exclude": {
            "type": "list",
            "elements": "str",
            "aliases": ["excludepkgs"],
            "doc": "Never use these packages; globs are allowed.",
        },
        "failovermethod": {
            "type": "str",
            "choices": ["roundrobin", "priority"],
            "doc": "The order in which mirrors are tried.",
        },
        "http_caching": {"type": "str", "choices": ["all", "packages", "none"], "doc": "What HTTP caches may keep."},
        "include": {"type": "str", "doc": "Another configuration file to include."},
        "includepkgs": {"type": "list", "elements": "str", "doc": "Use only these packages."},
        "ip_resolve": {
            "type": "str",
            "choices": ["4", "6", "IPv4", "IPv6", "whatever"],
            "doc": "The IP version to resolve names to.",
        },
        "keepalive": {"type": "bool", "doc": "Keep HTTP connections open (no effect with dnf)."},
        "metadata_expire": {"type": "str", "doc": "Age at which the metadata expires."},
        "metadata_expire_filter": {
            "type": "str",
            "choices": ["never", "read-only:past", "read-only:present", "read-only:future"],
            "doc": "Commands that may work with older metadata.",
        },
        "mirrorlist_expire": {"type": "str", "doc": "Age at which the mirror list expires (no effect with dnf)."},
        "module_hotfixes": {"type": "bool", "doc": "Offer packages that module streams would hide."},
        "password": {"type": "str", "no_log": True, "doc": "Password for basic authentication."},
        "priority": {"type": "str", "doc": "Priority, 1 (first) to 99."},
        "protect": {
            "type": "bool",
            "doc": "Keep other repositories from updating this one's packages (no effect with dnf).",
        },
        "proxy": {"type": "str", "doc": "URL of a proxy, or _none_ for no proxy."},
        "proxy_password": {"type": "str", "no_log": True, "doc": "Password for the proxy."},
        "proxy_username": {"type": "str", "doc": "User for the proxy."},
        "retries": {"type": "str", "doc": "Attempts per file; 0 for no limit."},
        "s3_enabled": {"type": "bool", "doc": "Whether this is an S3 repository, for yum's plugin."},
        "skip_if_unavailable": {"type": "bool", "doc": "Skip the repository if it is unreachable."},
        "ssl_check_cert_permissions": {
            "type": "bool",
            "doc": "Check that certificates can be read (no effect with dnf).",
        },
        "sslcacert": {"type": "str", "aliases": ["ca_cert"], "doc": "CA certificates to trust."},
        "sslclientcert": {"type": "str", "aliases": ["client_cert"], "doc": "Path of the client certificate."},
        "sslclientkey": {
            "type": "str",
            "no_log": False,
            "aliases": ["client_key"],
            "doc": "Path of the client certificate's key.",
        },
        "sslverify": {"type": "bool", "aliases": ["validate_certs"], "doc": "Check the server's certificate."},
        "throttle": {"type": "str", "doc": "Download limit, in bytes per second or as a percentage of `bandwidth`."},
        "timeout": {"type": "str", "doc": "Seconds to wait for a connection."},
        "ui_repoid_vars": {"type": "str", "doc": "Variables shown after the id (no effect with dnf)."},
        "username": {"type": "str", "doc": "User for basic authentication."},
    },
    "file_options": True,
    "required_if": [
        ["state", "present", ["baseurl", "mirrorlist", "metalink"], True],
        ["state", "present", ["description"]],
    ],
    "old": {"options": {"keepcache": {"type": "str", "choices": ["0", "1"], "doc": "Keep downloaded packages."}}},
    "check_mode": "full",
    "diff": True,
    "resource": {
        "kind": "yum_repository",
        "identity": ["reposdir", "file", "name"],
        "survey": "repository.YumRepository",
    },
    "undo": {"remove": True, "restore": True},
    "platforms": "redhat",
    "returns": {"repo": "The repository's id.", "state": "The requested state."},
}

# options that are not repository settings
_NON_SETTING_OPTIONS = (
    *("name", "description", "state", "file", "reposdir"),
    *("owner", "group", "mode", "attributes", "seuser", "serole", "setype", "selevel", "unsafe_writes"),
)
_ONE_VALUE_PER_LINE = ("baseurl", "gpgkey")
_OBSOLETE = (
    *("async", "gpgcakey", "keepalive", "mirrorlist_expire", "protect"),
    *("ssl_check_cert_permissions", "ui_repoid_vars"),
)


def section_values(args):
    """Return {key: text} of the repository's section."""
    values = {}
    for name, value in args.items():
        if name in _NON_SETTING_OPTIONS or value is None:
            continue
        if isinstance(value, bool):
            values[name] = "1" if value else "0"
        elif isinstance(value, list):
            values[name] = ("\n" if name in _ONE_VALUE_PER_LINE else " ").join(value)
        else:
            values[name] = value
    if args["description"] is not None:
        values["name"] = args["description"]
    return values


def read(path, module):
    """Return the file as `replacing.Original`, and a parser with its content.

    The parser is empty if the file is missing.
    """
    parser = configparser.RawConfigParser()
    module.lock(path)
    try:
        original = replacing.Original(path)
        parser.read_string(original.text(), path)
    except configparser.Error as error:
        module.fail(
            "%s is not a valid repository file: %s" % (path, str(error).splitlines()[0]), repo=module.args["name"]
        )
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error), repo=module.args["name"])
    return original, parser


def without_section(text, name):
    """Return the lines of `text` without the section `name`. Comments after its last option may be about the next."""
    lines = files.lines_of(text)
    start = end = None
    for index, line in enumerate(map(str.strip, lines)):
        header = configparser.RawConfigParser.SECTCRE.match(line)
        if header and start is not None:
            break
        if header and header.group("header") == name:
            start = index
        if start is not None and line and not line.startswith(("#", ";")):
            end = index + 1
    if start is None:
        return lines
    while end < len(lines) and not lines[end].strip():
        end += 1
    return lines[:start] + lines[end:]


def new_text(text, args):
    """Return the file's `text` with the task's section removed, or written anew at the end. The other lines stay."""
    lines = without_section(text, args["name"])
    if args["state"] == "present" and lines and lines[-1].strip():
        lines.append("")
    stream = io.StringIO()
    stream.writelines(line + "\n" for line in lines)
    section = configparser.RawConfigParser()
    edit(section, args)
    section.write(stream)
    return stream.getvalue()


def sorted_text(parser):
    """Return a parser's text for the diff, with sections and keys in alphabetical order."""
    return "".join(
        "[%s]\n%s\n" % (name, "".join("%s = %s\n" % item for item in sorted(parser.items(name))))
        for name in sorted(parser.sections())
    )


def edit(parser, args):
    """Add or remove the section."""
    name = args["name"]
    parser.remove_section(name)
    if args["state"] == "absent":
        return
    parser.add_section(name)
    for key, value in sorted(section_values(args).items()):
        parser.set(name, key, value)


def run(module):
    """Bring the repository's section into the wanted state."""
    args = module.args
    if args["file"] == "":
        module.fail("file cannot be empty, since dnf ignores .repo: leave the option out, or pass omit")
    if not os.path.isdir(args["reposdir"]):
        module.fail("the directory %s does not exist" % args["reposdir"], lacks=("path", args["reposdir"]))
    path = os.path.join(args["reposdir"], (args["file"] or args["name"]) + ".repo")
    for name in _OBSOLETE:
        if args[name] is not None:
            module.deprecate("option %r has no effect with dnf" % name, version="2.22")
    original, parser = read(path, module)
    shown_before = sorted_text(parser)
    edit(parser, args)
    after = new_text(original.text(), args)
    changed = shown_before != sorted_text(parser)
    module.notes["content"] = after if changed else original.data
    result = {"repo": args["name"], "state": args["state"]}
    if module.diff:
        result["diff"] = {
            "before": shown_before,
            "after": sorted_text(parser),
            "before_header": path,
            "after_header": path,
        }
    wanted = file_attributes.WantedAttributes.from_args(args)
    if original.is_link and wanted.mode is not None:
        module.warn("%s is a link: mode does not apply to its target %s" % (path, original.target))
        wanted = wanted.copy_with(mode=None)
    if changed and not module.check_mode:
        if parser.sections():
            replacing.replace_content(path, after.encode("utf-8", "surrogateescape"), wanted, original=original)
        else:
            os.unlink(path)
    elif not changed and os.path.exists(path):
        changed = bool(file_attributes.apply(path, wanted, module.check_mode))
    result["changed"] = changed
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
