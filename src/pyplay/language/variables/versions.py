"""The versions of a variable whose value in an apply differs from its value in the plan.

They are kept in the store's layer `VERSIONS`, which templates cannot read by name. `templating.views` selects one.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from enum import Enum
from typing import Any, NamedTuple

from pyplay.language.templating.views import View

VERSIONS = "versions"


class Absent(Enum):
    """The type of `ABSENT`. An enum keeps its identity when it is sent to another process."""

    ABSENT = "absent"


ABSENT = Absent.ABSENT
"""The version of a fact that the host did not report."""


class Versions(NamedTuple):
    """The value of the variable `name` of `layer` in each view. `reads` are the changed reads behind the difference."""

    layer: str
    name: str
    stored: Any
    fresh: Any
    planned: Any
    reads: tuple[Any, ...]

    @property
    def key(self) -> str:
        """Its name in the layer `VERSIONS`."""
        return f"{self.layer} {self.name}"


def current(versions: dict[str, Versions], layers: Mapping[str, Mapping[str, Any]]) -> list[Versions]:
    """Return the `versions` that still belong to the values in `layers`. Those of a variable set again are left out.

    Each is updated in place to share its stored value with its layer, so that large values are compared only once.
    """
    valid: list[Versions] = []
    for key, each in versions.items():
        value = layers[each.layer].get(each.name, ABSENT)
        if value is not each.stored and value == each.stored:
            versions[key] = each._replace(stored=value)
        if value is versions[key].stored:
            valid.append(versions[key])
    return valid


def in_view(view: View, versions: Iterable[Versions], values: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the `values` of a layer as the fresh or the planned `view` shows them. `versions` are the layer's."""
    other = {each.name: each.fresh if view is View.FRESH else each.planned for each in versions}
    return {name: value for name, value in {**values, **other}.items() if value is not ABSENT} if other else values
