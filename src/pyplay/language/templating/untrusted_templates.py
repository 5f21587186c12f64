"""Templars that report template syntax in untrusted text, to help users see why a template is not rendered.

They implement the setting `untrusted_template_behavior`, and are used only if it is `warning` or `error`.
"""

from collections.abc import Iterator
from typing import Any, cast

from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.shortening import shorten
from pyplay.language.templating.memo import note_impure
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar

_HELP = (
    "only playbooks, roles, inventories and the command line can supply templates; results and !unsafe strings cannot"
)


def templar_class(behaviour: str) -> type[Templar]:
    """Return the class of templars for a value of the setting: `ignore`, `warning` or `error`."""
    return {"warning": WarningTemplar, "error": StrictTemplar}.get(behaviour, Templar)


class WarningTemplar(Templar):
    """Warns whenever a template reads a variable that holds template syntax in untrusted text."""

    __slots__ = ()

    def variable(self, name: str) -> Any:
        """Return the variable as `Templar` does, after checking its contents."""
        raw = self.scope.get(name)
        if raw is not MISSING:
            for text in _find_untrusted_templates(raw):
                note_impure()
                shown = shorten(text, 80)
                self._report(f"Encountered untrusted template in variable '{name}': {shown}")
        return super().variable(name)

    def _report(self, message: str) -> None:
        self.notices.append(Diagnostic("untrusted-template", message, severity=Severity.WARNING, help=_HELP))


class StrictTemplar(WarningTemplar):
    """Raises TemplateError instead of warning."""

    __slots__ = ()

    def _report(self, message: str) -> None:
        raise TemplateError.of("untrusted-template", message, help=_HELP)


def _find_untrusted_templates(value: Any) -> Iterator[str]:
    """Yield the plain strings in `value` that contain template syntax. Trusted and vault strings are skipped."""
    if type(value) is str:
        if is_template(value):
            yield value
    elif isinstance(value, dict):
        for item in cast("dict[Any, Any]", value).values():
            yield from _find_untrusted_templates(item)
    elif isinstance(value, (list, tuple)):
        for item in cast("list[Any]", value):
            yield from _find_untrusted_templates(item)
