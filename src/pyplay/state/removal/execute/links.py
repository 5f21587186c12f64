"""Keep a removal from leaving a dangling link in the watched or managed directories.

The probe asks the host which links lead to the paths that go. A link that the playbook's command has created goes with
its target, as `sites-enabled/blog` does with `sites-available/blog`. Any other link keeps the target, unless
`--force` removes both.
"""

import posixpath
import re
from collections.abc import Collection, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.report.shown import join_names
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Link, Removal, by_scope
from pyplay.state.plan.model.reports import key_of, paths_named
from pyplay.state.removal.common.dispositions import keep_needed
from pyplay.state.removal.common.paths import is_within
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.steps import Plan

_SERVICE_LINK = re.compile(r"/systemd/(system|user)/|^/etc/rc.\.d/")


def search_for(ledger: Ledger, removals: Sequence[Removal], watched: Sequence[str]) -> dict[str, object]:
    """Return the item with which the undo module finds the links to the paths of `removals`, all on one machine."""
    scope = removals[0].key.scope
    entries = [entry for entry in ledger.entries_without_members(scope).values() if entry.key.kind == "path"]
    paths = {*_made_by_commands(ObservedFiles(ledger, scope)), *(entry.key.identity for entry in entries)}
    directories = {entry.key.identity for entry in entries if (entry.attributes or {}).get("type") == "directory"}
    directories.update(posixpath.dirname(path) for path in paths if path.startswith("/"))
    removed = [removal.key.identity for removal in removals]
    return {"kind": "links", "id": "", "paths": removed, "trees": list(watched), "directories": sorted(directories)}


def _made_by_commands(observed: ObservedFiles) -> set[str]:
    """Return the paths that have appeared during tasks. A link that was later pointed elsewhere has other uses."""
    files = [file for effect in observed.effects for file in effect.files]
    return {*observed.files, *observed.created, *(file.path for file in files)} - {
        file.path for file in files if file.before
    }


class Links:
    """Decides what becomes of the links that a probe has found. `plan` has the tasks that run before the removals.

    The resources in `exempt` are removed whatever points to them.
    """

    def __init__(self, ledger: Ledger, plan: Plan | None = None, exempt: Collection[Key] = ()) -> None:
        self._ledger = ledger
        self._plan = plan
        self._exempt = exempt

    def settled(self, removals: Sequence[Removal], probed: Sequence[Removal]) -> list[Removal]:
        """Return `removals`, of which `probed` are the probed forms. Each takes its links along, or is kept."""
        by_key = {removal.key: removal for removal in removals}
        for scope, group in by_scope(probed).items():
            targets = [each for each in group if each.probe.links and each.key not in self._exempt]
            if targets:
                self._settle(by_key, scope, group, targets)
        return [by_key[each.key] if each.changes else each for each in removals]

    def _settle(
        self, removals: dict[Key, Removal], scope: str, probed: Sequence[Removal], targets: Sequence[Removal]
    ) -> None:
        observed = ObservedFiles(self._ledger, scope)
        managed, commanded = self._of_plan(scope)
        own = _made_by_commands(observed) | commanded
        # A link that is a resource has its own removal, or else a task that says where it points.
        left = {each.key for each in probed if each.disposition is Disposition.FORGET}
        entries = self._ledger.entries_without_members(scope)
        managed.update(key.identity for key, entry in entries.items() if entry.claims and key not in left)
        managed.update(each.key.identity for each in probed if each.changes)
        services = {_unit_of(each.key.identity) for each in probed if each.key.kind == "service" and each.changes}
        hidden = {file.path for file in observed.files.values() if file.is_hidden}
        for target in targets:
            found = (link for link in target.probe.links if link.path not in managed)
            links = [link._replace(is_hidden=target.entry.is_hidden or link.path in hidden) for link in found]
            links = [link._replace(may_move=link.path in commanded) for link in links]
            is_unit = _unit_of(target.key.identity) in services  # its links go when the service is disabled
            foreign = [
                link for link in links if not (link.path in own or (is_unit and _SERVICE_LINK.search(link.path)))
            ]
            if foreign and (target.existing or not target.force):
                _keep(removals, target, foreign)
            elif removals[target.key].changes:
                removals[target.key] = replace(removals[target.key], own_links=tuple(links))

    def _of_plan(self, scope: str) -> tuple[set[str], set[str]]:
        """Return the paths that the plan's tasks manage in `scope`, and those that its commands are about to act on."""
        managed, commanded = set[str](), set[str]()
        for name, host in planned_hosts(self._plan) if self._plan else ():
            for step in (each for each in host.steps if (each.scope or name) == scope):
                managed.update(key_of(name, step, each).identity for each in (*step.managed, *step.outlook.preview))
                if traits_of(step.action).runs_command and step.counts_as_work:
                    commanded.update(paths_named(step.arguments or {}))
        return managed, commanded


def _unit_of(name: str) -> str:
    """Return `app` for `app@1.service`, and for `/etc/systemd/system/app@.service`."""
    return re.split(r"@|\.\w+$", posixpath.basename(name))[0]


def _keep(removals: dict[Key, Removal], target: Removal, links: Sequence[Link]) -> None:
    """Change `removals` so that `target` stays for `links`, with all that is in it and all that it needs."""
    names = join_names([link.shown for link in links])
    reason = f"the links {names} point to it" if links[1:] else f"the link {names} points to it"
    kept = list(_at_or_below(removals, target))
    for each in kept:
        own_reason = reason if each.key == target.key else "a link points to its directory"
        removals[each.key] = replace(each, disposition=Disposition.KEEP, reason=own_reason, own_links=())
    keep_needed(removals, [each.entry for each in kept])


def _at_or_below(removals: dict[Key, Removal], top: Removal) -> Iterator[Removal]:
    for key, removal in removals.items():
        is_inside = key.scope == top.key.scope and is_within(key.id.file, top.key.identity)
        if is_inside and removal.disposition is Disposition.REMOVE:
            yield removal
