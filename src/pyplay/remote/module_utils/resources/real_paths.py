"""Canonical paths, on the host as it will be once the predicted paths are there."""

import os
import stat

_TYPES = {stat.S_IFREG: "file", stat.S_IFDIR: "directory", stat.S_IFLNK: "link"}
_MOST_LINKS = 40  # as Linux: path_resolution(7)


def type_of(status):
    """Return file, directory, link or other."""
    return _TYPES.get(stat.S_IFMT(status.st_mode), "other")


def tree(path):
    """Return how `reads` and `writes` name a directory with all that is in it."""
    return path.rstrip("/") + "/"


class Paths:
    """Resolves paths. `predicted` has attributes by real path, None for what will be gone.

    `links` are the links that were followed so far: whoever turns one of them changes what a path means.
    """

    def __init__(self, predicted):
        self.predicted = predicted
        self.links = []

    def type(self, real):
        """Return the type of what will be at a real path, None for nothing."""
        attributes = self.predicted.get(real, {})
        if attributes is None or "type" in attributes:
            return attributes and attributes["type"]
        try:
            return type_of(os.lstat(real))
        except OSError:
            return None

    def real(self, path, follow=True):
        """Return the real path of the parent plus the name; with `follow`, what a link of that name leads to."""
        waiting = (path if path.startswith("/") else os.getcwd() + "/" + path).split("/")[::-1]
        real, left = "", _MOST_LINKS
        while waiting:
            name = waiting.pop()
            if name in ("", ".", ".."):
                real = real.rpartition("/")[0] if name == ".." else real
                continue
            inner = real + "/" + name
            if (waiting or follow) and left and self.type(inner) == "link":
                target = self._follow(inner)
                waiting += target.split("/")[::-1]
                real, left = "" if target.startswith("/") else real, left - 1
            else:
                real = inner
        return real or "/"

    def _follow(self, link):
        if link not in self.links:
            self.links.append(link)
        return self.predicted.get(link, {}).get("target") or os.readlink(link)

    def is_directory(self, path):
        """Whether `path` will lead to a directory."""
        return self.type(self.real(path)) == "directory"

    def missing_above(self, real):
        """Return the directories above a real path that will not be there, outermost first."""
        parent = os.path.dirname(real)
        return [] if parent == real or self.type(parent) else self.missing_above(parent) + [parent]
