"""Resolve paths as they will be once the earlier steps of a plan have been applied.

A *real* path is absolute and has its symlinks resolved, so that each file has one name. While a plan is made, earlier
tasks have not actually run. The controller therefore sends the predicted state of the paths that they will change.
"""

import os
import stat

from pyplay.remote.module_utils.module import ModuleFailed, with_lacks

_TYPES = {stat.S_IFREG: "file", stat.S_IFDIR: "directory", stat.S_IFLNK: "link"}
_MAX_LINKS = 40  # as Linux: path_resolution(7)


class UnknownHomeError(ModuleFailed):
    """A path begins with `~NAME`, and there is no such user."""


def type_of(status):
    """Return file, directory, link or other."""
    return _TYPES.get(stat.S_IFMT(status.st_mode), "other")


def tree(path):
    """Return `path` with a trailing slash, which in a target's `reads` and `writes` means the whole directory tree."""
    return path.rstrip("/") + "/"


class Paths:
    """Resolves paths. `predicted` maps real paths to their future attributes, or to None if they will be removed.

    `links` collects the symlinks followed so far. A target depends on them, since changing one changes what it refers
    to.
    """

    def __init__(self, predicted):
        self.predicted = predicted
        self.links = []

    def type(self, real):
        """Return the type that the path `real` will have, as in `type_of`, or None if it will not exist."""
        attributes = self.predicted.get(real, {})
        if attributes is None or "type" in attributes:
            return attributes and attributes["type"]
        try:
            return type_of(os.lstat(real))
        except OSError:
            return None

    def real(self, path, follow=True):
        """Return `path` with its parent resolved; with `follow`, a final link is resolved too."""
        path = self._from_home(path) if path.startswith("~") else path
        waiting = (path if path.startswith("/") else os.getcwd() + "/" + path).split("/")[::-1]
        real, links_left = "", _MAX_LINKS
        while waiting:
            name = waiting.pop()
            if name in ("", ".", ".."):
                real = real.rpartition("/")[0] if name == ".." else real
                continue
            inner = real + "/" + name
            if (waiting or follow) and links_left and self.type(inner) == "link":
                target = self._follow(inner)
                waiting += target.split("/")[::-1]
                real, links_left = "" if target.startswith("/") else real, links_left - 1
            else:
                real = inner
        return real or "/"

    def _from_home(self, path):
        """Expand `~NAME`, even for a user that an earlier task will create. Raises UnknownHomeError."""
        word, slash, rest = path.partition("/")
        home = (self.predicted.get(word) or {}).get("home") or os.path.expanduser(word)
        if home == word and not os.path.lexists(word):
            raise UnknownHomeError("the user %s does not exist" % word[1:], with_lacks(("user", word[1:]), {}))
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
