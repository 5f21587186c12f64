"""What a lookup, filter or test does besides computing a result from its arguments.

Each declares that beside its definition, with `@pure` or `@effects(…)`. One that declares nothing, such as a plugin,
may read anything. Plans, prunes, the graph, look-ahead and the cluster all ask `effects_of`.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from enum import Enum, auto
from typing import Any, NamedTuple

from jinja2 import defaults

from pyplay.base.source.prefixes import short_name
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.tests.registry import TESTS


class Reads(Enum):
    """What a function's result depends on, apart from its arguments."""

    NOTHING = auto()
    ENVIRONMENT = auto()  # the controller's environment, working directory or settings, which no task changes
    VARIABLES = auto()  # variables whose names it computes
    INVENTORY = auto()
    SALT = auto()  # a random salt, unless it is given one
    RANDOM = auto()
    CLOCK = auto()
    SOURCES = auto()  # the playbook's own files, such as templates, or where they are
    FILES = auto()  # any files of the controller; as for SOURCES, `base.source.inputs` hears of each path
    SERVER = auto()
    ANYTHING = auto()


class Effects(NamedTuple):
    """The declaration of one function.

    Attributes:
        is_direct: It reads without `base.source.inputs`. A plan records its result, and a cluster's worker leaves such
            a lookup to the controller.
        acts: It may wait, or have side effects. Such a lookup runs in a thread, and never just for a preview.
        logs_reads: It tells `base.source.read_log` what it reads. Otherwise a prune takes that for the host's state.
        passes_values: The lookup returns values unchanged, so a secret term does not make all results secret.
        passes_unknowns: The lookup's terms may hold a plan's unknown values, because it does not look at them.
    """

    reads: Reads = Reads.NOTHING
    is_direct: bool = False
    acts: bool = False
    logs_reads: bool = False
    passes_values: bool = False
    passes_unknowns: bool = False

    @property
    def is_fixed(self) -> bool:
        """Whether the same arguments give the same result throughout a run."""
        return self.reads in (Reads.NOTHING, Reads.ENVIRONMENT)

    @property
    def may_read_files(self) -> bool:
        """Whether the result may depend on a file of the controller."""
        return self.reads in (Reads.SOURCES, Reads.FILES, Reads.ANYTHING)


PURE = Effects()
UNDECLARED = Effects(Reads.ANYTHING, is_direct=True, acts=True)
_ATTRIBUTE = "pyplay_effects"

# Other projects' functions cannot carry a declaration, so theirs are here.
_JINJA_MODULES = frozenset(
    {"jinja2.filters", "jinja2.tests", "markupsafe", "builtins", "operator", "_operator", "math"}
)
_PLUGIN_EFFECTS: dict[str, Effects] = dict.fromkeys(
    (
        "json_query", "community.general.json_query", "community.general.dict_kv", "community.general.lists_mergeby",
        "cartesian", "community.general.cartesian", "flattened", "community.general.flattened",
        "ansible.utils.ipaddr", "ansible.utils.ipv4", "ansible.utils.ipv6",
    ),
    UNDECLARED._replace(reads=Reads.NOTHING),
)  # fmt: skip
_PLUGIN_EFFECTS.update(
    (f"community.general.random_{kind}", UNDECLARED._replace(reads=Reads.RANDOM)) for kind in ("pet", "string", "words")
)
_BUILT_IN: dict[str, tuple[Mapping[str, Any], ...]] = {
    "filter": (FILTERS, vars(defaults)["DEFAULT_FILTERS"]),
    "test": (TESTS, vars(defaults)["DEFAULT_TESTS"]),
    "lookup": (LOOKUPS,),
}


def effects[Function: Callable[..., Any]](
    reads: Reads = Reads.NOTHING, **flags: bool
) -> Callable[[Function], Function]:
    """Return a decorator that declares a function's `Effects`."""

    def declare(function: Function) -> Function:
        setattr(function, _ATTRIBUTE, Effects(reads, **flags))
        return function

    return declare


def pure[Function: Callable[..., Any]](function: Function) -> Function:
    """Declare that the result of `function` depends only on its arguments."""
    setattr(function, _ATTRIBUTE, PURE)
    return function


def effects_of(name: str, function: object) -> Effects:
    """Return the effects of `function`, which a template calls by `name`."""
    if (declared := getattr(function, _ATTRIBUTE, None)) is not None:
        return declared
    if getattr(function, "__module__", None) in _JINJA_MODULES:
        return PURE
    return _PLUGIN_EFFECTS.get(name, UNDECLARED)


def effects_by_name(kind: str, name: str) -> Effects:
    """Return the effects of the "filter", "test" or "lookup" `name`, without loading any plugin."""
    short = short_name(name)
    return effects_of(name, next((table[short] for table in _BUILT_IN[kind] if short in table), None))
