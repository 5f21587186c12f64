"""Operator commands: adopt and delete applications, and control a rollout.

The docstring of `pyplay.playset` explains the terms, such as rollout, member and soak.
"""

import sys
import time
from collections.abc import Iterator
from functools import partial

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.playset.compare import Action
from pyplay.playset.project import Project, check_names
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.rollout.transitions import desire
from pyplay.playset.sync.syncer import Syncer
from pyplay.playset.text import Line, difference_line
from pyplay.report.shown import join_names
from pyplay.state.recording.api import check_workspace

_DRY_RUN = Line("Dry run: nothing was changed.")


def adopt(project: Project, *, dry_run: bool) -> int:
    """Take over the generated applications that the ledger lists under another playset or a plain playbook.

    If another project has a playset of the same name, take over that playset, too.
    """
    check_workspace(project.ledger)
    selected_names = project.request.app
    for result in project.reconcile_all():
        playset, store = result.playset, project.stores[result.playset.name]
        conflicts = [difference.name for difference in result.differences if difference.action is Action.CONFLICT]
        owners = store.other_owners([name for name in conflicts if not selected_names or name in selected_names])
        other_project = store.other_project(project.name)
        if not dry_run:
            store.record_project(project.name)
        if owners and not dry_run:
            applications = project.reconcile(playset, ignore_ledger=True).applications
            for name in owners.keys() & applications.keys():
                store.adopt(name)
                store.change(partial(desire, playset=playset, applications=[applications[name]], now=time.time()))
        lines = [Line(f"{playset.name} adopts {name} from {owner}") for name, owner in owners.items()]
        if other_project:
            lines.append(Line(f"{project.name} adopts the playset {playset.name} from the project {other_project}"))
        project.print_lines(lines or [Line(f"{playset.name} has nothing to adopt")])
    project.print_lines([_DRY_RUN] * dry_run)
    return 0


def delete(project: Project, *, cascade: bool | None, dry_run: bool, auto_approve: bool) -> int:
    """Remove all applications of the playsets, or only those that `--app` names.

    If resources would be destroyed, ask for confirmation first.
    """
    check_workspace(project.ledger)
    request = project.request
    actions = {
        name: Action.DESTROY if playset.destroys(cascade=cascade) else Action.FORGET
        for playset in project.playsets
        for name in project.stores[playset.name].read().members
    }
    check_names("application", request.app, actions)
    actions = {name: action for name, action in actions.items() if not request.app or name in request.app}
    project.print_lines(difference_line(name, action) for name, action in actions.items())
    if dry_run:
        project.print_lines([_DRY_RUN])
        return 0
    if Action.DESTROY in actions.values() and not auto_approve:
        if not sys.stdin.isatty():
            raise OptionsError.of("no-approval", "cannot ask for approval: no terminal", help="add --auto-approve")
        answer = project.console.terminal.ask("Destroy these? Type 'yes' to confirm: ", echo=True)
        if (answer or "").strip() != "yes":
            project.print_lines([Line("Nothing was deleted.")])
            return 1
    return Syncer(project, actions).delete(cascade=cascade)


def give_order(project: Project, verb: str, *, prune: bool, dry_run: bool) -> int:
    """Record a rollout command such as `pause` in the ledger. `verb` is the name of a method of `Order`.

    If a playset controller is running, it acts on the command within a second.
    """
    names, before = project.request.app, project.read_rollouts()
    playsets = [
        playset for playset in project.playsets if not names or before[playset.name].members.keys() & set(names)
    ]
    if len(playsets) > 1 and not names and not project.request.playset:
        raise OptionsError.of(
            "playset-option", "the file has several playsets", help=f"choose one: --playset {playsets[0].name}"
        )
    for playset in playsets:
        order = getattr(Order(playset, time.time(), names, prune), verb)
        old = before[playset.name]
        if verb == "rollback" and not project.controller_of(playset):  # a controller has its own snapshots
            for member in order(old).members.values():
                if member.is_rolled_back and not member.is_current:
                    project.check_snapshot(playset, member.target)
        new = order(old) if dry_run else project.stores[playset.name].change(order)
        project.print_lines(Line(f"{playset.name}: {effect}") for effect in _describe_effects(old, new))
        if dry_run:
            project.print_lines([_DRY_RUN])
        elif verb not in ("pause", "abort") and not project.controller_of(playset):
            project.print_lines([Line("No controller is running: run `pyplay playset sync` for this to take effect.")])
    return 0


def _describe_effects(old: Rollout, new: Rollout) -> Iterator[str]:
    if new.paused or old.paused:
        yield "paused" if new.paused else "resumed"
    yield from (f"step {index + 1} may start" for index in new.promoted if index not in old.promoted)
    yield from (f"the soak of step {index + 1} is over" for index in new.soaked if index not in old.soaked)
    for name, member in new.members.items():
        before = old.members.get(name, member)
        if (before.override, before.stalled, before.prunes) == (member.override, member.stalled, member.prunes):
            continue
        if member.is_rolled_back:
            commit = f" (commit {member.target.commit[:8]})" * bool(member.target.commit)
            yield f"{name} {'stays at' if member.is_current else 'goes back to'} {member.target.revision[:8]}{commit}"
            if member.live and (lost := sorted(set(member.live.hosts) - set(member.target.hosts))):
                yield f"{name} leaves {join_names(lost)}, where nothing is reverted: that revision has other hosts"
            if member.prunes:
                yield f"{name} will prune {', '.join(member.orphans) or 'what that revision does not manage'}"
        else:
            yield f"{name} is {member.override or 'tried again'}"
