"""Find the plays and tasks that meet a documented difference from ansible-core that can change a host."""

import re
from collections.abc import Iterator

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import origin_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.templating.syntax import has_template
from pyplay.scheduler.graph.preview import loop_variables
lazy from pyplay.commands.doctor.findings import Findings
lazy from pyplay.run.project import Project

DIFFERENCES = {
    "forks": "up to 50 hosts change at once, not 5; set `serial` or `forks` for a rolling update",
    "notify": "a `notify` that uses the loop item notifies only for the changed items, not for all",
    "run_once_block": "if this `run_once` task fails, the whole batch goes to `rescue`; ansible-core drops the others",
    "fatal_rescued": "a rescued failure under `any_errors_fatal` keeps all hosts; ansible-core drops the others",
    "fatal_unreachable": "an unreachable host under `any_errors_fatal` ends the run, not only the batch",
    "delegate": "an unreachable delegate fails the task, and can be rescued or ignored; ansible-core drops the host",
    "run_once_template": "a `run_once` that renders to the text 'no' or 'false' runs on every host, not once",
    "skip_tags": "skipping the tag `always` or `tagged` does not stop handlers, as it does in ansible-core",
    "loop_text": "a loop over a string that contains a list iterates over the list's items, as in ansible-core 2.18",
    "set_order": "`union`, `intersect` and `difference` keep the order of first appearance, not hash order",
    "prompt": "a prompt without an answer or a default is undefined, not None",
    "git": "`git` without `force` fails on a branch with local commits; ansible-core discards them",
    "swap": "`mount` with `path: swap` keeps an entry for each `src`; ansible-core replaces the last one",
    "handler_rescue": "`rescue` runs in a file that a handler includes; ansible-core fails the host",
    "salt": "`password_hash` uses its salt as given; ansible-core with libxcrypt encodes it, so the hash may change",
}
"""The differences that can be seen in a project. The guide for those coming from Ansible lists them in this order."""
UNSEEN = "run-time requirements, such as each host's Python and libraries, and rarer differences (see the manual)"
_OLD_VALUES = "template results; if you are migrating from ansible-core 2.18 or older, set compat = 2.16 under [pyplay]"
SET_FILTERS = frozenset({"union", "intersect", "difference"})
_CORE_FORKS = 5

Found = tuple[str, "Origin | str | None"]


def check_compat(settings: Settings, findings: Findings) -> None:
    """Add a finding if templates may give other values than in the release that the project comes from."""
    if findings.pin is None:
        if settings.compat is None:
            findings.add("not_checked", _OLD_VALUES)
        return
    message = f"template results differ from those of ansible-core 2.{findings.pin.minor}, which the project pins"
    if findings.is_pinned_old and settings.compat is None:
        findings.add("difference", message, findings.pin.file, findings.set_compat.message)
    elif findings.is_pinned_new and settings.compat == "2.16":
        findings.add("difference", message, findings.pin.file, "remove the setting compat, or make it 2.18")


def of_project(project: Project) -> Iterator[Found]:
    """Yield the differences that the settings meet, each with its place."""
    if {"always", "tagged"} & set(project.options.skip_tags):
        yield "skip_tags", project.settings.origins.get("tags_skip")


def of_play(project: Project, play: Play, host_count: int) -> Iterator[Found]:
    """Yield the differences that the play's own keywords meet."""
    if host_count > _CORE_FORKS and not play.serial and "forks" not in project.settings.origins:
        yield "forks", play.origin
    if _may_be_set(play.any_errors_fatal) or project.settings.any_errors_fatal:
        yield "fatal_unreachable", play.origin
    for prompt in play.vars_prompt:
        if "default" not in prompt:
            yield "prompt", origin_of(prompt) or play.origin


def of_task(play: Play, task: Task, *, rescued: bool) -> Iterator[str]:
    """Yield the differences that `task` meets."""
    action = short_name(task.resolved_action)
    items = [re.escape(name) for name in loop_variables(task) if name]
    met = {
        "notify": items and re.search(rf"\{{[{{%].*\b({'|'.join(items)})\b", str(task.notify)),
        "run_once_block": rescued and _may_be_set(task.run_once),
        "fatal_rescued": rescued and _may_be_set(task.any_errors_fatal),
        "fatal_unreachable": _may_be_set(task.any_errors_fatal) and not _may_be_set(play.any_errors_fatal),
        "delegate": task.delegate_to and task.delegate_to not in LOCALHOST_NAMES,
        "run_once_template": isinstance(task.run_once, str) and has_template(task.run_once),
        "loop_text": isinstance(task.loop, str) and task.loop.lstrip().startswith("["),
        "git": action == "git" and not read_boolean(task.args.get("force")),
        "swap": task.resolved_action == "ansible.posix.mount" and "swap" in map(task.args.get, ("path", "name")),
        "handler_rescue": rescued and task.kind is TaskKind.HANDLER,
    }
    return (name for name, is_met in met.items() if is_met)


def _may_be_set(keyword: object) -> bool:
    return keyword is not None and read_boolean(keyword) is not False
