"""Run a worker's lookups on the controller: those that start programs, write files or use the network, and all plugins.

The other lookups read only through `base.source.inputs`, so they run in the worker with the controller's files.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.executor.cluster.calls import Shared
from pyplay.language.templating.effects import effects_of
from pyplay.language.templating.lookup_call import run_lookup
from pyplay.language.templating.lookups.base import LookupCall
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.marks import is_lazy
from pyplay.language.templating.scope import MISSING, Scope
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.hostvars import HostVars
lazy from pyplay.executor.cluster.files import ControllerView
lazy from pyplay.executor.inherited import WorkerSetup


class ForwardedLookups(Mapping[str, "Callable[..., Any]"]):
    """The worker's `lookups`, of which those that need the controller call its `LookupService`, `service`."""

    def __init__(self, service: Any, view: ControllerView, lookups: Mapping[str, Callable[..., Any]]) -> None:
        self._service, self._view, self._lookups = service, view, lookups

    def __getitem__(self, name: str) -> Callable[..., Any]:
        lookup = self._lookups[name]
        if not effects_of(name, lookup).is_direct:
            return lookup
        return _ForwardedLookup(self._service, self._view, name, lookup)

    def __iter__(self) -> Iterator[str]:
        return iter(self._lookups)

    def __len__(self) -> int:
        return len(self._lookups)


class _ForwardedLookup:
    def __init__(self, service: Any, view: ControllerView, name: str, own: Callable[..., Any]) -> None:
        self._service, self._view, self._name, self._own = service, view, name, own
        self.pyplay_effects = effects_of(name, own)

    @cached_property
    def pyplay_lazy(self) -> bool:
        is_built_in = self._own is LOOKUPS.get(short_name(self._name))
        return is_lazy(self._own) if is_built_in else self._service.is_lazy(self._name)

    def __call__(self, terms: Any, call: LookupCall, /, **options: Any) -> list[Any]:
        templar = call.templar
        place = {"search_path": tuple(templar.search_path), "basedir": templar.basedir, "subdir": call.subdir}
        lookup = self._name, terms, options
        try:
            results, notices, secrets, paths = self._service.run(
                self._view.circumstances(), lookup, Shared(_ScopeService(templar.scope)), place, wantlist=call.wantlist
            )
        finally:
            self._view.forget()
        for path in paths:
            inputs.note_path(path)
        for text in secrets:
            templar.environment.secrets.add(text)
        for notice in notices:
            call.on_warning(notice)
        return results


class _ScopeService:
    """The variables of a lookup's caller, in the worker."""

    def __init__(self, scope: Scope) -> None:
        self._scope, self.is_injected, self.is_fact = scope, scope.is_injected, scope.is_fact

    def get(self, name: str) -> tuple[str, Any]:
        value = self._scope.get(name)
        if value is MISSING:
            return "missing", None
        return ("hostvars", None) if isinstance(value, HostVars) else ("value", value)

    def names(self) -> list[str]:
        return list(self._scope.names())


class _WorkerScope:
    """A `_ScopeService`, as the controller sees it. Implements `Scope`."""

    def __init__(self, service: Any, hostvars: HostVars) -> None:
        self._service, self._hostvars = service, hostvars
        self._values: dict[str, Any] = {}

    def get(self, name: str, /) -> Any:
        if name not in self._values:
            kind, value = self._service.get(name)
            self._values[name] = {"missing": MISSING, "hostvars": self._hostvars}.get(kind, value)
        return self._values[name]

    def names(self) -> Iterable[str]:
        return self._service.names()

    def is_injected(self, name: str, /) -> bool:
        return self._service.is_injected(name)

    def is_constant(self, name: str, /) -> bool:
        del name
        return False

    def is_fact(self, name: str, /) -> bool:
        return self._service.is_fact(name)


class LookupService:
    """Runs lookups for a worker. `catch_up` brings the variables of `setup` up to date.

    `in_thread` takes the worker's circumstances (see `InputView`) and a function.
    """

    def __init__(self, setup: WorkerSetup, in_thread: Callable[..., Any], catch_up: Callable[[], None]) -> None:
        self._setup, self._in_thread, self._catch_up = setup, in_thread, catch_up
        self._secrets_sent = len(setup.environment.secrets)

    def is_lazy(self, name: str) -> Any:
        """Return an awaitable for whether the lookup accepts undefined values."""
        return self._in_thread(None, lambda: is_lazy(self._setup.environment.lookups[name]))

    async def run(
        self, circumstances: Any, lookup: tuple[str, Any, Any], scope: Any, place: dict[str, Any], *, wantlist: bool
    ) -> tuple[Any, ...]:
        """Return the results of `lookup`, its warnings, the secrets that are new to the worker, and the paths read."""
        self._catch_up()
        plays, environment = self._setup.shared_tasks.plays.values(), self._setup.environment
        play = next((play for play in plays if play.basedir == place["basedir"]), None)
        templar = Templar(environment, _WorkerScope(scope, self._setup.variables.hostvars_of(play)), **place)
        paths = set[str]()

        def run_watched() -> list[Any]:
            with inputs.watching_paths(paths.add):
                return run_lookup(templar, *lookup, wantlist=wantlist)

        results = await self._in_thread(circumstances, run_watched)
        secrets = tuple(environment.secrets)[self._secrets_sent :]
        self._secrets_sent += len(secrets)
        return results, templar.take_notices(), secrets, sorted(paths)
