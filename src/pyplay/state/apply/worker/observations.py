"""What a plan saw on the hosts, and how that differs from their present state.

Each probe of a plan has observed the state of its resources: `/etc/motd` had the mode 0644 and a certain digest, for
example. The user has approved changes to that state, so an apply reads the resources again before a host's first task
(`comparison_run`). This module says which of them must still be the same, and puts their differences into words: `path
/etc/motd: mode was 0644 in the plan, but is now 0600`.
"""

from __future__ import annotations

import glob
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.lifecycle.rules import FORCE_DESTROY
from pyplay.ledger.resources.model import Change, Resource, ResourceId, resource_name
from pyplay.state.plan.model.compared import ignored_attributes, without
from pyplay.state.plan.model.steps import Call, HostPlan, Step, Verdict
from pyplay.state.plan.render.contradictions import added_lines, other_change_line, state_differences

_EXISTS = "exists"  # the only attribute of a path that decides whether a command runs


class Observation(NamedTuple):
    """One resource as the probe `call` of `step` found it."""

    step: Step
    call: Call
    resource: Resource

    @property
    def state(self) -> Mapping[str, Any] | None:
        """The attributes that it had, or None if it did not exist."""
        before = self.resource.before
        if self.resource.change is Change.READ:
            return {} if before and before[_EXISTS] else None
        return before

    def differences(self, now: Mapping[str, Any] | None, *, exact: bool) -> list[str]:
        """Return a line for each way in which the attributes `now` differ.

        `exact` means that `now` comes from a repetition of the same probe, so a new or missing attribute counts, too.
        """
        ignored = ignored_attributes(self.call, self.resource)
        old = without(self.state, ignored)
        new = without(now, ignored)
        # `side_by_side` marks a package of which several versions are installed, such as the kernel. A plan of pyplay
        # 0.4 shows a second version as a creation, without that mark. The task's own check compares such a package.
        if "side_by_side" in (new or ()) and "side_by_side" not in (old or ()):
            return []
        if old is None:
            lines = [] if new is None else ["created since the plan"]
        elif new is None:
            lines = ["removed since the plan"]
        else:
            lines = state_differences(old, new, self.resource.secret)
            if not lines and exact and old != new:
                lines = ["changed since the plan"]
        return [f"{self._name}: {line}" for line in lines]

    @property
    def _name(self) -> str:
        return resource_name(self.resource.id.kind, self.resource.id.without_digest)

    def needs_probe_despite(self, current: Resource) -> bool:
        """Whether a probe is needed, because `current` does not show if the task still has its planned work.

        For example, a task appends a user to a group, and the user's groups have changed since the plan. Only the
        module knows whether that concerns the task's own group.
        """
        is_predicted = self.step.settled and self.resource.change is not Change.READ
        return is_predicted and self.resource.id.kind != "path" and current.before != self.resource.before

    def differences_from_probe(self, probed: Resource) -> list[str]:
        """Like `differences`, for the resource as a repetition of the planned call has found it."""
        lines = self.differences(probed.before, exact=True)
        if not lines and self.needs_probe_despite(probed) and probed.change is not self.resource.change:
            return [f"{self._name}: {other_change_line(self.resource, probed)}"]
        return lines

    def is_done_in(self, now: Mapping[str, Any] | None) -> bool:
        """Whether the planned change has been made already, according to the attributes `now`."""
        after = self.resource.after
        # This is the path in a command's `creates` or `removes`. If the command was to run, any difference means that
        # its work is done: the path has appeared or gone.
        if self.resource.change is Change.READ:
            return self.step.counts_as_work
        if not self.resource.changes or now is None or after is None:
            return self.resource.changes and now == after
        return all(now.get(name, value) == value for name, value in after.items())

    def differences_from(self, current: Resource) -> list[str]:
        """Like `differences`, for the resource as the host has just read it by its name."""
        return self.differences(current.before, exact=False) or added_lines(current)


def observations_of(host: HostPlan, *, no_refresh: bool) -> Iterator[Observation]:
    """Yield what the steps of `host` saw. `no_refresh` omits the settled steps that change nothing."""
    for step in host.steps:
        if step.verdict is Verdict.FAILURE or (no_refresh and step.settled and step.verdict is Verdict.NONE):
            continue
        for call in (*step.calls, *step.undecided.probes):
            yield from (Observation(step, call, each) for each in call.resources if _is_comparable(step, each))


def _is_comparable(step: Step, resource: Resource) -> bool:
    """Whether `resource` must still be as the plan saw it.

    A resource that the task only reads need not, except for the path in a `creates` or `removes` without wildcards.
    """
    if resource.change is Change.READ:
        only_tests_existence = (resource.before or {}).keys() == {_EXISTS}
        path = resource.id.identity
        return only_tests_existence and glob.escape(path) == path
    return not is_removed_by_force(step, resource)


def is_removed_by_force(step: Step, resource: Resource) -> bool:
    """Whether the task removes the path `resource` whatever it holds by then."""
    return resource.id.kind == "path" and resource.after is None and bool(step.lifecycle.get(FORCE_DESTROY))


def read_options_of(observations: Iterable[Observation], planned_at: float) -> dict[ResourceId, dict[str, Any]]:
    """Return what to read of each resource, to compare it with `observations`. The plan is from `planned_at`."""
    options: dict[ResourceId, dict[str, Any]] = {}
    for observation in observations:
        own = options.setdefault(observation.resource.id, {"content": False})
        if "content" in (observation.state or ()):  # a file is hashed only if the plan has a digest to compare
            own["content"] = True
        if inventory := planned_contents_of(observation.resource, planned_at):
            own["inventory"] = inventory
    return options


def planned_contents_of(resource: Resource, planned_at: float) -> Mapping[str, Any] | None:
    """Return what the directory `resource` held when the plan was made, or None unless the plan removes its tree.

    If the plan has no list of its contents, whatever is newer than the time `planned_at` counts as added.
    """
    if not resource.removes_directory:
        return None
    if resource.contents:
        return resource.contents
    writes_whole_tree = f"{resource.id.identity}/" in resource.writes  # a trailing slash stands for the whole tree
    return {"since": planned_at} if writes_whole_tree else None


def may_follow_other_hosts(step: Step) -> bool:
    """Whether the apply's work on another host may give `step` any other result than planned.

    For example, a restart on another host moves a cluster's leader. That may affect a read, which has an `answer`, or a
    third-party module. A built-in change, such as that of a file, can only turn out to be made already.
    """
    return step.follows_other_hosts and (step.answer is not None or traits_of(step.action).is_third_party)


def may_write_anywhere(step: Step) -> bool:
    """Whether `step` may write to files that the plan does not list, as a command or a stopping service does."""
    return (
        step.verdict in (Verdict.ACTION, Verdict.UNDECIDED)
        or traits_of(step.action).runs_command
        or any(resource.changes and resource.id.kind not in ("path", "part") for resource in step.resources)
    )
