"""Decide which tasks a plan may really run, because they only read.

A command has no check mode, so its result is unknown, and so is each task that uses it. Running `nginx -v` would decide
those tasks. But a plan must change nothing, so it needs evidence that a task only reads.

There are three kinds of evidence, and `changed_when: false` alone is not enough:

- the project declares the task in the setting `read_only_tasks`;
- the task has both `changed_when: false` and `check_mode: false`, so that `--check` runs it, too;
- it has `changed_when: false`, and its command line confirms that (see `only_reads`).
"""

import difflib
import posixpath
import re
import shlex
from collections.abc import Collection, Iterator, Sequence
from functools import cache

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.state.plan.model import traits
from pyplay.tasks.keywords import flag
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.templating.templar import Templar

_READERS = frozenset({
    "[", "arch", "basename", "cat", "cmp", "cut", "dirname", "dpkg-query", "egrep", "fgrep", "getconf", "getenforce",
    "getent", "grep", "groups", "head", "id", "locale", "ls", "lsb_release", "md5sum", "nproc", "pwd", "readlink",
    "realpath", "sha1sum", "sha256sum", "sha512sum", "stat", "test", "tr", "uname", "wc", "which", "whoami",
})  # fmt: skip
"""The programs that have no option with which they write or start another program."""
_FIND_ACTIONS = ("-delete", "-exec", "-ok", "-fls", "-fprint")
_NAMES = r"( [^-\s]\S*)*"  # any number of arguments that are not options
_READING_ARGUMENTS = {
    "command": rf" -v{_NAMES}",
    "dpkg": rf" (-[lLsS]|--(list|status|get-selections|print-architecture|print-foreign-architectures)){_NAMES}",
    "hostname": r"( -[dfs]| --fqdn)?",
    "rpm": r" -qa?( \w[\w.+-]*)*",
    "set": r"( -[eu]+| -[eu]*o (errexit|nounset|pipefail))+",
    "sort": rf"( -[fhnruV]+)*{_NAMES}",
    "systemctl": rf" (get-default|is-active|is-enabled|is-failed)( --quiet)?{_NAMES}",
    "tail": r"( -n ?\+?\d+| -\d+)?( /\S*)*",
    "uniq": r"( -[cdu])?",
}
"""The programs that can also write or wait, each with a pattern for the arguments with which it does neither."""
_VERSION_COMMAND = re.compile(r"[\w./-]+ --version")
_DIRECTORIES = ("", "/bin", "/usr/bin")  # a program in any other directory may only have a reader's name
_ACCEPTED_OPTIONS = frozenset({"_raw_params", "cmd", "argv", "chdir", "strip_empty_ends"})  # of `command` and `shell`
_SHELLS = (None, "/bin/sh", "/bin/bash", "/usr/bin/bash")  # the accepted values of the option `executable`
_VOLATILE = re.compile(r"/(dev|proc)/")  # reading there may never end, or give another answer each time

# The shell syntax that is accepted: words without `$` or backticks to expand, separators, and discarded output.
_QUOTED = r"""'[^']*'|"[^"$`\\]*"|\\[^\n]"""
_PLAIN = r"[\w@%+=:,./!-]"
_TOKEN = re.compile(
    rf"[ \t]*(?:(?P<ignored>[12]?> ?/dev/null|2>&1)(?=[ \t\n|&;]|$)|(?P<separator>(?:\|\||&&|[|;\n])[ \t\n]*)"
    # A pattern must start with a slash, or it could expand to a file that is named like an option.
    rf"|(?P<word>/(?:{_PLAIN}|[*?])*|(?:{_QUOTED}|{_PLAIN})+|\[|\])(?=[ \t\n|&;]|$))"
)


def is_declared(task: Task, settings: Settings) -> bool:
    """Whether the setting `read_only_tasks` names `task`."""
    text = settings.read_only_tasks
    if not text or not _can_be_declared(task):
        return False
    return any(name in _declarations(text) for name in _names_of(task))


