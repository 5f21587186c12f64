"""The per-thread state of rendering, and protocols for the templar and the environment.

`templar` and `environment` import several modules that need to refer back to their classes. Those modules use the
protocols instead, which avoids an import cycle.
"""

import threading
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import contextmanager
from typing import Any, Protocol

import jinja2

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import Variables
from pyplay.language.templating.identity import IDENTITIES, Identities, may_write_yaml
from pyplay.language.templating.lookups.base import TemplarLike
from pyplay.language.templating.undefined import Undefined, deferred_error
lazy from pyplay.language.templating.secrets import SecretTexts

type Frame = tuple[int, int, str]  # (id of the scope, id of the template, the name to show in messages)

MAX_FAILED_CALLS = 1000
"""How many filter, test or lookup calls may fail in one template before the error is raised at once.

Normally a failure is stored in an undefined value, and raised only if that is used. Each stored failure takes
kilobytes, and a host can provoke one for every line of its output.
"""


class RenderState(threading.local):
    """The rendering state of one thread.

    Attributes:
        stack: The templates that are being rendered, outermost first. It is used to detect cycles.
        template: The text of the innermost template.
        sink: The list that collects warnings for the outermost template.
        templar: The templar whose search path is used to find included and imported files.
        imports: The files that the current template has imported, as Jinja's modules.
        rendering: A token that is replaced whenever an outermost template is finished.
    """

    def __init__(self) -> None:
        self.stack: list[Frame] = []
        self.template = ""
        self.sink: list[Diagnostic] | None = None
        self.templar: Renderer | None = None
        self.imports: dict[jinja2.Template, Any] = {}
        self.rendering = object()
        self._depth: int = 0
        self._failures = 0
        self._identities_depth = 0  # the depth of the template for which identities are tracked, or 0

    def enter(self, template: str, notices: list[Diagnostic], content: str = "") -> str:
        """Start rendering `template`. Return the enclosing template, which the caller must pass to `leave`.

        For a template file, `template` carries only the origin, and `content` is the text.
        """
        if not self.stack:
            self.sink = notices
        if not self._depth:  # unlike `stack`, the depth also counts template files
            self._failures = 0
        self._depth += 1
        if not self._identities_depth and may_write_yaml(content or template):
            self._identities_depth = self._depth
            IDENTITIES.set(Identities())
        outer, self.template = self.template, template
        return outer

    def leave(self, outer: str) -> None:
        """Finish the current template. `outer` is the value that `enter` returned."""
        self.template = outer
        if self._depth == self._identities_depth:
            self._identities_depth = 0
            IDENTITIES.set(None)
        self._depth -= 1
        if not self._depth:
            self.rendering = object()

    def tolerate(self, error: Exception) -> Undefined:
        """Return an undefined value that carries `error`. Raises `error` instead after too many failed calls."""
        self._failures += 1
        if self._failures > MAX_FAILED_CALLS:
            raise error
        return deferred_error(error)

    def warn(self, notice: Diagnostic) -> None:
        """Add `notice` to the warnings of the outermost template, unless it is there already."""
        if self.sink is not None and notice not in self.sink:
            self.sink.append(notice)

    @contextmanager
    def loading_for(self, templar: Renderer) -> Generator[None]:
        """During the block, find included files on the search path of `templar`, and import files afresh."""
        outer = self.templar, self.imports
        self.templar, self.imports = templar, {}
        try:
            yield
        finally:
            self.templar, self.imports = outer


class CompiledFile(Protocol):
    """A template file that is ready to run."""

    def parts(self, templar: Renderer) -> Iterator[Any]:
        """Render the file with the variables of `templar`, yielding the output part by part."""
        ...


class OldRules(Protocol):
    """How ansible-core 2.16 made values from output. `old_values.OldValues` implements it."""

    text_of: Callable[[Any], str]

    def convert(self, value: Any) -> Any:
        """Return what a template that outputs `value` gives."""
        ...

    def warn(self, message: str, advice: str) -> None:
        """Warn that the current template may not give what it gave in 2.16."""
        ...

    def join_text(self, parts: Iterator[Any]) -> Any:
        """Return the text of a template file."""
        ...


class RenderEnvironment(Protocol):
    """The state shared by all renderings in a process. `TemplateEnvironment` implements it."""

    settings: Any
    state: RenderState
    lookups: Mapping[str, Callable[..., Any]]
    inventory_hostnames: Callable[[str], list[str]] | None
    read_bytes: Callable[[str], bytes] | None
    reader: Callable[[Any, Callable[[], Any]], Any]
    secrets: SecretTexts
    omitted_keys: set[Any]

    @property
    def old(self) -> OldRules | None:
        """The rules of `compat = 2.16`, or None without that setting."""
        ...

    @property
    def jinja(self) -> jinja2.Environment:
        """Jinja's own environment."""
        ...

    @property
    def allows_broken_conditionals(self) -> bool:
        """Whether a non-boolean condition is only a warning instead of an error."""
        ...

    def compile_template(self, text: str, options: Mapping[str, Any], path: str | None) -> CompiledFile:
        """Compile the content `text` of the file at `path` with Jinja's `options`."""
        ...


class Renderer(TemplarLike, Protocol):
    """The part of a `Templar` that contexts, errors, conditionals and template files need."""

    notices: list[Diagnostic]
    subdir: str

    @property
    def environment(self) -> RenderEnvironment:
        """The state shared by all renderings."""
        ...

    def variable(self, name: str) -> Any:
        """Return the variable `name`, rendered as by `render`, or Jinja's `missing` if there is none."""
        ...

    def render(self, value: Any) -> Any:
        """Render `value` if it is a template. A container is wrapped so that its items are rendered on access."""
        ...

    def expression(self, expression: str, *, is_condition: bool = False) -> Any:
        """Evaluate an expression written without `{{ }}`. Containers in the result may render on access."""
        ...

    def with_vars(self, extra: Variables) -> Renderer:
        """Return a templar in which the unrendered variables `extra` take precedence over all others."""
        ...

    def with_search_directory(self, directory: str) -> Renderer:
        """Return a templar that searches `directory` for files first."""
        ...

    def template_directories(self) -> list[str]:
        """Return the directories in which included templates are searched, nearest first."""
        ...

    def find_template(self, name: str) -> str | None:
        """Return the path of the template file `name`, or None if there is none."""
        ...
