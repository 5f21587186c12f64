"""`StrictVersion` and `LooseVersion` from distutils, which newer Pythons no longer have."""

import re

RE_FLAGS = re.VERBOSE | re.ASCII


class Version:
    """The base class of versions.

    A version is parsed from text, and can be compared with strings and other versions.
    """

    def __init__(self, vstring=None):
        if vstring:
            self.parse(vstring)

    def __repr__(self):
        return "%s ('%s')" % (type(self).__name__, self)

    def _pair(self, other):
        """Return the sort keys of this version and of `other`, or None if `other` is neither a version nor a string."""
        if isinstance(other, str):
            other = type(self)(other)
        return (self._order(), other._order()) if isinstance(other, Version) else None

    def __eq__(self, other):
        pair = self._pair(other)
        return NotImplemented if pair is None else pair[0] == pair[1]

    def __lt__(self, other):
        pair = self._pair(other)
        return NotImplemented if pair is None else pair[0] < pair[1]

    def __le__(self, other):
        pair = self._pair(other)
        return NotImplemented if pair is None else pair[0] <= pair[1]

    def __gt__(self, other):
        pair = self._pair(other)
        return NotImplemented if pair is None else pair[0] > pair[1]

    def __ge__(self, other):
        pair = self._pair(other)
        return NotImplemented if pair is None else pair[0] >= pair[1]

    __hash__ = None


class StrictVersion(Version):
    """A version such as `1.2`, `1.2.3` or `1.2.3b4`. Any other format raises ValueError."""

    version_re = re.compile(r"(\d+)\.(\d+)(?:\.(\d+))?(?:([ab])(\d+))?$", re.ASCII)

    def parse(self, vstring):
        """Set this version from the text `vstring`."""
        match = self.version_re.match(vstring)
        if not match:
            raise ValueError("%r is not a version of the form 1.2, 1.2.3 or 1.2.3b4" % (vstring,))
        major, minor, patch, kind, number = match.groups()
        self.version = (int(major), int(minor), int(patch or 0))
        self.prerelease = (kind, int(number)) if kind else None

    def __str__(self):
        parts = self.version if self.version[2] else self.version[:2]
        tail = "%s%d" % self.prerelease if self.prerelease else ""
        return ".".join(str(part) for part in parts) + tail

    def _order(self):
        """Return the sort key. A pre-release sorts before the release with the same number."""
        return self.version, self.prerelease is None, self.prerelease or ()


class LooseVersion(Version):
    """A version in any format. Runs of digits compare as numbers, and runs of letters as strings.

    Comparing a number with a string in the same position raises TypeError.
    """

    component_re = re.compile(r"(\d+|[a-z]+|\.)", re.IGNORECASE)

    def parse(self, vstring):
        """Set this version from the text `vstring`."""
        self.vstring = vstring
        parts = [part for part in self.component_re.split(vstring) if part and part != "."]
        self.version = [int(part) if part.isdigit() else part for part in parts]

    def __str__(self):
        return self.vstring

    def _order(self):
        return self.version