def is_marked_read_only(task: Task, templar: Templar, settings: Settings) -> bool:
    """Whether the project or the task's own keywords let a plan run `task`. Raises AuthorError."""
    if is_declared(task, settings):  # a declared task runs, unless it has `check_mode: true`
        return not flag(templar, task.check_mode, "check_mode", default=False)
    if flag(templar, task.check_mode, "check_mode", default=True):  # it lacks `check_mode: false`
        return False
    # If the plan ran `tempfile`, later tasks would find a real file, but the tasks that fill it are only predicted.
    if traits.is_temporary(task, task.args):
        return False
    return traits.is_read(task) or (traits.never_changed(task) and traits.is_harmless(task, task.args))


def is_reading_command(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` is a command that says that it changes nothing, and whose command line confirms that."""
    return (
        traits.never_changed(task)
        and unknown_in(args) is None
        and only_reads(traits_of(task.resolved_action).name, args)
    )


def is_reading_command_task(task: Task, settings: Settings) -> bool:
    """Whether a plan would run `task` for its result, as far as that can be told without rendering it.

    It would with one of the three kinds of evidence above, or if the task is a third-party `_info` or `_facts` module.
    """
    if is_declared(task, settings) or (traits.is_read(task) and traits_of(task.resolved_action).is_third_party):
        return True
    is_literal_reader = not any(map(is_template, task.args.values())) and is_reading_command(task, task.args)
    return (
        traits_of(task.resolved_action).runs_command
        and traits.never_changed(task)
        and (task.check_mode is False or is_literal_reader)
    )


def leaves_nothing(task: Task, args: ModuleOptions, settings: Settings) -> bool:
    """Whether there is evidence that `task` leaves nothing behind but temporary files."""
    action = traits_of(task.resolved_action).name
    is_reader = unknown_in(args) is None and (only_reads(action, args) or _prints_version(task, args))
    return is_reader or traits.is_read(task) or traits.is_temporary(task, args) or is_declared(task, settings)


def _prints_version(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` has `changed_when: false`, and runs `PROGRAM --version`. A plan still does not run it."""
    line = args.get("_raw_params") or args.get("cmd")
    is_command = traits_of(task.resolved_action).name in ("command", "shell") and traits.never_changed(task)
    return is_command and isinstance(line, str) and _VERSION_COMMAND.fullmatch(line.strip()) is not None


def suggested_declaration(task: Task) -> str:
    """Return the line that declares `task`, if it looks like a read: it reports no change, and keeps its result."""
    if not (_can_be_declared(task) and task.register and traits.never_changed(task)):
        return ""
    return " ".join(task.label.split()).replace(" ;", ";").lstrip("#; ")  # these would begin a comment


def declaration_warnings(tasks: Collection[Task], settings: Settings) -> Iterator[Diagnostic]:
    """Yield a warning for each declaration that has no effect, and may be meant for one of `tasks`.

    A line that names no task need not be a mistake: it may belong to another playbook, or to an include that was
    skipped. So it is reported if it resembles a task, or if its role has an undeclared task that looks like a read.
    """
    declarations = _declarations(settings.read_only_tasks or "")
    if not declarations:
        return
    named = [(name, task) for task in tasks for name in _names_of(task)]
    declarable = {name: task for name, task in named if _can_be_declared(task)}
    undeclared = [name for name, task in declarable.items() if not is_declared(task, settings)]
    for name, line in declarations.items():
        if name in declarable:
            continue
        if name in dict(named):
            hint = "only named tasks that use a command, uri or a third-party module can be listed"
        elif similar := difflib.get_close_matches(name, undeclared, n=1, cutoff=0.8):
            hint = f"did you mean '{declarable[similar[0]].label}'?"
        elif reads := _undeclared_reads(line, tasks, settings):
            likeliest = difflib.get_close_matches(line, reads, n=1, cutoff=0)[0]
            hint = f"this plan has no such task; did you mean '{likeliest}'?"
        else:
            continue
        message = f"'{line}' in the setting read_only_tasks has no effect"
        yield Diagnostic("read-only-task", message, help=hint, severity=Severity.WARNING)


def _undeclared_reads(line: str, tasks: Collection[Task], settings: Settings) -> list[str]:
    """Return the lines that would declare further reads: in the role of `line`, or anywhere if it names no role."""
    role, has_role, _ = line.partition(" : ")
    role_names = role, role.rpartition(".")[2]  # with and without its collection
    suggestions: list[str] = []
    for task in tasks:
        suggestion = suggested_declaration(task)
        if not suggestion or is_declared(task, settings):
            continue
        if task.check_mode is not None or is_reading_command(task, task.args):  # those run without a declaration
            continue
        if not has_role or (task.role and task.role.name in role_names):
            suggestions.append(suggestion)
    return suggestions


def _can_be_declared(task: Task) -> bool:
    """Whether a declaration can be true of `task`. Without a name, it would cover every command of the role."""
    action = traits_of(task.resolved_action)
    return bool(task.name) and (action.runs_command or action.is_third_party or action.name == "uri")


def _names_of(task: Task) -> set[str]:
    """Return the names that declare `task`. A role of a collection may be named with or without the collection."""
    short = f"{task.role.name} : {task.name}" if task.role and task.name else task.label
    return {_normalized(task.label), _normalized(short)}


@cache
def _declarations(text: str) -> dict[str, str]:
    """Return the lines of the setting as written, by their normalized form."""
    return {_normalized(line): line.strip() for line in text.splitlines() if line.strip()}


def _normalized(name: str) -> str:
    """Return `name` without the characters that an ini file may not keep."""
    return re.sub(r"""[\s"';#]""", "", name)


def only_reads(action: str, args: ModuleOptions) -> bool:
    """Whether the built-in `action` certainly changes nothing when it is called with the rendered `args`.

    `changed_when: false` is no proof of that: roles also put it on commands that write. A line is therefore accepted
    only if each of its programs is listed here, and the shell has nothing to do but connect them and expand `*` in
    paths.
    """
    other_options = args.keys() - _ACCEPTED_OPTIONS - {"executable"}
    if other_options or args.get("executable") not in _SHELLS:
        return False
    line = args.get("_raw_params") or args.get("cmd")
    if action == "shell" and isinstance(line, str):
        commands = _commands_in(line.strip())
        return bool(commands) and all(map(_is_reader, commands))
    if action != "command":
        return False
    try:
        words = shlex.split(line) if isinstance(line, str) else args.get("argv")
    except ValueError:
        return False
    if not is_list(words):
        return False
    is_literal = all(isinstance(word, str) and "$" not in word for word in words)  # the module expands variables
    return is_literal and _is_reader(words)


def _commands_in(line: str) -> list[list[str]]:
    """Return the words of each command in the shell text `line`, or [] if it uses any other feature of the shell."""
    commands: list[list[str]] = [[]]
    position = 0
    while position < len(line):
        if (token := _TOKEN.match(line, position)) is None:
            return []
        if token["separator"]:
            commands.append([])
        elif token["word"]:
            commands[-1] += shlex.split(token["word"])
        position = token.end()
    return commands


def _is_reader(words: Sequence[str]) -> bool:
    """Whether `words`, a program and its arguments, can only read."""
    directory, program = posixpath.split(words[0] if words else "")
    if directory not in _DIRECTORIES:
        return False
    if program == "find":
        return not any(word.startswith(_FIND_ACTIONS) for word in words)
    if any(map(_VOLATILE.search, words)):
        return False
    if pattern := _READING_ARGUMENTS.get(program):
        return re.fullmatch(pattern, "".join(f" {word}" for word in words[1:])) is not None
    return program in _READERS
