"""Check a collection's `requires_ansible` against the ansible-core version that pyplay is compatible with.

The requirement is a list of clauses such as `>=2.15.0,<2.22`, all of which must be met.
Source: PEP 440, "Version specifiers"; the Ansible documentation, "Collection structure".
"""

import re

lazy from packaging.specifiers import InvalidSpecifier, Specifier

from pyplay.remote.module_utils.core_version import COMPATIBLE

_MINIMUM = re.compile(r">=\s*(\d+(?:\.\d+){0,2})")
_LINE = re.compile(r"""^requires_ansible\s*:\s*(?:"([^"]*)"|'([^']*)'|([^#\n]*?))\s*(?:#.*)?$""", re.MULTILINE)


def read_requirement(runtime: str) -> str:
    """Return the value of `requires_ansible`, or "" if it is not set. `runtime` is the text of `meta/runtime.yml`.

    Only that line is parsed, because the rest of the file may be thousands of lines that a run does not need.
    """
    match = _LINE.search(runtime)
    return next((value.strip() for value in match.groups() if value), "") if match else ""


def is_satisfied(requirement: str, version: str = COMPATIBLE) -> bool:
    """Whether `version` meets every clause of `requirement`. Raises ValueError for a malformed requirement."""
    return all(_meets_clause(clause.strip(), version) for clause in requirement.split(",") if clause.strip())


def _meets_clause(clause: str, version: str) -> bool:
    # Nearly all collections name only a minimum. Importing `packaging` for that would add 30 ms to their runs.
    if minimum := _MINIMUM.fullmatch(clause):
        return [*map(int, version.split("."))] >= [*map(int, minimum[1].split("."))]
    try:
        return Specifier(clause).contains(version)
    except InvalidSpecifier as error:
        raise ValueError(f"'{clause}' is not a version constraint") from error
