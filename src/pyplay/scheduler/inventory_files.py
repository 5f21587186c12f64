"""Read the `group_vars` and `host_vars` of hosts that are about to run. See `language.inventory.varfiles`."""

from collections.abc import Sequence

from pyplay.language.inventory.varfiles import Snapshot, VarsFiles
lazy from pyplay.language.playbook.model import Play
lazy from pyplay.scheduler.context import RunContext


def read_new_files(context: RunContext, play: Play, names: Sequence[str]) -> Snapshot:
    """Return the files of the hosts `names` and of their groups that the run's snapshot lacks. They are not parsed."""
    inventory, settings = context.inventory, context.settings
    if not settings.reads_vars_files:
        return {}
    hosts = [host for name in names if (host := inventory.get_host(name)) is not None]
    groups = dict.fromkeys(group.name for host in hosts for group in inventory.groups_of(host))
    new: Snapshot = {}
    for basedir in dict.fromkeys([*(files.basedir for files in inventory.vars_files), play.basedir]):
        files = VarsFiles(
            basedir,
            extensions=settings.yaml_valid_extensions,
            on_warning=context.reporter.warn,
            snapshot=context.recorder.snapshot,
        )
        new |= files.read_new("group_vars", groups)
        new |= files.read_new("host_vars", names)
    return new
