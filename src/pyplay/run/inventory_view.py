"""What `pyplay inventory` shows: the inventory with all variables that do not come from a play."""

from functools import partial

from pyplay.language.inventory.export import InventoryView
from pyplay.language.inventory.layers import Layer
from pyplay.language.inventory.patterns import names_within
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.language.variables.magic import HOST_MAGIC, MAGIC, may_be_injected
from pyplay.language.variables.store import LOCAL_FACTS, UNEXPECTED_PREFIX
lazy from pyplay.run.project import Project

_HIDDEN = {*MAGIC, *HOST_MAGIC, "ansible_facts"} - {
    "ansible_check_mode", "ansible_parent_role_names", "ansible_parent_role_paths", "ansible_play_name",
    "ansible_search_path", "environment",
}  # fmt: skip
"""The magic variables that `ansible-inventory` leaves out even if the inventory sets them."""


def view_of(project: Project, *, export: bool) -> InventoryView:
    """Return the view of the hosts within `--limit`. `export` keeps variables on their groups."""
    limit = project.options.limit
    hosts = names_within(project.inventory, limit, project.warn) if limit else None
    plugins, files = project.vars_plugins, _playbook_vars(project)
    return InventoryView(
        project.inventory,
        export=export or project.settings.inventory_export,
        hosts=hosts,
        playbook_vars=plugins.sources_for(project.inventory, [project.directory], files) if plugins else files,
        inventory_vars=plugins.sources_for_inventory(project.inventory, project.inventory.vars_files)
        if plugins
        else None,
        extra_vars=project.extra_vars,
        with_facts=partial(_with_facts, project),
        hidden=_HIDDEN,
        names_profile=not project.settings.gives_old_values,
    )


def _playbook_vars(project: Project) -> list[VarsFiles]:
    """Return the `group_vars` and `host_vars` of the playbook directory, or nothing if the settings disable them."""
    settings = project.settings
    if not settings.reads_vars_files:
        return []
    files = VarsFiles(
        project.directory,
        vault=project.vault,
        extensions=settings.yaml_valid_extensions,
        on_warning=project.warn,
        duplicates=settings.duplicate_dict_key,
        merging=settings.hash_behaviour == "merge",
    )
    return [files]


def _with_facts(project: Project, host: str, layers: list[Layer]) -> list[Layer]:
    """Return `layers` with the cached facts of `host` added, in the same order of precedence as in a run."""
    cached: Layer = project.store.layer("facts", host)
    if not project.settings.inject_facts_as_vars:
        cached = {LOCAL_FACTS: cached.get(LOCAL_FACTS, {})}
    facts = {name: cached[name] for name in cached if may_be_injected(name) and not name.startswith(UNEXPECTED_PREFIX)}
    unexpected = {name: facts.pop(name) for name in list(facts) if UNEXPECTED_PREFIX + name in cached}
    return [unexpected, *layers, facts]
