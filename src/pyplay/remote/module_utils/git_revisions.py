"""Work out what a git revision will mean after a fetch, from the remote's references and without fetching.

Source: gitrevisions(7) for names, and git-fetch(1) for refspecs.
"""

import re
from typing import Dict, NamedTuple, Optional, Tuple

_SEARCH_ORDER = ("%s", "refs/%s", "refs/tags/%s", "refs/heads/%s", "refs/remotes/%s", "refs/remotes/%s/HEAD")
_FULL_ID = re.compile(r"(?:[0-9a-fA-F]{40}|[0-9a-fA-F]{64})$")
_NEEDS_HISTORY = re.compile(r"(?:^|-g)[0-9a-fA-F]{4,}$|[~^:]|@\{")


class Revision(NamedTuple):
    """What the `version` of a git task names.

    `kind` is `branch` or `tag` for the plain name of one, `reference` for another name of a remote reference, `commit`
    for a full id, and `expression` for anything that only a repository can resolve. `source` is the remote's reference,
    and `local` is the reference that it is fetched into.
    """

    kind: str
    commit: Optional[str] = None
    source: str = ""
    local: str = ""


def _expand(name: str, references: Dict[str, str]) -> Optional[str]:
    return next((form % name for form in _SEARCH_ORDER if form % name in references), None)


def mapped(refspec: str, heads: Dict[str, str]) -> Dict[str, str]:
    """Return {local reference: remote reference} for what `refspec` fetches from a remote with the `heads`."""
    source, _, local = refspec.lstrip("+").partition(":")
    if "*" in source:
        pattern = re.compile(re.escape(source).replace(r"\*", "(.+)") + "$")
        return {local.replace("*", match.group(1)): match.group() for match in map(pattern.match, heads) if match}
    full_source = _expand(source, heads)
    if full_source is None:
        return {}
    if local and not local.startswith("refs/"):
        local = ("refs/" if local.startswith(("heads/", "tags/", "remotes/")) else "refs/heads/") + local
    return {local or "FETCH_HEAD": full_source}


def parse_heads(listing: str) -> Dict[str, str]:
    """Return {reference: commit} from `git ls-remote` or `git show-ref`. An annotated tag gets the commit it marks."""
    heads = {row[1]: row[0] for row in map(str.split, listing.splitlines()) if len(row) == 2}
    return {name: heads.get(name + "^{}", commit) for name, commit in heads.items() if not name.endswith("^{}")}


def look_up(version: str, heads: Dict[str, str], remote: str, refspec: str) -> Revision:
    """Return what `version` names, given the `heads` of the remote called `remote` and the task's extra `refspec`."""
    tracking = "refs/remotes/%s/" % remote
    branch = "HEAD" if version == "HEAD" else "refs/heads/" + version
    if branch in heads:
        return Revision("branch", heads[branch], branch, tracking + version)
    tag = "refs/tags/" + version
    if tag in heads:
        return Revision("tag", heads[tag], tag, tag)
    if _FULL_ID.match(version):
        return Revision("commit", version.lower())
    fetched = mapped("refs/heads/*:%s*" % tracking, heads)
    fetched.update(mapped("refs/tags/*:refs/tags/*", heads))
    if refspec:
        extra = mapped(refspec, heads)
        if version == "FETCH_HEAD" and extra:
            source = next(iter(extra.values()))
            return Revision("reference", heads[source], source)
        fetched.update(extra)
    local = _expand(version, fetched)
    if local:
        return Revision("reference", heads[fetched[local]], fetched[local], local)
    source = "HEAD" if version in (remote, remote + "/HEAD") and "HEAD" in heads else _expand(version, heads)
    if source:
        return Revision(
            "reference", heads[source], source, "" if source.startswith(("HEAD", "refs/heads/")) else source
        )
    return Revision("expression")


def split_ancestry(version: str) -> Tuple[str, str]:
    """Split `v1~2` into `v1` and `~2`."""
    name = re.split(r"[~^]", version)[0]
    return name, version[len(name) :]


def needs_history(version: str) -> bool:
    """Whether `version` may name a commit although no reference has that name, as an abbreviated id does."""
    return bool(_NEEDS_HISTORY.search(version))
