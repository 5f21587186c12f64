"""The collector of all facts."""

from .collector import BaseFactCollector
from .default_collectors import AllFactsCollector


class AnsibleFactCollector(BaseFactCollector):
    """Combines the facts of its collectors."""

    def __init__(self, collectors=None, namespace=None, filter_spec=None):
        BaseFactCollector.__init__(self, collectors, namespace)
        self.filter_spec = filter_spec

    def collect(self, module=None, collected_facts=None):
        """Return all facts."""
        gathered = {}
        for collector in self.collectors:
            gathered.update(collector.collect_with_namespace(module=module, collected_facts=gathered))
        return gathered


def get_ansible_collector(
    all_collector_classes,
    namespace=None,
    filter_spec=None,
    gather_subset=None,
    gather_timeout=None,
    minimal_gather_subset=None,
):
    """Return a collector that combines `all_collector_classes` and gathers the fact subsets in `gather_subset`."""
    collectors = []
    for collector_class in all_collector_classes:
        collector = collector_class(namespace=namespace)
        if isinstance(collector, AllFactsCollector):
            collector.subset = gather_subset
        collectors.append(collector)
    return AnsibleFactCollector(collectors, namespace, filter_spec)
