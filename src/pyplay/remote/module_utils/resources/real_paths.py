"""Resolve paths as they will be once the earlier steps of a plan have been applied.

A *real* path is absolute and has its symlinks resolved, so that each file has one name. While a plan is made, earlier
tasks have not actually run. The controller therefore sends the predicted state of the paths that they will change.
"""

import os
import stat

from pyplay.remote.module_utils.module import ModuleFailed, with_lacks

_TYPES = {stat.S_IFREG: "file", stat.S_IFDIR: "directory", stat.S_IFLNK: "link"}
_MAX_LINKS = 40  # the same limit as in Linux; see path_resolution(7)


class UnknownHomeError(ModuleFailed):
    """A path begins with `~NAME`, and there is no such user."""


def type_of(file_stat):
    """Return `file`, `directory`, `link` or `other` for an lstat result."""
    return _TYPES.get(stat.S_IFMT(file_stat.st_mode), "other")


def tree(path):
    """Return `path` with a trailing slash.

    In `Target.reads` and `Target.writes`, that means the whole directory tree.
    """
    return path.rstrip("/") + "/"


class Paths:
    """Resolves paths.

    `predicted` maps real paths to their future attributes, or to None if they will be removed.
    `links` collects the symlinks followed so far. A resource depends on those links, because changing a link would make
    its path lead somewhere else.
    """

    def __init__(self, predicted):
        self.predicted = predicted
        self.links = []
        self._follows = {}  # by path, the `follow` with which it was last resolved

    def type(self, real):
        """Return the type that a real path will have (see `type_of`), or None if it will not exist."""
        attributes = self.predicted.get(real, {})
        if attributes is None or "type" in attributes:
            return attributes and attributes["type"]
        try:
            return type_of(os.lstat(real))
        except OSError:
            return None

    def real(self, path, follow=True):
        """Return the real path for `path`. If `follow` is false, a symlink in the last component is not resolved."""
        self._follows[path] = follow
        path = self._from_home(path) if path.startswith("~") else path
        components = (path if path.startswith("/") else os.getcwd() + "/" + path).split("/")[::-1]
        real, links_left = "", _MAX_LINKS
        while components:
            name = components.pop()
            if name in ("", ".", ".."):
                real = real.rpartition("/")[0] if name == ".." else real
                continue
            inner = real + "/" + name
            if (components or follow) and links_left and self.type(inner) == "link":
                target = self._follow(inner)
                components += target.split("/")[::-1]
                real, links_left = "" if target.startswith("/") else real, links_left - 1
            else:
                real = inner
        return real or "/"

    def present_name(self, path: str) -> str:
        """Return a name that leads now to where `path` will lead. That is `path`, unless a link in it will change."""
        if not self.predicted or not path.startswith("/"):
            return path
        follow = self._follows.get(path, True)
        real = self.real(path, follow)
        if real == Paths({}).real(path, follow):
            return path
        return tree(real) if path.endswith("/") else real

    def _from_home(self, path):
        """Expand `~NAME`, even for a user that an earlier task will create. Raises UnknownHomeError."""
        tilde_user, slash, rest = path.partition("/")
        home = (self.predicted.get(tilde_user) or {}).get("home") or os.path.expanduser(tilde_user)
        if home == tilde_user and not os.path.lexists(tilde_user):
            raise UnknownHomeError(
                "the user %s does not exist" % tilde_user[1:], with_lacks(("user", tilde_user[1:]), {})
            )
        return home + slash + rest

    def _follow(self, link):
        if link not in self.links:
            self.links.append(link)
        return self.predicted.get(link, {}).get("target") or os.readlink(link)

    def is_directory(self, path):
        """Whether `path` will lead to a directory."""
        return self.type(self.real(path)) == "directory"

    def missing_above(self, real):
        """Return the directories above a real path that will not exist, outermost first."""
        parent = os.path.dirname(real)
        return [] if parent == real or self.type(parent) else self.missing_above(parent) + [parent]
