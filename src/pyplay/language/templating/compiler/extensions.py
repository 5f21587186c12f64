"""Check the Jinja extensions named by the setting `jinja2_extensions`."""

from collections.abc import Iterable

from jinja2.ext import Extension
from jinja2.utils import import_string

from pyplay.base.diagnostics.errors import OptionsError


def check_extensions(names: Iterable[str]) -> None:
    """Raise OptionsError for the first of `names` (`package.module.Class`) that is not a loadable extension."""
    for name in names:
        reason = _load_error(name)
        if reason:
            message = f"jinja2_extensions names {name}, which cannot be loaded: {reason}"
            hint = "install it in pyplay's Python environment, or remove it from the setting"
            raise OptionsError.of("jinja-extension", message, help=hint)


def _load_error(name: str) -> str:
    try:
        extension: object = import_string(name)
    except Exception as error:  # noqa: BLE001  # third-party code
        return f"{type(error).__name__}: {error}"
    return "" if isinstance(extension, type) and issubclass(extension, Extension) else "it is not a Jinja extension"
