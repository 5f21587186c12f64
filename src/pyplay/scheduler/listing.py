"""List a play's hosts, tasks and tags without running it: --list-hosts, --list-tasks and --list-tags."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.language.inventory.patterns import select as select_hosts
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Play
from pyplay.language.playbook.tags import matches
from pyplay.language.playbook.walk import AsWritten
from pyplay.scheduler.render import Renderer, flattened, host_pattern
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.scheduler.context import TemplarSource


@dataclass(frozen=True, slots=True)
class ListedTask:
    """One task: its name (prefixed with its role), its sorted tags, and its address (see `playbook.addresses`)."""

    name: str
    tags: tuple[str, ...]
    address: str


@dataclass(frozen=True, slots=True)
class ListedPlay:
    """One play: its host `pattern`, the matching `hosts`, and the `tasks` selected by tags.

    `tags` holds the play's own tags, and `task_tags` those and the tags of the selected tasks. Both are sorted.
    """

    number: int
    pattern: tuple[str, ...]
    name: str
    tags: tuple[str, ...]
    hosts: tuple[str, ...]
    tasks: tuple[ListedTask, ...]
    task_tags: tuple[str, ...]


_HOSTLESS_KEYWORDS = (
    "hosts", "name", "serial", "order", "strategy", "max_fail_percentage", "any_errors_fatal", "gather_facts",
    "gather_subset", "gather_timeout", "fact_path", "force_handlers",
)  # fmt: skip
"""The play keywords that can be rendered without a host."""


def check_plays(plays: Iterable[Play], variables: TemplarSource) -> None:
    """Render each play's host-independent keywords, as a run would. Raises AuthorError at the first error.

    Nobody is asked, so from here on each variable of `vars_prompt` has its default, or else null.
    """
    for play in plays:
        if play.vars_prompt:
            play.vars = {**play.vars, **{str(prompt["name"]): prompt.get("default") for prompt in play.vars_prompt}}
        renderer = Renderer(variables, play)
        for keyword in _HOSTLESS_KEYWORDS:
            for part in flattened(getattr(play, keyword)):
                renderer.keyword(part, keyword)


def list_plays(
    plays: Iterable[Play],
    inventory: Inventory,
    variables: TemplarSource,
    options: RunOptions,
    on_warning: Callable[[Diagnostic], None] | None = None,
) -> Iterator[ListedPlay]:
    """Yield the listing of each play. Raises InventoryError for an invalid pattern."""
    for number, play in enumerate(plays, 1):
        renderer = Renderer(variables, play)
        pattern = tuple(str(part) for part in flattened(renderer.value(play.hosts)))
        hosts = select_hosts(inventory, host_pattern(pattern), limit=options.limit, on_warning=on_warning)
        tasks = tuple(_tasks(play, renderer, options))
        own_tags = {tag for raw in play.tags for tag in renderer.tag_names(raw)}
        yield ListedPlay(
            number=number,
            pattern=pattern,
            name=renderer.play_name() or "None",
            tags=tuple(sorted(own_tags)),
            hosts=tuple(host.name for host in hosts),
            tasks=tasks,
            task_tags=tuple(sorted(own_tags.union(*(task.tags for task in tasks)))),
        )


def _tasks(play: Play, renderer: Renderer, options: RunOptions) -> Iterator[ListedTask]:
    for task, position in AsWritten().walk(compile_play(play)):
        # Ansible does not list `rescue` and `always` either.
        if not (task.implicit or position.cleanup) and matches(renderer.tags(task), options.tags, options.skip_tags):
            yield ListedTask(
                task.label if task.name else task.action, tuple(sorted(set(renderer.tags(task)))), task.address
            )


def as_text(
    play: ListedPlay, *, hosts: bool = False, tasks: bool = False, tags: bool = False, addresses: bool = False
) -> str:
    """Return the lines of one play as `ansible-playbook` prints them; the listings can be combined."""
    lines = [f"  play #{play.number} ({','.join(play.pattern)}): {play.name}\tTAGS: [{','.join(play.tags)}]"]
    if hosts:
        lines += [f"    pattern: {list(play.pattern)}", f"    hosts ({len(play.hosts)}):"]
        lines += [f"      {host}" for host in play.hosts]
    if tasks:
        lines.append("    tasks:")
        for task in play.tasks:
            address = f"\tADDRESS: {task.address}" if addresses else ""
            lines.append(f"      {task.name}\tTAGS: [{', '.join(task.tags)}]{address}")
    if tags:
        lines.append(f"      TASK TAGS: [{', '.join(play.task_tags)}]")
    return "\n".join(lines) + "\n"
