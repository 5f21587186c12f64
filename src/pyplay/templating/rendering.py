"""The rendering state, and the templar protocols that this package depends on."""

from __future__ import annotations

import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.templating.lookups.base import TemplarLike
from pyplay.templating.undefined import Undefined, failed

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterator, Mapping

    import jinja2

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.templating.secrets import SecretTexts

    Frame = tuple[int, int, str]  # the ids of the scope and template, and the template's name in messages

MAX_FAILED_CALLS = 1000
"""How many failed calls one template may leave unused. Each holds kilobytes, and a host can provoke one per line."""


class RenderState(threading.local):
    """The rendering state of one thread.

    `stack` holds the templates under way, to find cycles; `template` is the innermost one. `sink` takes the notices of
    the outermost one. `templar` is used to load included and imported files.
    """

    def __init__(self, secrets: SecretTexts) -> None:
        self._secrets = secrets
        self.stack: list[Frame] = []
        self.template = ""
        self.sink: list[Diagnostic] | None = None
        self.templar: Renderer | None = None
        self._depth = self._failures = 0

    def enter(self, template: str, notices: list[Diagnostic]) -> str:
        """Make `template` the innermost one. Returns the one around it, for `leave`."""
        if not self.stack:
            self.sink = notices
        if not self._depth:  # a template file counts, although it is not on the stack
            self._failures = 0
            self._secrets.start_template()
        self._depth += 1
        outer, self.template = self.template, template
        return outer

    def leave(self, outer: str) -> None:
        """Go back to the template that `enter` returned."""
        self.template = outer
        self._depth -= 1

    def tolerate(self, error: Exception) -> Undefined:
        """Return the value that stands for the `error` of a call. Raises it if the template has had too many."""
        self._failures += 1
        if self._failures > MAX_FAILED_CALLS:
            raise error
        return failed(error)

    @contextmanager
    def loading_for(self, templar: Renderer) -> Generator[None]:
        """Within the block, search included files where `templar` does."""
        outer, self.templar = self.templar, templar
        try:
            yield
        finally:
            self.templar = outer


class CompiledFile(Protocol):
    """A template file that is ready to run."""

    def parts(self, templar: Renderer) -> Iterator[Any]:
        """Render it for `templar`, part by part."""
        ...


class RenderEnvironment(Protocol):
    """The state shared by all renderings in a process. `TemplateEnvironment` implements it."""

    settings: Any
    state: RenderState
    lookups: Mapping[str, Callable[..., Any]]
    inventory_hostnames: Callable[[str], list[str]] | None
    read_bytes: Callable[[str], bytes] | None
    secrets: SecretTexts

    @property
    def jinja(self) -> jinja2.Environment:
        """Jinja's own environment."""
        ...

    @property
    def takes_old(self) -> bool:
        """Whether syntax that ansible-core 2.18 accepted is accepted, with a warning."""
        ...

    @property
    def broken_conditionals(self) -> bool:
        """Whether conditions may be other than boolean, with a warning."""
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
        """Return the variable `name`, rendered at its top level; Jinja's `missing` if there is none."""
        ...

    def render(self, value: Any) -> Any:
        """Return `value` rendered at its top level."""
        ...

    def expression(self, expression: str, *, is_condition: bool = False) -> Any:
        """Return the value of a bare expression, rendered at its top level."""
        ...

    def with_search_directory(self, directory: str) -> Renderer:
        """Return a templar that searches files in `directory` before all others."""
        ...

    def template_directories(self) -> list[str]:
        """Return the directories in which included templates are searched, nearest first."""
        ...

    def find_template(self, name: str) -> str | None:
        """Return the path of the template file `name`, or None if there is none."""
        ...
