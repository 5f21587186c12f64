"""Let the baselines of machines follow a run, or accept all their differences. See `ledger.baselines`.

A run scans a machine before it first changes it, and again at its end. Only what differs between those scans is the
run's own work.
"""

from __future__ import annotations

from collections import defaultdict
from functools import partial
from typing import TYPE_CHECKING

from pyplay.inspection.scanning import Scan, Scanner, becomes_root, scanning_route
from pyplay.ledger.baselines import KINDS, Header, baseline_of, header_of, managed_fields, storing
from pyplay.ledger.documents import BASELINE, MACHINE, update
from pyplay.ledger.machines import is_proven
from pyplay.ledger.model import Key, Transaction
from pyplay.ledger.prefetch import in_groups, prefetched
from pyplay.ledger.selection import Selection

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

    from pyplay.base.config.settings import Settings
    from pyplay.base.source.shapes import JsonObject
    from pyplay.inspection.scanning import Contents
    from pyplay.ledger.store.sql import Ledger

    Routes = Mapping[str, Sequence[JsonObject]]  # by machine


_SPOOLS = ("/var/spool/cron", "/var/spool/cron/crontabs")


def headers_of(ledger: Ledger, machines: Iterable[str]) -> dict[str, Header | None]:
    """Return the header of the baseline of each of `machines` that has ever answered."""
    names = list(machines)
    view = prefetched(ledger, Selection(documents={(kind, name) for kind in (MACHINE, BASELINE) for name in names}))
    return {name: header_of(view, name) for name in names if view.document(MACHINE, name).body}


class BaselineUpdate:
    """Collects the scans of one run.

    Attributes:
        earlier: By machine, the scans from before the run's changes. A later one is root's.
        crontabs: By machine, the users whose crontabs the run has changed. A user can write one, but not scan it.
    """

    def __init__(self, settings: Settings, ledger: Ledger) -> None:
        self._settings = settings
        self._ledger = ledger
        self._headers: dict[str, Header | None] = {}
        self.earlier: defaultdict[str, list[Scan]] = defaultdict(list)
        self.crontabs: defaultdict[str, set[str]] = defaultdict(set)

    def load(self, machines: Iterable[str]) -> None:
        """Read together what the ledger has about `machines`, unless that has been done."""
        if self._settings.watched_directories and (names := set(machines) - self._headers.keys()):
            self._headers |= dict.fromkeys(names) | headers_of(self._ledger, names)

    def first_scanners(self, routes: Routes) -> dict[str, Scanner]:
        """Return the scans to make before calls on `routes` change their machines. An empty route is an unknown one."""
        self.load(routes)
        scanners: dict[str, Scanner] = {}
        for machine, own_routes in routes.items():
            header = self._headers.get(machine)
            route = header and scanning_route(route or header.route for route in own_routes)
            if route and all(becomes_root(route) > becomes_root(scan.route) for scan in self.earlier.get(machine, ())):
                scanners[machine] = Scanner.of(self._settings, route)
        return scanners

    def add(self, machine: str, answer: object) -> None:
        """Keep the answer of one of the `first_scanners`, unless it has failed."""
        if isinstance(answer, Scan):
            self.earlier[machine].append(answer)

    def last_scanners(self, routes: Routes, passing: Collection[str]) -> dict[str, Scanner]:
        """Return the scans to make after a run has used `routes`. The `passing` machines get no first baseline."""
        watched = set(self._settings.watched_directories)
        scanners: dict[str, Scanner] = {}
        for machine, header in headers_of(self._ledger, {*routes, *self.earlier} if watched else ()).items():
            route = scanning_route([*(scan.route for scan in self.earlier.get(machine, ())), *routes.get(machine, ())])
            if route is None or (header is None and machine in passing):
                continue
            is_complete = header and watched <= set(header.watched) and (header.is_root or not becomes_root(route))
            if machine in self.earlier or not is_complete:
                scanners[machine] = Scanner.of(self._settings, route)
        return scanners

    def record(self, scans: Mapping[str, Scan], *, accepts_all: bool = False) -> Iterator[tuple[str, str]]:
        """Store the baselines that follow from the last `scans`, and yield each machine with a phrase to show.

        Raises AuthorError.
        """
        headers = headers_of(self._ledger, scans)
        changed = [name for name in headers if not self._is_unchanged(headers[name], name, scans[name])]
        for group in in_groups(changed):
            contents = {machine: scans[machine].contents(self._ledger.codec) for machine in group}
            update(self._ledger, partial(self._transaction, scans, contents, accepts_all=accepts_all))
            for machine, each in contents.items():
                yield from ((machine, phrase) for phrase in (*each.problems(), *each.warnings()))

    def _is_unchanged(self, header: Header | None, machine: str, scan: Scan) -> bool:
        if (
            header is None
            or machine in self.crontabs
            or not set(self._settings.watched_directories) <= set(header.watched)
        ):
            return False
        reports = {each.report for each in self.earlier.get(machine, ())}
        return reports == {scan.report} and (header.is_root or not becomes_root(scan.route))

    def _transaction(
        self, scans: Mapping[str, Scan], contents: Mapping[str, Contents], *, accepts_all: bool
    ) -> Transaction:
        view = prefetched(self._ledger, Selection(documents={(kind, name) for kind in KINDS for name in contents}))
        transaction = Transaction()
        for machine, (now, is_root, _missing, too_large) in contents.items():
            scan, old, baseline = scans[machine], header_of(view, machine), baseline_of(view, machine)
            watched = {*self._settings.watched_directories, *(old.watched if old else ())}.difference(too_large)
            header = Header(sorted(watched), scan.route, is_root, scan.identity["binding"], scan.identity["id"])
            if old is not None and old.is_root and not is_root:
                header = old._replace(watched=header.watched)
            if baseline is None:
                baseline = now
            elif accepts_all:
                baseline = baseline.with_all_of(now)
            else:
                known = view.document(MACHINE, machine).body
                earlier = [each for each in self.earlier.get(machine, ()) if is_proven(known, each.identity)]
                manifests = [each.contents(view.codec).manifest for each in earlier]
                baseline = baseline.after_run(manifests, now, partial(self._managed_fields, machine))
                # The baseline omits a crontab that was not seen, until root scans the machine again.
                written = (f"{directory}/{user}" for directory in _SPOOLS for user in self.crontabs.get(machine, ()))
                unseen = [path for path in written if baseline.covers(path) and not (now.covers(path) or is_root)]
                baseline = baseline._replace(closed=(*baseline.closed, *unseen))
            transaction.put.extend(storing(view, machine, header, baseline))
        return transaction

    def _managed_fields(self, machine: str, path: str) -> set[str]:
        key = Key(machine, "path", path)
        return managed_fields(self._ledger.find([key]).get(key))
