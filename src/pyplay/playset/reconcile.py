"""Reconcile a playset: run the stages generate, render and compare, and record the result in its rollout.

A reconcile decides which applications should exist. It does not parse their playbooks or connect to hosts.
The *rollout* is the stored state of the playset's deployment, with one *member* per application. A *spec* is the
rendered template of one application.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import origin_of
from pyplay.language.inventory.patterns import select_names
from pyplay.playset.application import Application, Spec
from pyplay.playset.compare import Action, Difference, compare
from pyplay.playset.definition.model import Playset
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context
from pyplay.playset.generators.generate import generate
from pyplay.playset.render import render
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.rollout.transitions import desire, remove, rename
from pyplay.playset.values import digest, for_display
lazy from pyplay.playset.snapshots import Snapshots


@dataclass(frozen=True)
class Reconciled:
    """The result of a reconcile. `counts` holds the number of parameter sets from each generator."""

    playset: Playset
    counts: Sequence[int]
    differences: Sequence[Difference]
    applications: Mapping[str, Application]

    def enter(self, rollout: Rollout, now: float) -> Rollout:
        """Return `rollout` with all differences applied, except those that are held back."""
        renames = {change.old_name: change.name for change in self.differences if change.old_name and change.spec}
        rollout = rename(rollout, {old: new for old, new in renames.items() if old in rollout.members}, now)
        gone = [change for change in self.differences if change.spec is None and change.name in rollout.members]
        retained = [rollout.members[change.name].desired for change in gone if change.held]
        rollout = desire(rollout, self.playset, [*self.applications.values(), *retained], now)
        leaving = [change.name for change in gone if not change.held]
        rollout = remove(rollout, leaving, now, destroy=not self.playset.preserve_on_deletion)
        notes = {change.name: f"{change.action} held back: {change.held}" for change in self.differences if change.held}
        return rollout.updated(
            (
                replace(member, held=notes.get(name, ""))
                for name, member in rollout.members.items()
                if member.held != notes.get(name, "")
            ),
            alarms={change.name: change.held for change in self.differences if change.alarming},
            error="",
        )


def reconcile(
    playset: Playset,
    context: Context,
    snapshots: Snapshots,
    rollout: Rollout,
    other_owners: Callable[[Collection[str]], Mapping[str, str]],
) -> Reconciled:
    """Run the stages generate, render and compare. Raises AuthorError, prefixed with the failing stage.

    `other_owners(names)` finds the application names that are in use outside this playset, and says who uses each.
    """
    try:
        generated = [generate(generator, context) for generator in playset.generators]
    except AuthorError as error:
        raise PlaysetError(error.diagnostics).with_prefix(f"{playset.name}: generate:") from error
    previous = {name: member.desired for name, member in rollout.members.items()}
    empty = [number for number, sets in enumerate(generated, 1) if not sets]
    try:
        specs = render(playset, generated, context.templates)
        snapshots.exclude({source for spec in specs.values() for source in spec["inventory"]})
        if playset.drop_without_hosts:
            specs = _with_hosts(specs, context)
            empty = empty or ([] if specs else [1])
        others = other_owners(specs.keys() - previous.keys())
        renames = _find_renames(playset, context, previous, {n: s for n, s in specs.items() if n not in others})
        postponed = [
            Difference(new, Action.RENAME, held=f"{old} is busy; sync again", alarming=True, old_name=old)
            for old, new in renames.items()
            if rollout.members[old].job
        ]
        for change in postponed:
            specs[change.old_name] = specs.pop(renames.pop(change.old_name))
        previous = {
            renames.get(name, name): replace(app, name=renames[name]) if name in renames else app
            for name, app in previous.items()
        }
        differences = compare(playset, specs, {name: app.spec for name, app in previous.items()}, others, empty)
        differences = [_unless_left_out(change, previous, context) for change in differences]
        applications = {
            change.name: _resolve(change.name, change.spec, context, snapshots, previous.get(change.name))
            for change in differences
            if change.spec
        }
        _check_steps(
            playset, {change.name: spec for change in differences if (spec := change.spec or specs.get(change.name))}
        )
    except AuthorError as error:
        raise (
            PlaysetError(error.diagnostics)
            .with_origin(origin_of(playset.template))
            .with_prefix(f"{playset.name}: render:")
        ) from error
    differences = [
        _with_sources(change, previous[change.name], applications[change.name])
        if change.action is Action.NONE
        else change
        for change in differences
    ]
    old_names = {new: old for old, new in renames.items()}
    differences = [
        replace(change, action=Action.RENAME, old_name=old_names[change.name]) if change.name in old_names else change
        for change in differences
    ]
    return Reconciled(playset, [len(sets) for sets in generated], differences + postponed, applications)


def _unless_left_out(change: Difference, owned: Mapping[str, Application], context: Context) -> Difference:
    """Return `change`, but held back if it would remove the application of an entry that still exists."""
    if change.action in (Action.FORGET, Action.DESTROY) and not change.held:
        for reason, identity in context.left_out:
            if identity.items() <= for_display(owned[change.name].spec["parameters"]).items():
                return replace(change, held=reason)
    return change


def _find_renames(
    playset: Playset, context: Context, owned: Mapping[str, Application], specs: Mapping[str, Spec]
) -> dict[str, str]:
    """Return the new name for each `owned` application that is among `specs` under another name."""
    gone = {name: application.spec for name, application in owned.items() if name not in specs}
    new = {name: spec for name, spec in specs.items() if name not in owned}
    renames = declared_renames(playset, gone, new, owned)
    if not (playset.policy.deletes and playset.prune):  # the old applications stay
        return renames

    def hosts_of(name: str) -> Sequence[str]:
        hosts: Sequence[str] = ()
        with suppress(AuthorError):  # an old inventory may be gone; errors in a new spec are reported later
            hosts = _hosts(gone.get(name) or new[name], context)
        return hosts or (owned[name].hosts if name in owned else ())

    taken = {*renames, *renames.values()}
    gone, new = ({name: spec for name, spec in group.items() if name not in taken} for group in (gone, new))
    # Under other parameters, a successor would prune resources that the removal would have left on the hosts.
    exactly = playset.prune_resources and playset.preserve_on_deletion
    return renames | matched_renames(gone, new, hosts_of, exactly=exactly)


def _hosts(spec: Spec, context: Context) -> tuple[str, ...]:
    return tuple(sorted(map(str, select_names(context.inventory(tuple(spec["inventory"])), spec["hosts"]))))


def _with_hosts(specs: Mapping[str, Spec], context: Context) -> dict[str, Spec]:
    """Return the specs whose patterns match at least one host."""
    return {name: spec for name, spec in specs.items() if _hosts(spec, context)}


def _resolve(
    name: str, spec: Spec, context: Context, snapshots: Snapshots, previous: Application | None
) -> Application:
    """Build the application for `spec`: take a snapshot of its playbook's files, and resolve its host patterns."""
    try:
        snapshot, commit = snapshots.take(spec)
        hosts = _hosts(spec, context)
    except AuthorError as error:
        raise error.with_prefix(f"{name}:") from error
    if previous and previous.spec is spec and (previous.snapshot, previous.hosts) == (snapshot, hosts):
        return previous
    return Application(
        name=name, spec=spec, revision=digest([snapshot, spec]), snapshot=snapshot, commit=commit, hosts=hosts
    )


