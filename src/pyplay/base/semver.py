"""The order of semantic versions. Source: Semantic Versioning 2.0.0 (semver.org), section 11."""

SortKey = tuple[int, int, int, tuple[object, ...]]


def sort_key(major: str, minor: str, patch: str, pre_release: str | None) -> SortKey:
    """Return the sort key of a version, given its parts. `pre_release` is the text after `-`, if there is any.

    A release sorts after its pre-releases. Within a pre-release, numbers sort before words.
    """
    words = () if pre_release is None else pre_release.split(".")
    identifiers = ((0, int(word), "") if word.isdigit() else (1, 0, word) for word in words)
    return int(major), int(minor), int(patch), (pre_release is None, *identifiers)
