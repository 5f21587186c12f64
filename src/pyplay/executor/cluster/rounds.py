"""Find out what a round will read, before its hosts ask for it one after the other.

The relay sends along what the task's text alone shows. For the rest, the session evaluates the task's arguments on
trial, for all hosts and items, and asks for all that they lack at once. Plans and applies do without the trial, since
they count each evaluation.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.executor.cluster.bundles import Question, announced, plain
from pyplay.language.collections.finder import split_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.builtin import is_builtin
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.places import search_path
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.tasks.keywords import first_false
from pyplay.tasks.loops import evaluate_loop, has_loop
lazy from pyplay.executor.cluster.files import ControllerView
lazy from pyplay.executor.inherited import WorkerSetup
lazy from pyplay.tasks.contract.messages import Round

_MAX_TRIALS = 4  # a reply may lead to the next question: a pattern, its files, their decryption


def certain_reads(play: Play, task: Task) -> list[Question]:
    """Return the reads that `task` makes on any host."""
    if task.when or has_loop(task):
        return []
    if split_name(task.action) and not is_builtin(task.action):
        return [(announced, "collection_module", plain(task.action))]
    source = _source(play, task, task.args) if inputs.view().is_live else None
    return [(announced, *source)] if source and not has_template(source[-1]) else []


def _source(play: Play, task: Task, args: Mapping[str, Any]) -> tuple[Any, ...] | None:
    """Return the arguments of `read_ahead` for the file that an action reads on the controller, if there is one."""
    traits = traits_of(task.resolved_action)
    name = next((args[option] for option in traits.local_file if args.get(option)), None)
    if not isinstance(name, str) or read_boolean(args.get("remote_src", False)) is not False or "copy" in args:
        return None
    if task.module_defaults:  # they may set `remote_src`
        return None
    topic = "copied" if traits.name == "copy" and "local_follow" not in args else "source"
    name = name.partition(" ")[0] if traits.name == "script" else name
    return plain((topic, search_path(play, task), play.basedir, traits.subdir, name))


def prefetch(view: ControllerView, setup: WorkerSetup, work: Round) -> None:
    """Get the files and vault values that the arguments of a round need."""
    task = setup.shared_tasks.tasks[work.task_id]
    play = setup.shared_tasks.plays[task.play_id]
    if not view.is_live or (len(work.hosts) == 1 and not has_loop(task)):
        return

    def items() -> Iterator[Templar]:
        for host in work.hosts:
            if not (templar := _on_trial(setup.variables.templar, host, play, task)):
                continue
            if not has_loop(task):
                yield templar
            elif loop := _on_trial(evaluate_loop, task, templar):
                yield from map(templar.with_vars, loop.variables())

    def runs(templar: Templar) -> bool:
        if first_false(templar, task.when, "when") is not None:
            return False
        if source := _source(play, task, templar.resolve(task.args)):
            view.read_ahead(*source)
        return True

    for _ in range(_MAX_TRIALS):
        with view.postponing() as questions:
            for templar in items():
                if _on_trial(runs, templar) and not questions:
                    return  # the first item lacks nothing, so the others are not worth a second evaluation
        if not questions:
            return
        view.ask(list(dict.fromkeys(questions)))


def _on_trial(function: Callable[..., Any], *args: Any) -> Any:
    """Return `function(*args)`, or None if it fails, is slow, or would have an effect."""
    with suppress(AuthorError, BlockingLookup):
        return without_blocking(function, *args, side_effects=False)
    return None
