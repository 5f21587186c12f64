"""Update the baselines of machines after a run, or accept all their differences. See `ledger.baselines`.

A run scans a machine before it first changes it, and again at its end. Only what differs between those scans is the
run's own work. In between, the baseline's header has an `OpenRun`. If the last scan never happens, as after an
interrupt, the files' change times tell the run's work from later edits.

A route says as which user a machine is scanned. Root sees more than a login user. Besides files, a scan has items
such as `user:bob` and `key:FILE#FINGERPRINT`.
"""

import time
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.baselines import Header, Manifest, OpenRun, crontab_paths, managed_fields
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.kinds.baseline import BASELINE, BASELINE_KINDS, baseline_of, header_of, storing
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.machines import is_proven
from pyplay.ledger.model import CONTROLLER, Key, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import in_groups, prefetched
from pyplay.ledger.selection import Selection
from pyplay.state.inspection.run_times import RunTimes
from pyplay.state.inspection.scanning import Contents, Scan, Scanner, becomes_root, scanning_route
from pyplay.state.inspection.watch_settings import unwatchable_paths, watches_system
lazy from pyplay.ledger.store.sql import Ledger

type Routes = Mapping[str, Sequence[JsonObject]]  # by machine


def headers_of(ledger: Ledger, machines: Iterable[str]) -> dict[str, Header | None]:
    """Return the header of the baseline of each of `machines` that has ever answered."""
    names = list(machines)
    view = prefetched(ledger, Selection(documents={kind.key(name) for kind in (MACHINE, BASELINE) for name in names}))
    return {name: header_of(view, name) for name in names if MACHINE.read(view, name)}


