"""All facts in one call."""

import re

from pyplay.remote.module_utils.facts import collect


def get_all_facts(module):
    """Return the facts that the module's `gather_subset` option selects, without the ansible_ prefix."""
    return ansible_facts(module, module.params.get("gather_subset"))


def ansible_facts(module, gather_subset=None):
    """Return the host's facts, without the `ansible_` prefix. By default, only facter and ohai are left out."""
    subset = gather_subset or module.params.get("gather_subset") or ["all", "!facter", "!ohai"]
    timeout = module.params.get("gather_timeout") or 10
    path = module.params.get("fact_path") or "/etc/ansible/facts.d"
    gathered = collect.collect(collect.Gathering(list(subset), [], timeout, path, module.warn))
    return {re.sub("^ansible_", "", name): value for name, value in gathered.items()}
