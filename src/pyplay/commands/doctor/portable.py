"""`doctor --portable`: find what only pyplay accepts, and give the form that ansible-core accepts too."""

from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.prefixes import POSIX_PREFIX, short_name
from pyplay.language.playbook.action_table import DATA
from pyplay.language.playbook.keywords import is_loop
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.shipping.build import ModuleBuilder
lazy from pyplay.commands.doctor.findings import Findings
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.run.project import Project

UNSEEN = "errors that ansible-core reports only at run time, such as a filter's argument that only pyplay accepts"


def _portable_form(keyword: str) -> str:
    name, _, holder = keyword.partition(" ")
    if not holder:
        return f"write it under `vars`, as `pyplay_{name}`"
    if is_loop(name):
        return "move the block to a file, and put the loop on an `include_tasks` of that file"
    return "move the block to a file that counts its attempts, and includes itself from `rescue`"


class PortableCheck:
    """Adds to `findings` what ansible-core would refuse in `project`."""

    def __init__(self, project: Project, findings: Findings) -> None:
        self._project, self._findings = project, findings
        self._builder = ModuleBuilder(project.search)

    def run(self, connections: dict[str, str]) -> None:
        """Check all that has been loaded. `connections` holds those of the inventory, each with a place of use."""
        loader, settings = self._project.loader, self._project.settings
        for keyword, origin in loader.own_keywords:
            self._add(f"the keyword {keyword}", origin, _portable_form(keyword))
        if settings.accepts_legacy_syntax and not self._findings.is_pinned_old:
            self._add(
                f"the old syntax of `compat = {settings.compat}`",
                settings.origins.get("compat"),
                "follow its warnings, then remove the setting",
            )
        for play in loader.plays.values():
            if short_name(str(play.strategy or settings.strategy)) == "graph":
                place = play.origin if play.strategy else settings.origins.get("strategy")
                self._add("the strategy graph", place, "remove it, and start pyplay with ANSIBLE_STRATEGY=graph")
        for name, place in connections.items():
            self._connection(name, place)
        for task in loader.tasks.values():
            if not task.implicit:
                self._connection(str(task.connection), task.origin)
                self._module(task)
        self._findings.add("not_checked", UNSEEN)

    def _add(self, what: str, place: Origin | str | None, hint: str) -> None:
        self._findings.add("unportable", what, place, hint)

    def _connection(self, name: str, place: Origin | str) -> None:
        if name == "openssh":
            self._add("the connection openssh", place, "write `ssh`, or choose it with `pyplay -c openssh`")
        elif engine := ENGINES.get(name):
            homes = sorted(
                {each.rpartition(".")[0] for each in engine.names} - {"", "ansible.builtin", "ansible.legacy"}
            )
            if not homes:
                self._add(f"the connection {name}", place, "ansible-core has no connection with that name; use `ssh`")
            elif not any(map(self._project.services.collections.find, homes)):
                self._needs(homes[0], place)

    def _module(self, task: Task) -> None:
        if task.resolved_action == DATA:
            self._add(
                f"the module {DATA}", task.origin, "write the value to a file with `copy`, and refer to that task"
            )
        elif task.resolved_action.startswith(POSIX_PREFIX):
            if not self._project.services.collections.find("ansible.posix"):
                self._needs("ansible.posix", task.origin)
        else:
            with suppress(AuthorError):  # an action has no module, and an unknown module is reported already
                file = self._project.search.find(task.action, roles=task.role_paths, collections=task.collections)
                if (
                    not file.builtin
                    and self._builder.build(task.action, roles=task.role_paths, collections=task.collections).style
                    == "pyplay"
                ):
                    self._add(
                        f"the module {task.action}, which imports pyplay", task.origin, "write it with `AnsibleModule`"
                    )

    def _needs(self, collection: str, place: Origin | str) -> None:
        self._add(
            f"pyplay's built-in content from {collection}",
            place,
            f"install the collection: pyplay install {collection}",
        )
