"""What `pyplay install`, `galaxy` and `mirror` do with a set of requirements, from fetching to the lock file."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path

from pyplay.base.dataclass import dataclass, replace
from pyplay.galaxy import installed
from pyplay.galaxy.choice import select_content
from pyplay.galaxy.collections import CollectionSelector
from pyplay.galaxy.context import FetchContext, InstallOptions
from pyplay.galaxy.install import Installer
from pyplay.galaxy.lock import INSTALLED, LockEntry, write_lock
from pyplay.galaxy.mirror.build import ProviderBuild
from pyplay.galaxy.mirror.layout import MirrorLayout
from pyplay.galaxy.mirror.provider_lock import ProviderLock
from pyplay.galaxy.names import ContentKind, Requirement
from pyplay.galaxy.network.watcher import DownloadReporter
from pyplay.galaxy.outdated import Update, UpdateFinder, provider_updates
from pyplay.galaxy.requirement_sets import RequirementSet
from pyplay.galaxy.signatures import verify_signatures
from pyplay.galaxy.sources import ConfiguredSource, Sources
lazy from pyplay.galaxy.environment import InstallEnvironment
lazy from pyplay.galaxy.mirror.content import ContentMirror


@dataclass(frozen=True, slots=True)
class Operations:
    """The operations of one command. Any method may raise AuthorError.

    Attributes:
        server: The only Galaxy server to use, if the user has named one.
        print_line: Shows a line of progress.
        new_reporter: Returns a reporter for a series of downloads.
    """

    environment: InstallEnvironment
    options: InstallOptions
    server: str | None
    print_line: Callable[[str], None]
    new_reporter: Callable[[], DownloadReporter]

    def context(self, wanted: RequirementSet | None = None, building: ContentMirror | None = None) -> FetchContext:
        """Return the services for fetching `wanted`, if need be into the mirror `building`."""
        options, project = self.options, None
        if wanted is not None:
            options, project = self._options_for(wanted), wanted.path.parent if wanted.path else None
        sources = self.environment.sources(
            self.server, offline=options.offline, print_line=self.print_line, building=building, pools=options.as_galaxy
        )
        return FetchContext(sources, self.environment.web(), options, self.new_reporter(), project, building)

    def _options_for(self, wanted: RequirementSet) -> InstallOptions:
        return replace(self.options, upgrade_only=wanted.upgrade_only, shared_lock=bool(wanted.others))

    def _provider_lock(self, wanted: RequirementSet) -> ProviderLock:
        options = self._options_for(wanted)
        return ProviderLock(wanted.lock.providers, upgrades=options.upgrades, shared=options.shared_lock)

    def installer(
        self, context: FetchContext, path: str | None, on_installed: Callable[[LockEntry, Path], None]
    ) -> Installer:
        """Return an installer for the directory `path`, or else for the configured ones."""
        collections, roles = self.environment.collections(path), self.environment.roles(path)
        search = self.environment.collections() if self.options.as_galaxy or not path else []
        return Installer(context, collections[0], roles[0], search=search, on_installed=on_installed)

    def install(self, wanted: RequirementSet, path: str | None) -> None:
        """Install `wanted`, and write its lock file unless the options forbid a change."""
        context, provider_lock = self.context(wanted), self._provider_lock(wanted)
        lock_file = None if self.options.frozen or self.options.locked else wanted.path
        providers = wanted.lock.providers
        if self.options.locked:
            provider_lock.check_requirements(wanted.providers)
        elif lock_file:
            providers = provider_lock.updated(
                wanted.providers, partial(self.environment.provider_mirror, context=context)
            )
        installer = self.installer(
            context, path, lambda new, target: self.print_line(f"{new.name} {new.version} -> {target}")
        )
        entries = installer.install(wanted.content, wanted.lock.content)
        if lock_file and write_lock(lock_file, [*entries, *providers]):
            self.print_line(wanted.written_line)

    def publish(self, wanted: RequirementSet, mirror: ContentMirror) -> None:
        """Add `wanted` to `mirror`."""
        options, lock, provider_lock = self.options, wanted.lock, self._provider_lock(wanted)
        if options.frozen or options.locked:
            provider_lock.check_requirements(wanted.providers)
        elif (lock.content or lock.providers) and not options.upgrade:
            self.print_line(f"using the versions in {wanted.path}; add --upgrade for the newest")
        build = ProviderBuild(
            MirrorLayout(mirror.root), self.environment.provider_source, self.new_reporter(), provider_lock
        )
        build.publish(wanted.providers, frozen=options.frozen)
        if wanted.content or lock.content:
            mirror.publish(wanted.content, lock.content, self.context(wanted, mirror))

    def lock(self, wanted: RequirementSet, path: Path, mirror: str) -> None:
        """Write the lock file `path` from what the directory or URL `mirror` has, and install nothing."""
        environment, server = self.environment, self.environment.mirror(mirror)
        providers = self._provider_lock(wanted).updated(wanted.providers, lambda _: server.providers, refresh=True)
        sources = Sources(
            [ConfiguredSource(server)], make_server=environment.server, offline=False, print_line=self.print_line
        )
        context = FetchContext(sources, environment.web(), self._options_for(wanted), self.new_reporter(), path.parent)
        with tempfile.TemporaryDirectory() as scratch:
            scratches = dict.fromkeys(ContentKind, Path(scratch))
            entries = select_content(context, wanted.content, wanted.lock.content, scratches).entries
        self.print_line(wanted.written_line if write_lock(path, [*entries, *providers]) else f"{path} is up to date")

    def updates(self, sets: Sequence[RequirementSet], path: str | None) -> Iterator[Update | None]:
        """Yield what the sources have for the entries in the locks of `sets`, or else for those installed in `path`."""
        environment = self.environment
        for wanted in sets:
            finder = UpdateFinder(
                replace(self.context(wanted), options=self.options), wanted.content, wanted.lock.content
            )
            yield from map(finder.find, wanted.lock.content.values())
            yield from provider_updates(wanted.providers, wanted.lock.providers, environment.provider_source)
        if not sets:
            items = (*installed.collections(environment.collections(path)), *installed.roles(environment.roles(path)))
            entries = (LockEntry(item.kind, item.name, item.version, INSTALLED, ()) for item in items if item.version)
            yield from map(UpdateFinder(self.context(), (), {}).find, entries)

    def compare_with_origin(self, requirement: Requirement, path: str | None) -> list[str]:
        """Return how an installed collection differs from its own checksums, or else from the copy on its server."""
        copy = installed.find(requirement.name, ContentKind.COLLECTION, self.environment.collections(path))
        if problems := installed.verify(copy):
            return problems
        if self.options.offline:
            keys, web = self.options.keys, self.environment.web()
            verify_signatures(requirement.name, copy.path, requirement.signatures, (), keys=keys, web=web)
            return []
        with tempfile.TemporaryDirectory() as scratch:
            selector = CollectionSelector(self.context(), Path(scratch), {}, {})
            served = selector.choose([replace(requirement, version=f"=={copy.version}")])[0][0]
            return installed.differences(copy, served.directory)
