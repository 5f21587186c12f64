"""A batch: the hosts that run a play together (see `serial`), and which of them are still active.

`PlayRun` creates one `Batch` at a time and hands it to a strategy. Strategies and meta tasks use its methods to fail,
end or restore hosts, so that the iterator and the run's `FailedHosts` always agree.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.playbook.model import Block, Play, Role, Task, TaskKind
from pyplay.language.playbook.tags import matches
from pyplay.language.playbook.walk import WithEndsOfRoles, tasks_of
from pyplay.scheduler.failed_hosts import without
from pyplay.scheduler.hidden_values import BlockSecrecy
from pyplay.scheduler.inventory_files import read_new_files
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.render import Renderer
from pyplay.scheduler.rollout import Rollout
from pyplay.scheduler.state import HostState, Phase, without_rescues
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.handlers import Handlers
lazy from pyplay.scheduler.vars_files import VarsFiles


class Batch:
    """The hosts of one batch of a play.

    `live` holds the hosts that are still running tasks, in the play's order. `iterator` tracks where each host is in
    the play.
    """

    def __init__(
        self,
        context: RunContext,
        play: Play,
        hosts: Sequence[str],
        blocks: Iterable[Block],
        handlers: Handlers,
        *,
        size: int | None = None,
        play_hosts: Sequence[str] = (),
        all_hosts: Sequence[str] = (),
        match_hosts: Callable[[], list[str]] | None = None,
        vars_files: VarsFiles | None = None,
        forces_handlers: bool = False,
        rollout: Rollout | None = None,
    ) -> None:
        self.context, self.play, self.hosts, self.handlers = context, play, tuple(hosts), handlers
        self.renderer = Renderer(context.variables, play)
        self.secrecy = BlockSecrecy(
            context.hidden_values, context.variables.templar, play, self.hosts, is_planning=context.options.planning
        )
        self.iterator = PlayIterator(blocks, hosts, handlers.block)
        self.live: dict[str, None] = dict.fromkeys(hosts)
        self.size = len(hosts) if size is None else size  # includes hosts that failed in earlier plays
        self.ended = False  # set by `meta: end_play`; the remaining batches are skipped, too
        self.aborted = False  # set when max_fail_percentage is exceeded; the whole run stops
        self.play_hosts = tuple(play_hosts)  # the play's hosts across all batches; empty means just this batch
        self.vars_files = vars_files
        self._read_at_version: dict[str, int] = {}  # by host, the inventory's version at its last `extend_snapshot`
        self.rollout = rollout or Rollout()
        self._published_hosts: Sequence[str] | None = None
        self._all_hosts = tuple(all_hosts or hosts)  # `ansible_play_hosts_all`
        self._listed_hosts = self.play_hosts  # `ansible_play_hosts`, before any of them leaves
        self._match_hosts = match_hosts
        self._added_count = len(context.changes.added_hosts)  # how many of those the variables have taken in
        # Hosts whose failure was not rescued. Some of them may still run an `always` section or handlers.
        self._unrescued: set[str] = set()
        # Hosts to leave out of `ansible_play_hosts`, because they were unreachable or their include was missing.
        self._unlisted: set[str] = set()
        self.forces_handlers = forces_handlers
        self._cleared: set[str] = set()  # failed hosts whose errors were cleared
        self._included_by: dict[int, Task] = {}  # by task id

    def is_selected(self, task: Task) -> bool:
        """Whether --tags, --skip-tags and --target select `task`. A block that repeats is selected by its tasks."""
        if task.repeat is not None:
            return task.body is None or any(map(self.is_selected, tasks_of([task.body])))
        options, targeted = self.context.options, self.context.targeted
        if targeted is not None and not targeted(task):
            return False
        if options.tags == ("all",) and not options.skip_tags and not task.tags:
            return True
        return matches(self.renderer.tags(task), options.tags, options.skip_tags)

    def is_no_log(self, task: Task, host: str) -> bool:
        """Whether `no_log` is set for `task` on `host`.

        If so, the controller must hide its own output about the task.
        """
        return self.renderer.may_be_set(task, "no_log", host, default=self.context.settings.no_log)

    def has_others(self, hosts: Iterable[str]) -> bool:
        """Whether a host of the batch other than `hosts` is still in the run."""
        return not self.context.failed_hosts.out_of_run.union(hosts).issuperset(self.hosts)

    def was_led_by_data(self, task: Task, host: str) -> bool:
        """Whether the facts or results of `host` may have led it to `task`. Call this only after an error.

        A mistake in such a task must fail only that host. Otherwise a host could end the run by choosing a branch that
        no honest host takes.
        """
        state = self.iterator.state(host)
        if state.in_handlers or any(frame.phase is Phase.RESCUE for frame in state.frames):
            return True
        if self.context.changes.was_regrouped(host):
            return True
        step: Task | None = task
        while step is not None:
            raws = [_as_template(condition) for condition in step.when if may_be_evaluated(condition)]
            if step.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE):
                raws += [*step.args.values(), step.apply]
            if self.renderer.may_depend_on_data((*raws, step.loop, *step.notify), host, step):
                return True
            step = self._included_by.get(step.id)
        return False

    def define(self, blocks: Iterable[Block], include: Task | None = None) -> None:
        """Send the definitions of the tasks in `blocks` to the workers. `include` is the task that loaded them."""
        tasks = [task for task, _ in WithEndsOfRoles().walk(blocks)]
        if include is not None:
            self._included_by.update((task.id, include) for task in tasks)
        if tasks:
            self.context.pool.define(tasks)

    def fail(self, host: str) -> bool:
        """Mark the current task of `host` as failed; return whether a rescue will handle it."""
        self._cleared.discard(host)
        rescued = self.iterator.mark_failed(host)
        if not rescued:
            self._unrescued.add(host)
        self._drop_failed((host,))
        return rescued

    def read_variable_files(self, hosts: Sequence[str]) -> None:
        """Before the next task of `hosts`, read the `vars_files` that have changed and the files of new groups."""
        self.extend_snapshot(hosts)
        for host in self.vars_files.refresh(hosts) if self.vars_files else ():
            self.halt(host)

    def extend_snapshot(self, hosts: Sequence[str]) -> None:
        """Read the `group_vars` and `host_vars` of `hosts` that the run has not read yet, and keep them as they are."""
        context = self.context
        unread = [host for host in hosts if self._read_at_version.get(host) != context.inventory.version]
        if unread and (files := read_new_files(context, self.play, unread)):
            context.recorder.write("", "inventory", {"files": files})
        self._read_at_version.update(dict.fromkeys(unread, context.inventory.version))

    def halt(self, host: str) -> None:
        """Fail `host` permanently: it cannot be rescued, and its error cannot be cleared."""
        self._cleared.discard(host)
        self.context.failed_hosts.halted.add(host)
        self.iterator.abort((host,))
        self._drop_failed((host,))

    def forbid_rescue(self, host: str) -> None:
        """Make the coming failure of `host` permanent, as `halt` does. But the host runs its `always` sections."""
        self.context.failed_hosts.halted.add(host)
        self.iterator.commit(host, without_rescues(self.iterator.state(host)))

    def fail_all(self, hosts: Iterable[str]) -> None:
        """Fail `hosts` at their current positions; enclosing blocks may rescue them, but do not retry."""
        live_hosts = [host for host in hosts if host in self.live]
        self._unrescued.update(live_hosts)
        self._cleared.difference_update(live_hosts)
        self.iterator.give_up(live_hosts)
        self.iterator.fail_all(live_hosts)
        self._drop_failed(live_hosts)

    def end_play(self) -> None:
        """End the play for all hosts and skip the remaining batches."""
        self.ended = True
        self.end_early(list(self.live))

    def abort(self) -> None:
        """Fail all remaining hosts without rescue."""
        self.aborted = True
        hosts = list(self.live)
        self._cleared.clear()
        self.iterator.abort(hosts)
        self._drop_failed(hosts)

    def _drop_failed(self, hosts: Iterable[str]) -> None:
        """Move each of `hosts` whose play has ended in a failure from `live` to the run's failed hosts."""
        for host in hosts:
            if self.iterator.failed(host) and host not in self._cleared:
                self.context.failed_hosts.failed.add(host)
                self.live.pop(host, None)

    def mark_unreachable(self, host: str) -> None:
        """Remove the unreachable `host` from the batch."""
        self.context.failed_hosts.unreachable.add(host)
        self._unlisted.add(host)
        self.live.pop(host, None)

    def end(self, hosts: Mapping[str, HostState]) -> None:
        """Record that `hosts` have no tasks left. `hosts` maps each host to its final state."""
        self.iterator.commit_all(hosts)
        for host in hosts:
            self.live.pop(host, None)
        self._drop_failed(hosts)

    def end_early(self, hosts: Iterable[str]) -> None:
        """End the play for `hosts`; a host with an unrescued failure counts as failed."""
        host_list = list(hosts)
        if self.forces_handlers:  # a failed host that only stayed to run forced handlers does not count as failed
            self.iterator.clear_failures([host for host in host_list if self.iterator.state(host).pending_handlers])
        self.iterator.finish(host_list)
        for host in host_list:
            self.live.pop(host, None)
        self._drop_failed(host_list)

    def unlist(self, host: str) -> None:
        """Remove `host` from `ansible_play_hosts` and `ansible_play_batch`, although it may keep running tasks."""
        self._unlisted.add(host)

    def end_role(self, hosts: Iterable[str], role: Role) -> None:
        """Skip the rest of this use of `role` on `hosts`, keeping any pending failure."""
        host_list = list(hosts)
        self.iterator.end_role(host_list, role)
        self._drop_failed(host_list)

    def clear_errors(self) -> None:
        """Clear all failures of the run (`meta: clear_host_errors`).

        An unreachable host resumes after the task at which it became unreachable. A failed host that is still in an
        `always` section continues with the tasks after the block.
        """
        self.iterator.clear_failures(without(list(self.live), self.context.failed_hosts.halted))
        unreachable_hosts = self.context.failed_hosts.unreachable.copy()
        self._cleared |= self._unrescued - self.context.failed_hosts.halted
        self.context.failed_hosts.clear()
        self.live = {host: None for host in self.hosts if host in self.live or host in unreachable_hosts}

    @property
    def failed_percentage(self) -> float:
        """The percentage of the batch's hosts that failed."""
        failed = sum(host in self.context.failed_hosts.failed for host in self.hosts)
        return 100 * failed / self.size

    @property
    def departure_count(self) -> int:
        """A number that changes whenever a host leaves or fails. Strategies compare it to detect such changes."""
        return self.context.failed_hosts.count + len(self._unrescued) + len(self._unlisted)

    def publish_added_hosts(self) -> None:
        """Append the hosts that `add_host` has added or changed to the variables that list the play's hosts.

        They run no task of the play. Source: observed with ansible-core 2.22.
        """
        added = self.context.changes.added_hosts[self._added_count :]
        if added:
            self._list_hosts([*self._all_hosts, *added])

    def publish_matching_hosts(self) -> None:
        """Set the variables that list the play's hosts to those that its pattern matches now."""
        if self._match_hosts is not None:
            self._list_hosts(self._match_hosts())

    def _list_hosts(self, hosts: Iterable[str]) -> None:
        self._all_hosts = self._listed_hosts = tuple(dict.fromkeys(hosts))
        self._published_hosts = None
        self._added_count = len(self.context.changes.added_hosts)
        self.context.recorder.write("", "play", {"ansible_play_hosts_all": list(self._all_hosts)})
        self.publish_hosts()

    def publish_hosts(self) -> None:
        """Update the variables `ansible_play_batch` and `ansible_play_hosts` if the remaining hosts have changed.

        A failed host is excluded even if it still runs tasks or its error is cleared.
        Source: observed with ansible-core 2.21.
        """
        gone = self.context.failed_hosts.out_of_batch
        remaining = without(self.hosts, gone | self._unrescued | self._unlisted)
        if remaining == self._published_hosts:
            return
        self._published_hosts, in_batch = remaining, list(remaining)
        values: dict[str, Any] = {
            "ansible_play_batch": in_batch,
            "ansible_play_hosts": self._remaining_play_hosts(in_batch, gone),
        }
        self.context.recorder.write("", "play", values)

    def _remaining_play_hosts(self, remaining: list[str], gone: set[str]) -> list[str]:
        """Return the play's remaining hosts across all batches.

        `remaining` lists the hosts that are left in this batch. `gone` holds all hosts that failed, ended or are
        unreachable.
        """
        if not self._listed_hosts or self._listed_hosts == self.hosts:
            return remaining
        staying, in_batch = set(remaining), set(self.hosts)
        return [host for host in self._listed_hosts if host in staying or (host not in in_batch and host not in gone)]


def _as_template(condition: Trusted) -> Any:
    """Return a template that reads the same variables as `condition`."""
    return condition if condition.lstrip().startswith(("{{", "{%")) else Trusted(f"{{{{ {condition} }}}}")
