"""The collector of all facts."""

import sys

from pyplay.remote.module_utils.facts.collect import filter_facts

from . import collector
from .collector import BaseFactCollector


class AnsibleFactCollector(BaseFactCollector):
    """Combines the facts of its collectors. `filter_spec` is a glob, or a list of globs, for their names."""

    def __init__(self, collectors=None, namespace=None, filter_spec=None):
        BaseFactCollector.__init__(self, collectors, namespace)
        self.filter_spec = filter_spec

    def collect(self, module=None, collected_facts=None):
        """Return all facts. A collector that fails does not stop the others."""
        known, gathered = dict(collected_facts or {}), {}
        for each in self.collectors:
            try:
                facts = each.collect_with_namespace(module=module, collected_facts=known)
            except Exception as error:
                sys.stderr.write("the facts %r could not be gathered: %r\n" % (each.name, error))
                continue
            known.update(facts)
            gathered.update(facts)
        patterns = [self.filter_spec] if isinstance(self.filter_spec, str) else self.filter_spec
        return filter_facts(gathered, patterns or [])


class CollectorMetaDataCollector(BaseFactCollector):
    """Reports how the other facts were gathered."""

    name = "gather_subset"

    def __init__(self, collectors=None, namespace=None, gather_subset=None, module_setup=None):
        BaseFactCollector.__init__(self, collectors, namespace)
        self.gather_subset, self.module_setup = gather_subset, module_setup

    def collect(self, module=None, collected_facts=None):
        """Return the facts."""
        facts = {"gather_subset": self.gather_subset}
        if self.module_setup:
            facts["module_setup"] = self.module_setup
        return facts


def get_ansible_collector(
    all_collector_classes,
    namespace=None,
    filter_spec=None,
    gather_subset=None,
    gather_timeout=None,
    minimal_gather_subset=None,
):
    """Return a collector that combines those of `all_collector_classes` that `gather_subset` selects."""
    gather_subset = gather_subset or ["all"]
    classes = collector.collector_classes_from_gather_subset(
        all_collector_classes, None, minimal_gather_subset, gather_subset, gather_timeout
    )
    collectors = [collector_class(namespace=namespace) for collector_class in classes]
    collectors.append(CollectorMetaDataCollector(gather_subset=gather_subset, module_setup=True))
    return AnsibleFactCollector(collectors, namespace, filter_spec)
