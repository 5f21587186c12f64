"""Read from a task's variables where, as whom and in which environment its calls run."""

from collections.abc import Callable

from pyplay.base.blocking import without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.text import origin_of
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.tasks.contract.values import variable
from pyplay.tasks.hosts import option_sources
from pyplay.tasks.hosts.option_sources import RoutePlugins, defined_names
from pyplay.tasks.keywords import environment_of
lazy from pyplay.tasks.context import RemoteRequest, TaskContext
lazy from pyplay.tasks.hosts.connection_options import Destination, OptionReader
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.interpreter import under_environment

_OPEN_FILES = "ansible_python_module_rlimit_nofile"


class DestinationResolver:
    """Resolves the destination of one request when it is first needed, since many tasks never contact a host.

    Attributes:
        destination: None until it is resolved. The other attributes are set together with it.
        environment: The task's rendered `environment`.
        interpreter: The interpreter as the variables name it.
        open_files: The modules' limit on open files, or 0 to keep that of the host.
    """

    def __init__(
        self, request: RemoteRequest, context: TaskContext, plugins: Callable[[], RoutePlugins] | None
    ) -> None:
        self._request, self._context, self._plugins = request, context, plugins
        self.destination: Destination | None = None
        self.environment: dict[str, str] = {}
        self.interpreter: str | None = None
        self.open_files = 0
        self.connect_timeout: float | None = None  # if set, later resolutions use it in place of the connection's

    async def resolve(self) -> Destination:
        """Return the destination. Raises AuthorError."""
        if self.destination is None:
            destination, self.environment = await self._context.evaluator.run(self._read_destination)
            if self.connect_timeout is not None:
                connection = replace(destination.connection, timeout=self.connect_timeout)
                destination = replace(destination, connection=connection)
            self.destination = destination
        return self.destination

    def resolve_without_lookups(self) -> None:
        """Resolve the destination. Raises BlockingLookup instead of running a lookup that may have side effects."""
        self.destination, self.environment = without_blocking(self._read_destination, repeatable=False)

    def interpreters(self, module: BuiltModule, kind: str) -> dict[str, str] | None:
        """Return the overrides for the module's interpreter, from `ansible_ruby_interpreter` and the like."""
        request = self._request
        there = self._context.variables.templar(request.target, request.play, request.task)
        name, templar = f"ansible_{module.shebang_program}_interpreter", there.with_vars(request.overlay)
        value = variable(templar, name)
        if value is not None:
            option_sources.check_program(name, templar, value, kind, request.target)
        return None if value is None else {module.shebang_program: str(value)}

    def option_reader(self) -> OptionReader:
        """Return the reader of the connection and become options."""
        request, context = self._request, self._context
        there = context.variables.templar(request.target, request.play, request.task)
        if delegated := request.target != request.owner:
            there = there.at(Stage.KEYWORDS, request.target)
        return OptionReader(
            request.target,
            there.with_vars(request.overlay) if request.overlay else there,
            request.task,
            context.options,
            context.settings,
            defined=defined_names(there.scope, request.overlay),
            keyword_templar=request.templar if delegated else None,
            engines=context.engines,
            plugins=self._plugins,
        )

    def _read_destination(self) -> tuple[Destination, dict[str, str]]:
        request, context, reader = self._request, self._context, self.option_reader()
        self.open_files = _open_files_limit(request.templar, context.settings.python_module_rlimit_nofile)
        destination = reader.destination_for_core() if request.core else context.destinations.read(reader)
        request.templar.notices.extend(reader.sources.warnings)
        login, secrets = destination.connection, request.templar.environment.secrets
        become_password = destination.become and destination.become.password
        for text in (login.password, login.passphrase, login.private_key, become_password):
            if text and text not in secrets:
                secrets.add(text)
        self.interpreter = destination.interpreter
        if environment := environment_of(request.templar, request.task):
            interpreter = under_environment(destination.interpreter, environment)
            if interpreter != destination.interpreter:
                destination = replace(destination, interpreter=interpreter)
        return destination, environment


def _open_files_limit(templar: Templar, default: int) -> int:
    """Return the limit on a module's open files, which a variable can set per host. Raises PlaybookError."""
    value = variable(templar, _OPEN_FILES)
    if value is None:  # a variable that is `omit` also overrides the setting
        return 0 if is_template(templar.scope.get(_OPEN_FILES)) else default
    if not str(value).strip().isdecimal():
        raise PlaybookError.of("wrong-type", f"{_OPEN_FILES} is not a number of files: {value!r}", origin_of(value))
    return int(value)
