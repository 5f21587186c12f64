"""Find the files with secrets among those that a plan writes, so that their diffs do not show the old text.

For example, one task may edit a line of `app.conf`, and a later one write a password to that file. A regular run learns
of the password only at the second task. A plan has all steps before it shows any, so it protects the first diff, too.
"""

from collections.abc import Iterable

from pyplay.base.dataclass import replace
from pyplay.ledger.model import SECRET_TEXT
from pyplay.ledger.resources.model import Resource
from pyplay.report.secret_files import HAD_SECRET, SecretFiles, path_in
from pyplay.state.plan.model.packed_diffs import packed
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.steps import Plan, Step


def note_secret_files(plan: Plan, files: SecretFiles, ledger: Ledger | None) -> None:
    """Add to `files` those that get a secret in `plan`, and those that have had one according to `ledger`."""
    if ledger is not None:
        scopes = (step.scope or name for name, host in plan.hosts.items() for step in host.steps if _shows_old(step))
        files.add_recorded(ledger, scopes)
    distinct_steps = {id(step): step for host in plan.hosts.values() for step in host.steps}
    for step in distinct_steps.values():
        if step.private:
            files.add(file_names(step))
        elif step.diffs:
            _marked(step, files)  # only for what `files` learns from it
        else:
            files.add(resource.id.file for resource in step.resources if SECRET_TEXT in resource.secret)


def with_secret_diffs_marked(plan: Plan, files: SecretFiles, ledger: Ledger | None) -> Plan:
    """Return `plan` with `HAD_SECRET` in the diffs of all such files, and with their secret attributes marked.

    Hosts keep sharing equal steps.
    """
    steps = {id(step): step for host in plan.hosts.values() for step in host.steps if _shows_old(step)}
    if not steps:
        return plan
    note_secret_files(plan, files, ledger)
    marked = {key: _with_attributes_marked(_marked(step, files), files) for key, step in steps.items()}
    hosts = {
        name: replace(host, steps=tuple(marked.get(id(step), step) for step in host.steps))
        for name, host in plan.hosts.items()
    }
    return replace(plan, hosts=hosts)


def _shows_old(step: Step) -> bool:
    """Whether a plan shows old text or old attributes for `step`."""
    return bool(step.diffs) or any(each.changes and each.before for each in (*step.resources, *step.outlook.preview))


def _with_attributes_marked(step: Step, files: SecretFiles) -> Step:
    if not any(map(files.secret_attributes, (*step.resources, *step.outlook.preview))):
        return step

    def marked(resources: Iterable[Resource]) -> tuple[Resource, ...]:
        return tuple(
            replace(each, secret=tuple(sorted({*each.secret, *files.secret_attributes(each)}))) for each in resources
        )

    return replace(
        step,
        calls=tuple(replace(call, resources=marked(call.resources)) for call in step.calls),
        outlook=replace(step.outlook, preview=marked(step.outlook.preview)),
    )


def _marked(step: Step, files: SecretFiles) -> Step:
    """Return `step` with `HAD_SECRET` in the diffs of files that have secrets."""
    # Where a step writes several files, only the header of a diff says which one it is about.
    is_one_file = sum(isinstance(diff.get("after"), str) for diff in step.diffs) == 1 and len(step.calls) <= 1
    names: list[str] = []
    sources: list[str] = []
    if is_one_file:
        names = file_names(step)
        for resource in (*step.resources, *step.outlook.preview):
            sources += (*resource.writes, *resource.reads)
    diffs = tuple({**diff, HAD_SECRET: True} if files.covers(diff, names, sources) else diff for diff in step.diffs)
    return step if diffs == step.diffs else replace(step, diffs=packed(diffs))


def file_names(step: Step) -> list[str]:
    """Return the names of the files that `step` manages."""
    names = [resource.id.file for resource in (*step.resources, *step.outlook.preview) if not resource.implied]
    return names or [path_in(step.arguments or {})]
