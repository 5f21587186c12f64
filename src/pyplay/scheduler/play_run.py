"""Run one play: select its hosts, compile its blocks, and hand each batch of hosts to the play's strategy."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import field
from functools import partial
from typing import Any
lazy from fnmatch import fnmatch

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError, TemplateError
from pyplay.base.source import inputs
from pyplay.base.source.read_log import forget, logged
from pyplay.base.source.reads import is_credential
from pyplay.base.source.text import origin_of
from pyplay.language.inventory.patterns import select_names, split_pattern
from pyplay.language.playbook.compile import compile_handlers, compile_play
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.language.playbook.vars_files import FileVars
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import is_template
from pyplay.scheduler import gather
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.failed_hosts import without
from pyplay.scheduler.handlers import Handlers
from pyplay.scheduler.render import Renderer, flattened, host_pattern
from pyplay.scheduler.rollout import order_hosts, rollout_of
from pyplay.scheduler.selection import force_handlers, select
from pyplay.scheduler.strategy.base import BaseStrategy
from pyplay.scheduler.strategy.registry import find_strategy
from pyplay.scheduler.vars_files import VarsFiles
from pyplay.tasks.contract.events import PlayOutcome, PlayStart
lazy from pyplay.scheduler.argspec import argspec_task
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.interactive import prompts


@dataclass(slots=True)
class StartAt:
    """Holds the --start-at-task pattern until a task matches it. Earlier tasks are skipped, except fact gathering."""

    pattern: str | None = None

    def seek(self, batch: Batch) -> bool:
        """Move the hosts of `batch` to the start task; return False if it has not been found yet."""
        pattern = self.pattern
        if pattern is None:
            return True

        def is_start(task: Task) -> bool:
            names = (task.name or "", task.label)
            return any(name == pattern or fnmatch(name, pattern) for name in names)

        if batch.iterator.start_at(is_start):
            self.pattern = None
        return self.pattern is None


_OMITTABLE_KEYWORDS = ("name", "gather_facts", "max_fail_percentage", "strategy", "order", "force_handlers")


def without_omitted(play: Play, renderer: Renderer) -> Play:
    """Return `play` with the keywords that render to `omit` reset to their defaults."""
    templates = [
        name for name in _OMITTABLE_KEYWORDS if isinstance(raw := getattr(play, name), str) and is_template(raw)
    ]
    omitted: dict[str, Any] = {name: None for name in templates if _is_omitted(getattr(play, name), renderer)}
    serial = tuple(raw for raw in play.serial if not _is_omitted(raw, renderer))
    if len(serial) != len(play.serial):
        omitted["serial"] = serial
    return replace(play, **omitted) if omitted else play


def _is_omitted(raw: Any, renderer: Renderer) -> bool:
    try:
        return renderer.value(raw) is OMIT
    except AuthorError:
        return False


@dataclass(slots=True)
class PlayRun:
    """One play of a run."""

    context: RunContext
    play: Play
    start_at: StartAt = field(default_factory=StartAt)
    _pattern: str = ""  # the rendered `hosts`

    def run(self) -> PlayOutcome:
        """Run the play in its batches. Raises AuthorError, with a location."""
        failed_hosts = self.context.failed_hosts
        failed, unreachable = frozenset(failed_hosts.failed), frozenset(failed_hosts.unreachable)
        try:
            should_continue = self._run()
        except AuthorError as error:
            should_continue = self.context.observer.defers_play(self.play, error)
            if not should_continue:
                raise error.with_origin(self.play.origin) from error
        self.context.observer.play_ended(failed_hosts.failed, failed_hosts.unreachable)
        return PlayOutcome(
            should_continue, frozenset(failed_hosts.failed - failed), frozenset(failed_hosts.unreachable - unreachable)
        )

    def _run(self) -> bool:
        """Run the play, and return whether the run continues with the next play."""
        context = self.context
        if isinstance(self.play.file_vars, FileVars):
            self.play.file_vars.forget()  # an earlier play may have written them
        self.play = play = without_omitted(self.play, Renderer(context.variables, self.play))
        renderer = Renderer(context.variables, play)
        context.recorder.write("", "play_start", {})
        self._prompt(renderer)
        matched = self.hosts(renderer)
        context.observer.play_began(play, matched)
        in_order = context.observer.host_order(play, order_hosts(matched, renderer.keyword(play.order, "order")))
        start_event = PlayStart(
            name=renderer.play_name(),
            path=play.origin.shown,
            check_mode=self._shown_check_mode(renderer),
        )
        if not matched:
            context.reporter.play_started(start_event, play.id)
            context.reporter.no_hosts_matched()
            return True
        hosts = without(matched, context.failed_hosts.out_of_run)
        if not hosts:
            context.reporter.play_started(start_event, play.id)
            return True
        files = VarsFiles(context, play, renderer)
        context.failed_hosts.failed.update(files.read(hosts))
        forced = self._forces_handlers(renderer)
        blocks, handlers = self._selected(forced=forced), compile_handlers(play)
        tag_changes = context.loader.tag_changes
        context.recorder.write("", "play", {"ansible_play_hosts_all": list(matched)})
        rollout = rollout_of(play, in_order, renderer, context.settings)
        check = None
        if play.validate_argspec is not None:
            check = argspec_task(play, renderer, context.loader, context.read_file)
        present = set(matched)  # the order of a resumed run may name hosts that are gone
        active_hosts: Sequence[str] = ()
        change_count = context.changes.count

        def match_hosts() -> list[str]:
            return list(select_names(context.inventory, self._pattern, limit=context.options.limit, on_warning=None))

        for places in rollout.batches():
            if not (batch_hosts := [host for host in places if host in present]):
                continue
            if not context.may_leave(active_hosts):
                return False
            context.failed_hosts.failed.update(files.refresh(without(batch_hosts, context.failed_hosts.out_of_run)))
            active_hosts = without(batch_hosts, context.failed_hosts.out_of_run)
            context.reporter.play_started(replace(start_event, hosts=tuple(active_hosts)), play.id)
            if not active_hosts:
                continue
            if tag_changes != context.loader.tag_changes:  # a callback has just added tags
                blocks, tag_changes = self._selected(forced=forced), context.loader.tag_changes
            context.failed_hosts.ended.clear()
            batch = Batch(
                context,
                play,
                active_hosts,
                blocks,
                self._handlers(renderer, handlers),
                size=len(batch_hosts),
                play_hosts=hosts,
                all_hosts=matched,
                match_hosts=match_hosts,
                vars_files=files,
                forces_handlers=forced,
                rollout=rollout,
            )
            if context.changes.count != change_count:
                batch.publish_matching_hosts()  # an earlier batch has changed the inventory
            context.observer.batch_made(batch)
            if not self._run_batch(batch, renderer, check):
                return False
            if batch.ended:
                break
        return True

    def _run_batch(self, batch: Batch, renderer: Renderer, check: Task | None) -> bool:
        """Run one batch, and return whether the run continues. `check` is the `validate_argspec` task, if any.

        The run stops if max_fail_percentage was exceeded. It also stops if every host of the batch failed, unless a
        task ended the play. As in ansible-core, hosts that failed in earlier plays belong to the batch, but do not
        count as failing in it.
        """
        active_count = len(without(batch.hosts, self.context.failed_hosts.out_of_run))
        if self.start_at.seek(batch):
            batch.extend_snapshot(batch.hosts)
            if check is not None:
                self._put_first(batch, check, batch.hosts)
            self._gather_first(batch, renderer)
            strategy = self._strategy(renderer)
            self.context.observer.batch_began(self.context, self.play, batch.iterator, batch.hosts)
            strategy(batch).run()
        failed = active_count - len(without(batch.hosts, self.context.failed_hosts.out_of_run))
        return not batch.aborted and (batch.ended or failed < batch.size)

    def hosts(self, renderer: Renderer, *, warn_of_unknown: bool = True) -> list[str]:
        """Return the names of the hosts that the play's pattern matches, in pattern order. Raises InventoryError."""
        part = "hosts", self.play.id
        forget(part)  # an earlier look at this play may have come before the task that adds its hosts
        patterns = flattened(logged(part, renderer.keyword, self.play.hosts, "hosts"))
        if not all(split_pattern(str(pattern)) for pattern in patterns):
            hint = "set the variable that names the hosts; an empty list selects none"
            origin = origin_of(self.play.hosts) or self.play.origin
            raise PlaybookError.of("host-pattern", "a pattern in 'hosts' is empty", origin, help=hint)
        context = self.context
        warn = context.reporter.warn if warn_of_unknown else None
        select = partial(select_names, limit=context.options.limit, on_warning=warn)
        self._pattern = host_pattern(patterns)
        return list(logged(part, select, context.inventory, self._pattern))

    def _prompt(self, renderer: Renderer) -> None:
        """Prompt for the vars_prompt variables that are not set on the command line."""
        values: dict[str, Any] = {}
        for prompt in self.play.vars_prompt:
            name = str(prompt["name"])
            if name not in self.context.options.extra_vars:
                self.context.reporter.prompted(prompt)
                ask = partial(prompts.ask, prompt, self.context.terminal, renderer, self.context.encrypt)
                kind = inputs.PASSWORD if is_credential(name) else "prompt"
                ask = partial(inputs.answer, (kind, self.play.address, name), ask)
                if (answer := self.context.observer.prompt(self.play, prompt, ask)) is None:
                    self.context.reporter.warn(prompts.unanswered_warning(prompt))
                else:
                    values[name] = prompts.with_privacy(answer, prompt, renderer)
        if values:
            self.context.recorder.write("", "prompts", values)

    def _shown_check_mode(self, renderer: Renderer) -> bool:
        """Whether the play begins in check mode, as far as that is known without a host."""
        mode, from_option = self.play.keywords.get("check_mode"), self.context.options.check
        try:
            return from_option if mode is None or renderer.value(mode) is OMIT else renderer.flag(mode, "check_mode")
        except TemplateError:
            return from_option

    def _forces_handlers(self, renderer: Renderer) -> bool:
        """Whether failed hosts still run their pending handlers."""
        if self.play.force_handlers is not None:
            return renderer.flag(self.play.force_handlers, "force_handlers")
        return self.context.options.force_handlers or self.context.settings.force_handlers

    def _selected(self, *, forced: bool) -> list[Block]:
        """Return the play's blocks filtered by tags."""
        context, play = self.context, self.play
        compiled = compile_play(play)
        if forced:
            compiled = force_handlers(compiled)
        empty_batch = Batch(context, play, (), (), Handlers((), lambda raw, _task: raw))
        return select(compiled, empty_batch.is_selected)

    def _handlers(self, renderer: Renderer, blocks: Sequence[Block]) -> Handlers:
        return Handlers(blocks, lambda raw, task: renderer.value(raw, None, task), self.context.reporter.warn)

    def _gather_first(self, batch: Batch, renderer: Renderer) -> None:
        """Queue fact gathering as the first task, if the play and the settings call for it."""
        context, gathering = self.context, self.context.settings.gathering
        if not gather.wants_facts(self.play, gathering, lambda raw: renderer.flag(raw, "gather_facts")):
            return
        hosts = [
            h for h in batch.hosts if gathering != "smart" or not gather.has_gathered_facts(context.recorder.facts(h))
        ]
        task = gather.gather_task(self.play, context.settings, context.loader)
        if hosts:
            self._put_first(batch, task, hosts)

    def _put_first(self, batch: Batch, task: Task, hosts: Sequence[str]) -> None:
        """Queue the implicit `task` first on `hosts`, if tags select it."""
        if batch.is_selected(task):
            self.context.pool.define([task])
            batch.iterator.insert(Block(tasks=[task]), dict.fromkeys(hosts, (0,)))

    def _strategy(self, renderer: Renderer) -> Callable[[Batch], BaseStrategy]:
        raw = self.play.strategy if self.play.strategy is not None else self.context.settings.strategy
        return find_strategy(
            str(renderer.keyword(raw, "strategy")),
            origin_of(raw) or self.play.origin,
            self.context.reporter.warn,
            self.context.find_strategy_plugin,
        )
