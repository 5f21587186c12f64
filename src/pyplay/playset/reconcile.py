"""Run the first three stages and enter their result into the rollout, without parsing playbooks or using hosts."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.inventory.patterns import select_names
from pyplay.playset.application import Application, Spec
from pyplay.playset.compare import Action, Difference, compare
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.generate import generate
from pyplay.playset.render import render
from pyplay.playset.rollout.transitions import desire, remove
from pyplay.playset.values import digest
from pyplay.source.text import origin_of
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping, Sequence

    from pyplay.playset.definition.model import Playset
    from pyplay.playset.generators.base import Context
    from pyplay.playset.rollout.state import Rollout
    from pyplay.playset.snapshots import Snapshots


@dataclass(frozen=True)
class Reconciled:
    """What a reconcile found: how many sets each generator produced, the differences, and the desired applications."""

    playset: Playset
    counts: Sequence[int]
    differences: Sequence[Difference]
    applications: Mapping[str, Application]

    def enter(self, rollout: Rollout, now: float) -> Rollout:
        """Return the rollout with all differences applied, except those that are held back."""
        gone = [each for each in self.differences if each.spec is None and each.name in rollout.members]
        kept = [rollout.members[each.name].desired for each in gone if each.held]
        rollout = desire(rollout, self.playset, [*self.applications.values(), *kept], now)
        leaving = [each.name for each in gone if not each.held]
        rollout = remove(rollout, leaving, now, destroy=not self.playset.preserve_on_deletion)
        notes = {each.name: f"{each.action} held back: {each.held}" for each in self.differences if each.held}
        return rollout.updated(
            (
                replace(each, held=notes.get(name, ""))
                for name, each in rollout.members.items()
                if each.held != notes.get(name, "")
            ),
            alarms={each.name: each.held for each in self.differences if each.alarming},
            error="",
        )


def reconcile(
    playset: Playset,
    context: Context,
    snapshots: Snapshots,
    rollout: Rollout,
    foreign: Callable[[Collection[str]], Mapping[str, str]],
) -> Reconciled:
    """Generate, render and compare. `foreign` looks up names' owners. Raises AuthorError that names the stage."""
    try:
        generated = [generate(generator, context) for generator in playset.generators]
    except AuthorError as error:
        raise PlaysetError(error.diagnostics).with_prefix(f"{playset.name}: generate:") from error
    known = {name: member.desired for name, member in rollout.members.items()}
    owned = {name: application.spec for name, application in known.items()}
    empty = [number for number, sets in enumerate(generated, 1) if not sets]
    try:
        specs = render(playset, generated, context.templates)
        snapshots.exclude({source for spec in specs.values() for source in spec["inventory"]})
        differences = compare(playset, specs, owned, foreign(specs.keys() - owned.keys()), empty)
        applications = {
            each.name: _resolved(each.name, each.spec, context, snapshots, known.get(each.name))
            for each in differences
            if each.spec
        }
        _check_steps(playset, {each.name: spec for each in differences if (spec := each.spec or specs.get(each.name))})
    except AuthorError as error:
        raise (
            PlaysetError(error.diagnostics)
            .with_origin(origin_of(playset.template))
            .with_prefix(f"{playset.name}: render:")
        ) from error
    differences = [
        _with_sources(each, known[each.name], applications[each.name]) if each.action is Action.NONE else each
        for each in differences
    ]
    return Reconciled(playset, [len(sets) for sets in generated], differences, applications)


def _resolved(name: str, spec: Spec, context: Context, snapshots: Snapshots, known: Application | None) -> Application:
    try:
        snapshot, commit = snapshots.take(spec)
        hosts = tuple(sorted(map(str, select_names(context.inventory(tuple(spec["inventory"])), spec["hosts"]))))
    except AuthorError as error:
        raise error.with_prefix(f"{name}:") from error
    if known and known.spec is spec and (known.snapshot, known.hosts) == (snapshot, hosts):
        return known
    return Application(
        name=name, spec=spec, revision=digest([snapshot, spec]), snapshot=snapshot, commit=commit, hosts=hosts
    )


def _with_sources(difference: Difference, old: Application, new: Application) -> Difference:
    """Return an update for an unchanged spec whose files or hosts have changed."""
    fields = ("files",) * (old.snapshot != new.snapshot) + ("host list",) * (old.hosts != new.hosts)
    return replace(difference, action=Action.UPDATE, fields=fields) if fields else difference


def _check_steps(playset: Playset, specs: Mapping[str, Spec]) -> None:
    """Raise PlaysetError for a probably misspelt label: the rollout would go ahead without that step."""
    examples = {playset.step_of(spec["labels"]): name for name, spec in specs.items()}
    for index, step in enumerate(playset.steps):
        if index in examples or step.allow_empty:
            continue
        if step.match.conditions and any(step.match.matches(spec["labels"]) for spec in specs.values()):
            message = f"every application that step {index + 1} matches is already in an earlier step"
            raise PlaysetError.of("playset-strategy", message, step.origin, help="narrow their `match`")
        for other, name in examples.items():
            if other is None or (other > index and step.match.listed_keys - playset.steps[other].match.listed_keys):
                fate = "matches no step" if other is None else f"falls through to step {other + 1}"
                message = f"step {index + 1} matches no application, and {name} {fate}"
                hint = (
                    f"correct `match`, or set `allow_empty: true` on the step; the labels are {specs[name]['labels']}"
                )
                raise PlaysetError.of("playset-strategy", message, step.origin, help=hint)