class BaselineUpdate:
    """Collects the scans of one run.

    Attributes:
        earlier: By machine, the scans from before the run's changes. If there is a second one, it was made as root.
        crontabs: By machine, the users whose crontabs the run has changed. A user can write one, but not scan it.
        key_files: By machine, the files in which tasks manage authorized keys. They are watched wherever they are.
        unpacked: By machine, the files that the run has written from an archive or a checkout.
    """

    def __init__(self, settings: Settings, ledger: Ledger) -> None:
        self._settings = settings
        self._ledger = ledger
        self._headers: dict[str, Header | None] = {}
        self.earlier: defaultdict[str, list[Scan]] = defaultdict(list)
        self.crontabs: defaultdict[str, set[str]] = defaultdict(set)
        self.key_files: defaultdict[str, set[str]] = defaultdict(set)
        self.unpacked: defaultdict[str, set[str]] = defaultdict(set)

    def _watched(self, machine: str, header: Header | None) -> set[str]:
        """Return what the baseline of `machine` must cover: directories, and prefixes of items such as `user:`."""
        directories = self._settings.watched_directories
        watched = {*directories, *(f"key:{path}" for path in self.key_files.get(machine, ()))}
        if watches_system(directories):
            watched.add("user:")
        return watched.union(header.watched if header else ())

    def _is_complete(self, machine: str, header: Header | None, route: JsonObject) -> bool:
        """Whether the baseline has all that a scan on `route` would cover."""
        if header is None or self._watched(machine, header) != set(header.watched):
            return False
        return header.is_root or not becomes_root(route)

    def load(self, machines: Iterable[str]) -> None:
        """Read together what the ledger has about `machines`, unless that has been done."""
        if self._settings.watched_directories and (names := set(machines) - self._headers.keys()):
            self._headers |= dict.fromkeys(names) | headers_of(self._ledger, names)

    def first_scanners(self, routes: Routes) -> dict[str, Scanner]:
        """Return the scans to make before calls on `routes` change their machines.

        A machine without a baseline gets none. An empty route is an unknown one, and stands for that of the baseline.
        """
        self.load(routes)
        scanners: dict[str, Scanner] = {}
        for machine, own_routes in routes.items():
            header = self._headers.get(machine)
            route = header and scanning_route(route or header.route for route in own_routes)
            if not route:
                continue
            # A machine is scanned a second time only to see more, as root.
            earlier = self.earlier.get(machine, ())
            is_first_as_root = becomes_root(route) and not any(becomes_root(scan.route) for scan in earlier)
            if not earlier or is_first_as_root:
                scanners[machine] = Scanner.of(self._settings, route, self._watched(machine, header))
        return scanners

    def add(self, machine: str, answer: object) -> None:
        """Keep the answer of one of the `first_scanners`, unless it has failed."""
        self.add_all({machine: answer})

    def add_all(self, answers: Mapping[str, object]) -> None:
        """Keep the `answers` of the `first_scanners` that have not failed, and record their `OpenRun`."""
        scans = {machine: answer for machine, answer in answers.items() if isinstance(answer, Scan)}
        for machine, scan in scans.items():
            self.earlier[machine].append(scan)
        # A failure is harmless here. At worst, `drift` lists the run's own changes if the run is interrupted.
        with suppress(PyplayError), RunTimes(self._settings) as history:
            for group in in_groups(scans):
                group_scans = {name: scans[name] for name in group}
                update(self._ledger, partial(self._open_run_transaction, group_scans, history))

    def _open_run_transaction(self, scans: Mapping[str, Scan], history: RunTimes) -> Transaction:
        """Return the transaction that stores an `OpenRun` in the baseline of each scanned machine.

        If an interrupted run is still open there, what changed while it ran is first accepted into the baseline.
        """
        view, transaction = self._view(scans, BASELINE_KINDS), Transaction()
        for machine, scan in scans.items():
            header, baseline = header_of(view, machine), baseline_of(view, machine)
            if header is None or baseline is None or not is_proven(MACHINE.read(view, machine), scan.identity):
                continue
            contents = scan.contents(view.codec)
            now = contents.manifest
            new_baseline = None
            differing = {path for path, _ in baseline.differences(now)}
            if differing and header.open_run is not None:
                last_run = history.with_end(header.open_run, None if machine == CONTROLLER else [machine])
                own = {path for path in differing if last_run.has_changed(path, contents.time_of(path))}
                new_baseline = baseline.with_some_of(now, own)
                differing -= own
            # What still differs was there before this run, so it must never count as this run's work.
            run = OpenRun(scan.began, scan.skew, now.roots, now.closed, sorted(differing))
            transaction.put.extend(storing(view, machine, header._replace(open_run=run), new_baseline))
        return transaction

    def last_scanners(self, routes: Routes, passing: Collection[str]) -> dict[str, Scanner]:
        """Return the scans to make after a run has used `routes`.

        A machine in `passing` is scanned only if it already has a baseline. An example is the controller, if the run
        has used it only to call an API.
        """
        machines = {*routes, *self.earlier} if self._settings.watched_directories else ()
        scanners: dict[str, Scanner] = {}
        for machine, header in headers_of(self._ledger, machines).items():
            route = scanning_route([*(scan.route for scan in self.earlier.get(machine, ())), *routes.get(machine, ())])
            if route is None or (header is None and machine in passing):
                continue
            if machine in self.earlier or not self._is_complete(machine, header, route):
                scanners[machine] = Scanner.of(self._settings, route, self._watched(machine, header))
        return scanners

    def record(self, scans: Mapping[str, Scan], *, accepts_all: bool = False) -> Iterator[tuple[str, str]]:
        """Store the baselines that follow from the last `scans`, and yield each machine with a phrase to show.

        Raises AuthorError.
        """
        headers = headers_of(self._ledger, scans)
        changed = [name for name in headers if not self._is_unchanged(headers[name], name, scans[name])]
        for group in in_groups(self.earlier.keys() - changed):
            update(self._ledger, partial(self._close_run_transaction, group, scans))
        for group in in_groups(changed):
            contents = {machine: scans[machine].contents(self._ledger.codec) for machine in group}
            update(self._ledger, partial(self._baseline_transaction, scans, contents, accepts_all=accepts_all))
            for machine, each in contents.items():
                phrases = (*each.problems, *unwatchable_paths(self._settings, each.manifest, each.missing))
                yield from ((machine, phrase) for phrase in phrases)

    def accept(self, machine: str, scan: Scan, names: Collection[str]) -> None:
        """Accept the state that the files and items `names` have in `scan`. Raises AuthorError."""
        now = scan.contents(self._ledger.codec).manifest

        def transaction() -> Transaction:
            view = self._view([machine], BASELINE_KINDS)
            header, baseline = header_of(view, machine), baseline_of(view, machine)
            if header is None or baseline is None:
                return Transaction()
            return Transaction(put=[*storing(view, machine, header, baseline.with_some_of(now, names))])

        update(self._ledger, transaction)

    def _view(self, machines: Iterable[str], kinds: Sequence[DocumentKind[Any]]) -> Ledger:
        return prefetched(self._ledger, Selection(documents={kind.key(name) for name in machines for kind in kinds}))

    def _is_unchanged(self, header: Header | None, machine: str, scan: Scan) -> bool:
        """Whether the baseline of `machine` can stay: it is complete, and the last `scan` equals the first ones."""
        if machine in self.crontabs or not self._is_complete(machine, header, scan.route):
            return False
        return {each.reports for each in self.earlier.get(machine, ())} == {scan.reports}

    def _close_run_transaction(self, machines: Sequence[str], unchanged: Collection[str]) -> Transaction:
        """Return the transaction that closes this run on `machines`, whose baselines stay as they are.

        The open run is dropped on the `unchanged` machines. The others had no last scan, so it only gets its end time.
        """
        view, transaction = self._view(machines, (MACHINE, BASELINE)), Transaction()
        for machine in machines:
            header = header_of(view, machine)
            run = header and header.open_run
            if header and run and any(scan.began == run.began for scan in self.earlier[machine]):
                ended = None if machine in unchanged else run._replace(ended=time.time() + run.skew)
                transaction.put.extend(storing(view, machine, header._replace(open_run=ended), None))
        return transaction

    def _baseline_transaction(
        self, scans: Mapping[str, Scan], contents: Mapping[str, Contents], *, accepts_all: bool
    ) -> Transaction:
        """Return the transaction that stores the new baselines. With `accepts_all`, they take over every difference."""
        view, transaction = self._view(contents, (*BASELINE_KINDS, OBSERVED)), Transaction()
        for machine, now in contents.items():
            scan = scans[machine]
            old = header_of(view, machine)
            baseline = baseline_of(view, machine)
            watched = sorted(self._watched(machine, old).difference(now.too_large))
            header = Header(watched, scan.route, now.is_root, scan.identity["binding"], scan.identity["id"])
            if old is not None and old.is_root and not now.is_root:  # later checks must still scan as root
                header = old._replace(watched=watched, open_run=None)
            if baseline is None:
                baseline = now.manifest
            elif accepts_all:
                baseline = baseline.with_all_of(now.manifest)
            else:
                baseline = self._after_run(view, machine, baseline, now)
                # This run made no first scan here, so an open run in the header is another run's, and must stay.
                if old is not None and machine not in self.earlier:
                    header = header._replace(open_run=old.open_run)
            transaction.put.extend(storing(view, machine, header, baseline))
        return transaction

    def _after_run(self, view: Ledger, machine: str, baseline: Manifest, now: Contents) -> Manifest:
        """Return `baseline` with the changes that the run has made between its first scans and `now`."""
        known = MACHINE.read(view, machine)
        scans = [each for each in self.earlier.get(machine, ()) if is_proven(known, each.identity)]
        earlier = [each.contents(view.codec).manifest for each in scans]
        generated = ObservedFiles(view, machine).created  # the observed files that a task has created

        def accepted_fields(path: str) -> set[str]:
            """Return the fields of `path` whose new values are accepted even if they differed before the run.

            Those are the fields that a task manages, and the content if the run has written all of it.
            """
            if not path.startswith("/"):
                return set()
            key = Key(machine, "path", path)
            fields = managed_fields(self._ledger.find([key]).get(key))
            old_digests = {manifest.files[path].content for manifest in earlier if path in manifest.files}
            # The host says how the file changed from the content with `digest`. It was "replaced" if none of the old
            # text is left, and "overwritten" if it was written in place and lost some lines.
            digest, how = now.rewritten.get(path, ("", ""))
            is_rewritten = digest in old_digests and (how == "replaced" or (how == "overwritten" and path in generated))
            state = now.manifest.files.get(path)
            is_unpacked = (
                path in self.unpacked.get(machine, ()) and state is not None and state.content not in old_digests
            )
            return fields | {"content"} if is_rewritten or is_unpacked else fields

        baseline = baseline.after_run(earlier, now.manifest, accepted_fields)
        # A login user can write a crontab, but cannot scan it. Mark it as unknown (`closed`) until root scans again.
        written = (path for user in self.crontabs.get(machine, ()) for path in crontab_paths(user))
        unseen = [path for path in written if baseline.covers(path) and not (now.manifest.covers(path) or now.is_root)]
        return baseline._replace(closed=(*baseline.closed, *unseen))
