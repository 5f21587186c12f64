"""The base classes for virtualization facts."""

from .._setup import PlatformCollector, PlatformFacts


class Virtual(PlatformFacts):
    """The virtualization facts of one platform."""

    _source = "virtual"

    def populate(self, collected_facts: object = None) -> dict:
        """Return the facts."""
        return self.get_virtual_facts()

    def get_virtual_facts(self) -> dict:
        """Return the type of virtualization, the host's role in it, and all technologies that were found."""
        facts: dict = {"virtualization_type": "", "virtualization_role": "", **super().populate()}
        for name in "virtualization_tech_guest", "virtualization_tech_host":
            facts[name] = set(facts.get(name, ()))
        return facts


class VirtualCollector(PlatformCollector, source="virtual"):
    """Collects virtualization facts."""

    _fact_class = Virtual
