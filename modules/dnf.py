"""Install, update and remove packages with dnf."""

from pyplay.remote.module_utils.packaging import dnf

TRAITS = {
    "touches": {
        "independent": True,
        "writes": ("installroot", "download_dir"),
        "reads": ("name", "pkg"),
        "database": "packages",
    },
    "named_by": ("package", "name", "pkg", "package", "deb"),
}
OPTIONS = {
    "options": {
        "name": {
            "type": "list",
            "elements": "str",
            "default": [],
            "aliases": ["pkg"],
            "doc": "Package names with optional versions, files, URLs or @groups. With state=latest, * means all.",
        },
        "state": {
            "type": "str",
            "choices": ["absent", "present", "installed", "removed", "latest"],
            "doc": "The desired state; defaults to present, or to absent with autoremove.",
        },
        "allow_downgrade": {"type": "bool", "default": False, "doc": "Allow a named version to replace a newer one."},
        "allowerasing": {"type": "bool", "default": False, "doc": "Allow removing conflicting packages."},
        "auto_install_module_deps": {"type": "bool", "default": True, "doc": "No effect: no extra package is needed."},
        "autoremove": {
            "type": "bool",
            "default": False,
            "doc": "Remove dependencies that are no longer needed.",
        },
        "best": {"type": "bool", "doc": "Install the highest version, or fail."},
        "nobest": {"type": "bool", "doc": "The opposite of best."},
        "bugfix": {"type": "bool", "default": False, "doc": "With state=latest, install only bug fixes."},
        "security": {"type": "bool", "default": False, "doc": "With state=latest, install only security updates."},
        "cacheonly": {"type": "bool", "default": False, "doc": "Use only cached metadata."},
        "conf_file": {"type": "str", "doc": "An alternative configuration file."},
        "disable_excludes": {"type": "str", "doc": "The excludes to ignore: all, main or a repository."},
        "disable_gpg_check": {"type": "bool", "default": False, "doc": "Do not check signatures of packages."},
        "disable_plugin": {"type": "list", "elements": "str", "default": [], "doc": "Plugins to disable."},
        "enable_plugin": {"type": "list", "elements": "str", "default": [], "doc": "Plugins to enable."},
        "disablerepo": {"type": "list", "elements": "str", "default": [], "doc": "Repositories to disable."},
        "enablerepo": {"type": "list", "elements": "str", "default": [], "doc": "Repositories to enable."},
        "download_only": {"type": "bool", "default": False, "doc": "Download packages without installing them."},
        "download_dir": {"type": "str", "doc": "Destination directory for download_only."},
        "exclude": {"type": "list", "elements": "str", "default": [], "doc": "Packages to exclude."},
        "install_weak_deps": {"type": "bool", "default": True, "doc": "Install recommended packages, too."},
        "installroot": {"type": "str", "default": "/", "doc": "Root of the system to work on."},
        "list": {
            "type": "str",
            "doc": "List instead of installing: installed, available, updates, repos or a package name.",
        },
        "lock_timeout": {"type": "int", "default": 30, "doc": "Seconds to wait for another dnf to finish."},
        "releasever": {"type": "str", "doc": "The release to install packages from."},
        "skip_broken": {
            "type": "bool",
            "default": False,
            "doc": "Skip unavailable packages and those with broken dependencies.",
        },
        "sslverify": {"type": "bool", "default": True, "doc": "Check certificates of repositories."},
        "update_cache": {"type": "bool", "default": False, "aliases": ["expire-cache"], "doc": "Refresh the metadata."},
        "update_only": {"type": "bool", "default": False, "doc": "With state=latest, install nothing new."},
        "use_backend": {
            "type": "str",
            "default": "auto",
            "choices": ["auto", "dnf", "dnf4", "dnf5", "yum", "yum4"],
            "aliases": ["use"],
            "doc": "Which version of dnf to use; auto and yum use the one that is installed.",
        },
        "validate_certs": {"type": "bool", "default": True, "doc": "Check certificates, for packages given as URLs."},
    },
    "mutually_exclusive": [["name", "list"], ["autoremove", "list"], ["best", "nobest"]],
    "old": {"options": {"install_repoquery": {"type": "bool", "doc": "No effect, as with dnf in every release."}}},
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "package", "identity": ["name"], "survey": "rpm.RpmPackages"},
    "undo": {
        "remove": True,
        "roll_back": {"name": "{bare_name}-{version}", "state": "present", "allow_downgrade": True},
        "options": [
            "installroot",
            "releasever",
            "conf_file",
            "enablerepo",
            "disablerepo",
            "disable_gpg_check",
            "install_weak_deps",
        ],
    },
    "platforms": "redhat",
    "needs_site": False,
    "finish": True,
    "returns": {
        "results": "The installed and removed packages, or the result of `list`.",
        "rc": "0, or 1 after a failure.",
    },
}


def run(module):
    """Bring the packages into the wanted state."""
    return dnf.run(module)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
