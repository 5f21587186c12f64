"""The base class of fact collectors, and the choice and order of collectors."""

import platform
from collections import defaultdict

from . import timeout


class CycleFoundInFactDeps(Exception):
    """Collectors require each other."""


class UnresolvedFactDep(ValueError):
    """A collector requires one that does not exist."""


class CollectorNotFoundError(KeyError):
    """There is no collector of this name."""


class BaseFactCollector:
    """Gathers some facts. Subclasses set `name` and implement `collect`."""

    _fact_ids = set()
    _platform = "Generic"
    name = None
    required_facts = set()

    def __init__(self, collectors=None, namespace=None):
        self.collectors = collectors or []
        self.namespace = namespace
        self.fact_ids = {self.name} | set(self._fact_ids)

    @classmethod
    def platform_match(cls, platform_info):
        """Return this class if it is written for the platform, else None."""
        return cls if platform_info.get("system") == cls._platform else None

    def collect_with_namespace(self, module=None, collected_facts=None):
        """Return the facts under the names that the namespace assigns."""
        gathered = self.collect(module=module, collected_facts=collected_facts)
        if self.namespace is None:
            return gathered
        return {self.namespace.transform(name): value for name, value in gathered.items()}

    def collect(self, module=None, collected_facts=None):
        """Return the facts."""
        return {}


def get_collector_names(
    valid_subsets=None, minimal_gather_subset=None, gather_subset=None, aliases_map=None, platform_info=None
):
    """Return the set of names that `gather_subset` selects. Raises TypeError for an unknown name without a `!`."""
    valid, minimal = set(valid_subsets or ()), set(minimal_gather_subset or ())
    groups = {"all": valid, "min": minimal}
    wanted, excluded, explicit = set(minimal), set(), set()
    for word in gather_subset or ["all"]:
        if word in groups:
            wanted |= groups[word]
        elif word == "!all":
            excluded |= valid - minimal
        elif word.startswith("!"):
            excluded |= groups.get(word[1:], {word[1:], *(aliases_map or {}).get(word[1:], ())})
        elif word in valid:
            explicit.add(word)
        else:
            raise TypeError("Bad subset '%s': choose from all, %s" % (word, ", ".join(sorted(valid))))
    return ((wanted or (set() if explicit else valid)) - excluded) | explicit


def find_collectors_for_platform(all_collector_classes, compat_platforms):
    """Return one class for each name: that of the first platform in `compat_platforms` that has one."""
    by_name = {}
    for platform_info in compat_platforms:
        for collector_class in all_collector_classes:
            if collector_class.platform_match(platform_info):
                by_name.setdefault(collector_class.name, collector_class)
    return set(by_name.values())


def build_fact_id_to_collector_map(collectors_for_platform):
    """Return the classes that each name selects, and the other names of each collector."""
    classes, aliases = defaultdict(list), defaultdict(set)
    for collector_class in collectors_for_platform:
        for name in {collector_class.name, *collector_class._fact_ids}:
            classes[name].append(collector_class)
        aliases[collector_class.name].update(collector_class._fact_ids)
    return classes, aliases


def select_collector_classes(collector_names, all_fact_subsets):
    """Return the classes that the names select, in order and each once."""
    classes = [each for name in collector_names for each in all_fact_subsets.get(name, ())]
    return sorted(set(classes), key=classes.index)


def build_dep_data(collector_names, all_fact_subsets):
    """Return the set of names that each collector requires. Raises CollectorNotFoundError."""
    requirements = defaultdict(set)
    for name in collector_names:
        if name not in all_fact_subsets:
            raise CollectorNotFoundError("there is no fact collector %r" % name)
        requirements[name] = {needed for each in all_fact_subsets[name] for needed in each.required_facts}
    return requirements


def find_unresolved_requires(collector_names, all_fact_subsets):
    """Return the names that the collectors require, and that are not among `collector_names`."""
    return set().union(*build_dep_data(collector_names, all_fact_subsets).values()) - set(collector_names)


def resolve_requires(unresolved_requires, all_fact_subsets):
    """Return the names as a set. Raises UnresolvedFactDep if one has no collector."""
    missing = set(unresolved_requires) - set(all_fact_subsets)
    if missing:
        raise UnresolvedFactDep("no collector provides the required facts %s" % ", ".join(sorted(missing)))
    return set(unresolved_requires)


def tsort(dep_map):
    """Return the items of `dep_map`, each after those that it requires. Raises CycleFoundInFactDeps."""
    remaining, ordered = dict(dep_map), []
    while remaining:
        ready = [name for name, needed in remaining.items() if remaining.keys().isdisjoint(needed)]
        if not ready:
            raise CycleFoundInFactDeps("these fact collectors require each other: %s" % ", ".join(sorted(remaining)))
        ordered += [(name, remaining.pop(name)) for name in ready]
    return ordered


def collector_classes_from_gather_subset(
    all_collector_classes=None,
    valid_subsets=None,
    minimal_gather_subset=None,
    gather_subset=None,
    gather_timeout=None,
    platform_info=None,
):
    """Return the classes that `gather_subset` selects on this platform and those that they require, in order."""
    timeout.GATHER_TIMEOUT = gather_timeout or timeout.DEFAULT_GATHER_TIMEOUT
    platforms = [platform_info or {"system": platform.system()}, {"system": "Generic"}]
    available = find_collectors_for_platform(all_collector_classes or (), platforms)
    subsets, aliases = build_fact_id_to_collector_map(available)
    names = get_collector_names(subsets, minimal_gather_subset, gather_subset, aliases)
    missing = find_unresolved_requires(names, subsets)
    while missing:
        names |= resolve_requires(missing, subsets)
        missing = find_unresolved_requires(names, subsets)
    return select_collector_classes([name for name, _ in tsort(build_dep_data(sorted(names), subsets))], subsets)
