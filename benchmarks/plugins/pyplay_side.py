"""Answers cases with pyplay."""

from __future__ import annotations

import os
import sys
from typing import TYPE_CHECKING, Any

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))  # noqa: PTH100, PTH120  # run as a program
import answers

from pyplay.base.config.settings import load_settings
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.api.standard import standard_environment

if TYPE_CHECKING:
    from collections.abc import Callable


def trusted(value: Any) -> Any:
    """Return `value` with all its strings trusted as templates."""
    if isinstance(value, dict):
        return {key: trusted(item) for key, item in value.items()}  # type: ignore[misc]
    if isinstance(value, list):
        return [trusted(item) for item in value]  # type: ignore[misc]
    return Trusted(value) if isinstance(value, str) else value


def world() -> Callable[[dict[str, Any]], Callable[[str], Any]]:
    """Return a factory of evaluators that share one environment."""
    settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109
    plugins = UserPlugins(settings)
    environment = standard_environment(
        settings,
        filters=plugins.filters,
        tests=plugins.tests,
        lookups=plugins.lookups,
        short_name_finders=plugins.short_name_finders,
    )

    def evaluate(variables: dict[str, Any]) -> Callable[[str], Any]:
        here = os.getcwd()  # noqa: PTH109
        templar = Templar(environment, MapScope(trusted(variables)), search_path=[here], basedir=here)
        return lambda expression: templar.resolve(Trusted(expression))

    return evaluate


if __name__ == "__main__":
    answers.main(world())
