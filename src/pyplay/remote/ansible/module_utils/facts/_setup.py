"""The base classes that give Ansible's collectors the facts of pyplay's `setup`."""

from typing import Any

from pyplay.remote.module_utils.facts import collect
from pyplay.remote.module_utils.facts.root import Root

from . import timeout
from .collector import BaseFactCollector


def gather(name: str, module: Any) -> dict:
    """Return the facts of the collector `name`, without a prefix."""
    path = getattr(module, "params", {}).get("fact_path") or ""
    seconds = timeout.GATHER_TIMEOUT or timeout.DEFAULT_GATHER_TIMEOUT
    request = collect.Gathering([name], [], seconds, path, getattr(module, "warn", lambda _: None))
    if name == "local" and not path:
        return {"local": {}}
    function: Any = collect.COLLECTORS[name][2]
    return function(Root(), request)


class SetupCollector(BaseFactCollector):
    """Gathers the facts of one of the collectors of `setup`. A subclass names it: `class X(Base, source="dns")`."""

    _source = ""

    def __init_subclass__(cls, source: str = "") -> None:
        if source:
            aliases, needs, _ = collect.COLLECTORS[source]
            cls.name = cls._source = source  # pyright: ignore[reportAttributeAccessIssue]
            cls._fact_ids, cls.required_facts = set(aliases), set(needs)

    def collect(self, module: Any = None, collected_facts: Any = None) -> dict:
        """Return the facts."""
        return gather(self._source, module)


class PlatformFacts:
    """The facts of the collector `_source` on one `platform`. The generic platform has none."""

    _source = ""
    platform = "Generic"

    def __init__(self, module: Any, load_on_init: bool = False) -> None:
        self.module = module

    def populate(self, collected_facts: Any = None) -> dict:
        """Return the facts."""
        return {} if self.platform == "Generic" else gather(self._source, self.module)


class PlatformCollector(SetupCollector):
    """Gathers the facts of its `_fact_class`."""

    _fact_class: Any = PlatformFacts

    def collect(self, module: Any = None, collected_facts: Any = None) -> dict:
        """Return the facts. Without a module, there are none."""
        return self._fact_class(module).populate(collected_facts=collected_facts) if module else {}


class ProgramCollector(SetupCollector):
    """Gathers the facts that another program reports. Its namespace is always the name of that program."""

    def collect(self, module: Any = None, collected_facts: Any = None) -> dict:
        """Return the facts under the program's own names."""
        return {name.partition("_")[2]: value for name, value in gather(self._source, module).items()}

    def collect_with_namespace(self, module: Any = None, collected_facts: Any = None) -> dict:
        """Return the facts, with the name of the program as their prefix."""
        facts = self.collect(module, collected_facts)
        return {"%s_%s" % (self._source, name.replace("-", "_")): value for name, value in facts.items()}
