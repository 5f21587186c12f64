"""Interpret the settings `watched_directories` and `drift_ignore`, and say which of their entries cannot work."""

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from fnmatch import translate

from pyplay.base.config.settings import WATCHED_BY_DEFAULT, Settings
lazy from pyplay.ledger.baselines import Manifest

# Besides paths, a pattern may name an "item": an account, a key or a package, as in `user:bob`.
_ITEM_KINDS = ("user:", "group:", "key:", "package:", "hold:")
# Signs that a pattern was written for a shell (`~/a`, `{a,b}`, `/a /b`), as a regular expression (`^/a`, `a\.b$`) or
# for .gitignore (`!a`), or that it names an unknown kind of item (`service:a`).
_OTHER_SYNTAX = re.compile(r"^[~^!$]|\$$|\\\.|\s[/*]|[{}]|^\w+:")
_IGNORED = (
    # backups
    *("/etc/passwd-", "/etc/shadow-", "/etc/group-", "/etc/gshadow-", "/etc/subuid-", "/etc/subgid-"),
    *("/etc/lvm/archive", "/etc/lvm/backup", "/etc/.git", "/etc/.etckeeper"),
    *("*~", "*/.*.swp", "*.dpkg-*", "*.ucf-*", "*.rpmnew", "*.rpmsave"),
    # caches and state
    *("/etc/ld.so.cache", "/etc/.pwd.lock", "/etc/.updated", "/etc/adjtime", "/etc/blkid.tab*", "/etc/lvm/cache"),
    *("/etc/udev/hwdb.bin", "/var/spool/cron/atjobs", "/var/spool/cron/atspool"),
    # DHCP clients
    *("/etc/resolv.conf", "/etc/resolv.conf.*", "/etc/dhcpcd.duid", "/etc/dhcpcd.secret", "/etc/ntp.conf.dhcp"),
    # certbot, but not its hooks or cli.ini
    *(f"/etc/letsencrypt/{name}" for name in ("accounts", "archive", "csr", "keys", "live", "renewal")),
    *("/etc/letsencrypt/.certbot.lock", "/etc/letsencrypt/.updated-*"),
    # snapd
    *("/etc/systemd/*/snap-*.mount", "/etc/systemd/*/var-lib-snapd-snap-*.mount", "/etc/systemd/*/snap.*.*"),
    "/etc/udev/rules.d/70-snap.*.rules",
    # cups
    *(f"/etc/cups/{name}" for name in ("subscriptions.conf*", "printers.conf*", "classes.conf*", "ppd")),
    "/etc/printcap",
)


def watches_system(directories: Iterable[str]) -> bool:
    """Whether accounts, their keys and packages are watched along with `directories`. They are if /etc is."""
    return any(posixpath.normpath(path).strip("/") in ("", "etc") for path in directories)


def _normalized(pattern: str) -> str:
    """Return `pattern` as it is matched with whole names. A relative one may match in any directory."""
    if pattern.startswith(_ITEM_KINDS):
        return pattern
    path = posixpath.normpath(pattern)
    if path.startswith("/"):
        return f"/{path.lstrip('/')}".rstrip("/")
    return path if path.startswith("*") else f"*/{path}"


def matcher(patterns: Iterable[str]) -> Callable[[str], object]:
    """Return a function that tells whether a path or item matches. A directory's pattern covers its members."""
    alternatives = [translate(_normalized(pattern) + end) for pattern in patterns for end in ("", "/*")]
    return re.compile("|".join(alternatives) or "(?!)").match  # `(?!)` matches nothing


def ignored_patterns(settings: Settings) -> list[str]:
    """Return the patterns of the changes that drift does not report: `_IGNORED` and the setting `drift_ignore`.

    A pattern of `_IGNORED` is dropped if it matches a path that the user has added to `watched_directories`.
    """
    named = [path.rstrip("/") for path in settings.watched_directories if path not in WATCHED_BY_DEFAULT]
    defaults = [pattern for pattern in _IGNORED if not (named and any(map(matcher([pattern]), named)))]
    return [*defaults, *(str(_normalized(pattern) or "/") for pattern in settings.drift_ignore)]


def watched_roots(settings: Settings, manifest: Manifest) -> list[str]:
    """Return the watched paths in `manifest` that exist, can be read, and are not ignored."""
    is_ignored = matcher(settings.drift_ignore)
    existing = (root for root in manifest.roots if root in manifest.files)
    # `closed` has the directories that could not be listed. "\0" stands for any file name: only a pattern that ignores
    # the whole directory matches it.
    return [root for root in existing if f"{root}/" not in manifest.closed and not is_ignored(f"{root}/\0")]


def unwatchable_paths(settings: Settings, manifest: Manifest, missing: Sequence[str]) -> Iterator[str]:
    """Yield a phrase for each path in the setting `watched_directories` that `manifest` cannot show."""
    for path in settings.watched_directories:
        if path in WATCHED_BY_DEFAULT:
            continue
        if path in missing:
            yield f"the watched path {path} does not exist" + ("; patterns are not expanded" if "*" in path else "")
        elif f"{posixpath.normpath(path)}/" in manifest.closed:
            yield f"the watched path {path} is ignored, or cannot be read"


def unmatchable_patterns(settings: Settings, manifest: Manifest) -> Iterator[str]:
    """Yield a phrase for each pattern in `drift_ignore` that nothing on a machine with `manifest` could match."""
    for pattern in settings.drift_ignore:
        if reason := _why_unmatchable(pattern, manifest.roots):
            yield f"the pattern '{pattern}' in drift_ignore matches nothing: {reason}"


def _why_unmatchable(pattern: str, roots: Sequence[str]) -> str:
    """Return why `pattern` cannot match anything below the watched `roots`, or "" if it can."""
    if pattern.startswith(_ITEM_KINDS):
        return ""
    if _OTHER_SYNTAX.search(pattern):
        return "use one path for each line or comma, with no wildcards but *, ? and []"
    # The text before the first wildcard must be inside a watched directory, or lead to one.
    start, *after_wildcard = re.split(r"[*?[]", _normalized(pattern), maxsplit=1)
    if not after_wildcard:
        start += "/"
    directories = [f"{root.rstrip('/')}/" for root in roots if root.startswith("/")]
    is_watched = any(start.startswith(directory) or directory.startswith(start) for directory in directories)
    return "" if is_watched or "/.ssh" in pattern else "it is outside the watched directories"
