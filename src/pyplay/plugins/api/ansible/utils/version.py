"""Semantic versions."""

from functools import total_ordering

from pyplay.language.templating.tests.versions import parse_semver


@total_ordering
class SemanticVersion:
    """A semantic version, such as `1.2.3-rc.1+build`."""

    parse = staticmethod(parse_semver)

    def __init__(self, vstring: str) -> None:
        self.vstring, self.version = vstring, parse_semver(vstring)
        numbers, _, prerelease = vstring.partition("+")[0].partition("-")
        self.core = self.major, self.minor, self.patch = tuple(map(int, numbers.split(".")))
        self.is_prerelease = bool(prerelease)

    def __str__(self) -> str:
        return self.vstring

    def __repr__(self) -> str:
        return f"SemanticVersion ({self.vstring!r})"

    def __eq__(self, other: object) -> bool:
        return self.version == parse_semver(str(other))

    def __lt__(self, other: object) -> bool:
        return self.version < parse_semver(str(other))

    def __hash__(self) -> int:
        return hash(self.vstring)