def _with_sources(difference: Difference, old: Application, new: Application) -> Difference:
    """Return `difference`, turned into an update if the playbook's files or the list of hosts have changed."""
    fields = ("files",) * (old.snapshot != new.snapshot) + ("host list",) * (old.hosts != new.hosts)
    return replace(difference, action=Action.UPDATE, fields=fields) if fields else difference


def _check_steps(playset: Playset, specs: Mapping[str, Spec]) -> None:
    """Raise PlaysetError if a step matches no application, and a misspelt label is the likely cause.

    Otherwise the rollout would silently go ahead without that step, which may be the canary.
    """
    examples = {playset.step_of(spec["labels"]): name for name, spec in specs.items()}
    for index, step in enumerate(playset.steps):
        if index in examples or step.allow_empty:
            continue
        if step.match.conditions and any(step.match.matches(spec["labels"]) for spec in specs.values()):
            message = f"every application that step {index + 1} matches is already in an earlier step"
            raise PlaysetError.of("playset-strategy", message, step.origin, help="narrow their `match`")
        # Suspect a misspelt label if an application is in no step, or is in a later step that tests fewer labels.
        for other, name in examples.items():
            if other is None or (other > index and step.match.listed_keys - playset.steps[other].match.listed_keys):
                consequence = "matches no step" if other is None else f"falls through to step {other + 1}"
                message = f"step {index + 1} matches no application, and {name} {consequence}"
                hint = (
                    f"correct `match`, or set `allow_empty: true` on the step; the labels are {specs[name]['labels']}"
                )
                raise PlaysetError.of("playset-strategy", message, step.origin, help=hint)


def declared_renames(
    playset: Playset, gone: Collection[str], new: Collection[str], owned: Collection[str]
) -> dict[str, str]:
    """Return the new name for each old name that the playset's `moved` lists.

    `gone` are the owned applications that are no longer generated, and `new` those that would be created. Raises
    PlaysetError for a move that cannot be made, because its application would otherwise be removed.
    """
    renames: dict[str, str] = {}
    for old, target in playset.moved.items():
        name, seen = target, {old}
        while name not in new and name in playset.moved and name not in seen:  # it has been renamed again since
            seen.add(name)
            name = playset.moved[name]
        if old not in gone:
            if old in owned and name in new:
                raise _bad_move(old, target, f"{old} is still generated")
        elif name in new and name not in renames.values():
            renames[old] = str(name)
        else:
            is_taken = name in owned or name in new
            raise _bad_move(old, target, f"{name} exists already" if is_taken else f"{name} is not a new application")
    return renames


def _bad_move(old: str, target: str, reason: str) -> PlaysetError:
    message = f"{old} cannot be moved to {target}, because {reason}"
    return PlaysetError.of("playset-moved", message, origin_of(target), help="correct or remove this entry of `moved`")


def matched_renames(
    gone: Mapping[str, Spec], new: Mapping[str, Spec], hosts_of: Callable[[str], Sequence[str]], *, exactly: bool
) -> dict[str, str]:
    """Return the new name for each old name, where exactly one of each runs the same playbook on the same hosts.

    If several do, those that also have the same parameters are paired. With `exactly`, only those ever are.
    """
    if not gone or not new:
        return {}
    specs = {**gone, **new}
    places = {
        name: digest([spec["playbook"], spec["inventory"], list(hosts)])
        for name, spec in specs.items()
        if (hosts := hosts_of(name))
    }
    exact = {name: place + digest(specs[name]["parameters"]) for name, place in places.items()}
    return dict(() if exactly else _pairs(places, gone)) | dict(_pairs(exact, gone))


def _pairs(keys: Mapping[str, str], gone: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield (old, new) for each key that exactly one old and one new name have. The old names come first in `keys`."""
    groups: defaultdict[str, list[str]] = defaultdict(list)
    for name, key in keys.items():
        groups[key].append(name)
    for names in groups.values():
        if [name in gone for name in names] == [True, False]:
            yield names[0], names[1]
