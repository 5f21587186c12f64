"""Find errors in templates and conditions without rendering them."""

from collections.abc import Iterator
from typing import Any

import jinja2

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.splitter import is_one_template
from pyplay.base.source.syntax_trees import parse_expression
from pyplay.base.source.text import Trusted, origin_of
from pyplay.language.templating import errors
from pyplay.language.templating.compiler.named_calls import named_calls
from pyplay.language.templating.conditional import with_compat_note
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
lazy from pyplay.language.templating.environment import TemplateEnvironment


class Inspector:
    """Finds syntax errors and unknown filters and tests in user-written texts."""

    def __init__(self, environment: TemplateEnvironment) -> None:
        self._environment = environment
        self._templar = Templar(environment, MapScope({}))
        self._valid_texts: set[tuple[str, bool]] = set()  # a cache: one role may be used in hundreds of plays

    def of_template(self, text: str) -> list[Diagnostic]:
        """Return the errors and warnings for the templates in `text`."""
        return self._check_text(text, origin_of(text), expression=False) if isinstance(text, Trusted) else []

    def of_condition(self, condition: str) -> list[Diagnostic]:
        """Return the errors and warnings for one condition, which is normally an expression without `{{ }}`."""
        if not isinstance(condition, Trusted) or not condition.strip():
            return []
        is_legacy = self._environment.settings.accepts_legacy_syntax
        if has_template(condition) and (is_legacy or is_one_template(condition.strip())):
            return self.of_template(condition)
        return with_compat_note(condition, self._check_text(condition, origin_of(condition), expression=True))

    def _check_text(self, text: str, origin: Origin | None, *, expression: bool) -> list[Diagnostic]:
        if (text, expression) in self._valid_texts:
            return []
        diagnostics = list(self._parse_and_check(text, origin, expression=expression))
        if not diagnostics:
            self._valid_texts.add((text, expression))
        return diagnostics

    def _parse_and_check(self, text: str, origin: Origin | None, *, expression: bool) -> Iterator[Diagnostic]:
        jinja: Any = self._environment.jinja
        try:
            tree = parse_expression(jinja, text) if expression else jinja.parse(text)
        except jinja2.TemplateSyntaxError as error:
            yield from self._syntax_diagnostics(error, text, origin)
            return
        for kind, name, is_certain in named_calls(tree):
            table: Any = jinja.filters if kind == "filter" else jinja.tests
            if name not in table:
                problem = errors.unknown_call(kind, name, text, origin, self._templar)
                yield problem if is_certain else replace(problem, severity=Severity.WARNING)

    def _syntax_diagnostics(
        self, error: jinja2.TemplateSyntaxError, text: str, origin: Origin | None
    ) -> Iterator[Diagnostic]:
        problem: Any = errors.template_error(error, text, origin, self._templar)
        if isinstance(problem, AuthorError):
            yield from problem.diagnostics
