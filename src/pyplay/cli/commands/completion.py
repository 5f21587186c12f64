"""`pyplay completion bash|zsh|fish`: shell completion for commands, options, hosts, tags, runs and modules.

The shell scripts contain no list of options, so an installed script never goes out of date. Instead, they pass the
command line up to the cursor to `pyplay completion line`, which prints one candidate per line. Zsh and fish quote
what they insert. Bash does not, so it also passes the text that it will replace, and gets quoted candidates.

In this module, `word` is the word at the cursor, and `before` holds the words that precede it.
"""

from __future__ import annotations

import importlib
import os
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

import click

from pyplay.cli.commands.help import TOPICS
from pyplay.cli.names import COMMANDS
from pyplay.cli.options import Command
lazy from pyplay.base.config.settings import load_settings
lazy from pyplay.base.state import state_directory
lazy from pyplay.commands.doc.files import DocFiles
lazy from pyplay.history.database import reading
lazy from pyplay.history.queries import History
lazy from pyplay.language.playbook.action_table import SHORT_NAMES
lazy from pyplay.resume import checkpoint_files
lazy from pyplay.run.opening import open_project
lazy from pyplay.run.request import Caller, RunRequest

SCRIPTS = {
    "bash": """\
_pyplay() {
    local line=${COMP_LINE-${COMP_WORDS[*]}} word
    line=${line:0:${COMP_POINT-${#line}}}
    COMPREPLY=()
    while IFS= read -r word; do
        COMPREPLY+=("$word")
    done <<<"$(pyplay completion line -- "$line" "${2-${COMP_WORDS[COMP_CWORD]}}" 2>/dev/null)"
    [[ ${COMPREPLY[0]} ]] || COMPREPLY=()
    [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == */ ]] && compopt -o nospace
}
complete -o default -F _pyplay pyplay
""",
    "zsh": """\
#compdef pyplay
_pyplay() {
    local -a candidates
    candidates=("${(@f)$(pyplay completion line -- "${(j: :)words[1,CURRENT]}" 2>/dev/null)}")
    candidates=(${candidates:#})
    if (( ${#candidates} )); then
        compadd -U -- "${candidates[@]}"
    else
        _files
    fi
}
if (( $+functions[compdef] )); then
    compdef _pyplay pyplay
fi
""",
    "fish": """\
function __pyplay_words
    pyplay completion line -- (commandline -cp | string collect) 2>/dev/null
end
complete -c pyplay -a '(__pyplay_words)'
""",
}
"""The completion script for each shell."""

_LINE = "line"
_HIDDEN = (_LINE, "words")  # `words` takes a line that is already split, for scripts that users saved
_CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f-\x9f]")
_TYPE_OPTION = re.compile(r"-t|--type")
_INVENTORY_OPTIONS = ("-i", "--inventory", "--inventory-file")
_HOST_OPTIONS = ("--limit", "-l", "--done")
_TAG_OPTIONS = ("--tags", "--skip-tags")
_TASK_OPTIONS = ("--start-at-task",)
_RUN_ARGUMENTS = ("run", "first", "second")
_OFFERED_RUNS = 50
_PIECE = re.compile(r"""(\s+)|\\(.?)|'([^']*)('?)|"((?:[^"\\]|\\.?)*)("?)|([^\s\\'"]+)""", re.DOTALL | re.ASCII)


@click.command(cls=Command, context_settings={"help_option_names": ["-h", "--help"], "ignore_unknown_options": True})
@click.argument("shell", type=click.Choice([*SCRIPTS, *_HIDDEN]), metavar="bash|zsh|fish")
@click.argument("typed", nargs=-1, type=click.UNPROCESSED)
def command(shell: str, typed: tuple[str, ...]) -> int:
    """Print a shell completion script.

    bash: `eval "$(pyplay completion bash)"` in ~/.bashrc; zsh: the same with zsh in ~/.zshrc, after compinit;
    fish: `pyplay completion fish | source` in ~/.config/fish/config.fish.
    """
    if shell in _HIDDEN:
        for word in _complete_line(*typed[:2]) if shell == _LINE else candidates(typed or ("",)):
            click.echo(word)
    else:
        click.echo(SCRIPTS[shell], nl=False)
    return 0


def _complete_line(line: str = "", replaced: str | None = None) -> list[str]:
    """Return the completions at the end of `line`. If bash will replace its end `replaced`, they are quoted."""
    words = candidates(split_line(line).words[1:] or [""])
    if replaced is None:
        return words
    kept = split_line(line.removesuffix(replaced))
    return [for_bash(word, kept) for word in words]


def candidates(typed: Sequence[str]) -> list[str]:
    """Return the completions for the last word of `typed`. An empty list makes the shell complete file names."""
    *before, word = typed
    name = before[0] if before and before[0] in COMMANDS else "playbook"
    if not before and not word.startswith("-"):
        return _with_prefix(word, COMMANDS)
    subcommand, rest = _find_subcommand(importlib.import_module(COMMANDS[name]).command, before[name in before[:1] :])
    options = [parameter for parameter in subcommand.params if isinstance(parameter, click.Option)]
    if rest and (option := _option_expecting_value(rest[-1], options)) is not None:
        return _complete_value(option, before, word)
    option_name, equals, value = word.partition("=")
    if equals and (option := _option_expecting_value(option_name, options)) is not None:
        return [f"{option_name}={candidate}" for candidate in _complete_value(option, before, value)]
    if word.startswith("-"):
        return _with_prefix(word, [*_long_option_names(options), "--help"])
    if isinstance(subcommand, click.Group):
        return _with_prefix(word, (name for name, each in subcommand.commands.items() if not each.hidden))
    positionals = _positional_arguments(rest, options)
    if name == "adhoc" and not positionals:
        return _complete_in_list(word, _hosts(before))
    if name == "help" and not positionals:
        return _with_prefix(word, [*COMMANDS, *TOPICS])
    arguments = [parameter for parameter in subcommand.params if isinstance(parameter, click.Argument)]
    argument_name = arguments[len(positionals)].name if len(positionals) < len(arguments) else None
    if argument_name in _RUN_ARGUMENTS:
        return _with_prefix(word, _runs(name, word))
    if argument_name == "module" or (name == "doc" and not any(map(_TYPE_OPTION.match, rest))):
        return _with_prefix(word, _modules(word))
    choices = next((argument.type.choices for argument in arguments if isinstance(argument.type, click.Choice)), ())
    return [] if positionals else _with_prefix(word, (str(choice) for choice in choices if choice not in _HIDDEN))


def _find_subcommand(command: click.Command, words: Sequence[str]) -> tuple[click.Command, Sequence[str]]:
    """Return the subcommand of `command` that appears in `words`, and the words that follow it.

    If `words` contains no subcommand, return `command` and all the words.
    """
    if isinstance(command, click.Group):
        for index, word in enumerate(words):
            if word in command.commands:
                return command.commands[word], words[index + 1 :]
    return command, words


def _positional_arguments(words: Sequence[str], options: Sequence[click.Option]) -> list[str]:
    """Return the `words` that are neither options nor their values."""
    pairs = zip(("", *words), words, strict=False)
    return [word for last, word in pairs if not word.startswith("-") and _option_expecting_value(last, options) is None]


def _long_option_names(options: Iterable[click.Option]) -> Iterator[str]:
    for option in options:
        if not option.hidden:
            yield from (name for name in (*option.opts, *option.secondary_opts) if name.startswith("--"))


def _option_expecting_value(word: str, options: Iterable[click.Option]) -> click.Option | None:
    """If `word` is the name of an option that takes a value, return that option. Otherwise return None."""
    option = next((option for option in options if word in option.opts), None)
    return None if option is None or option.is_flag or option.count else option


def _complete_value(option: click.Option, before: Sequence[str], word: str) -> list[str]:
    if isinstance(option.type, click.Choice):
        return _with_prefix(word, map(str, option.type.choices))
    names = set(option.opts)
    if names.intersection(_HOST_OPTIONS):
        return _complete_in_list(word, _hosts(before))
    if names.intersection(_TAG_OPTIONS):
        return _complete_in_list(word, _tags(before))
    if names.intersection(_TASK_OPTIONS):
        return _with_prefix(word, _tasks(before))
    if "--module-name" in names:
        return _with_prefix(word, _modules(word))
    return []


def _with_prefix(word: str, all_names: Iterable[str]) -> list[str]:
    return sorted({name for name in all_names if name.startswith(word) and not _CONTROL_CHARACTER.search(name)})


def _complete_in_list(word: str, all_names: Iterable[str]) -> list[str]:
    """Return the completions for the last name in a list separated by commas or colons."""
    index = max(word.rfind(","), word.rfind(":")) + 1
    head, last = word[:index], word[index:]
    sign = last[:1] if last[:1] in ("!", "&") else ""
    return [f"{head}{sign}{name}" for name in _with_prefix(last[len(sign) :], all_names)]


def _runs(command: str, start: str) -> Iterable[str]:
    """Return the newest runs that `command` can take, and whose ids begin with `start`."""
    if command == "resume":
        return [name.partition(".")[0] for name in checkpoint_files.unexpired()]
    with reading(state_directory(os.environ)) as database:
        if command == "undo":
            return History(database).ids(start, _OFFERED_RUNS, applied_in=os.getcwd())  # noqa: PTH109  # str paths
        return ["last", *History(database).ids(start, _OFFERED_RUNS)]


def _modules(start: str) -> Iterable[str]:
    """Return the built-in and the installed modules. The full names of the former follow once `start` has a dot."""
    directory = os.getcwd()  # noqa: PTH109  # str paths
    installed = DocFiles(load_settings(os.environ, directory), directory).paths("module")
    return [*SHORT_NAMES, *(row.full_name for row in SHORT_NAMES.values() if "." in start), *installed]


def _project(before: Sequence[str]) -> Any:
    """Return a project for the inventory and playbooks typed so far, with warnings suppressed."""
    sources = [before[index + 1] for index, word in enumerate(before[:-1]) if word in _INVENTORY_OPTIONS]
    files = [word for word in before if word.endswith((".yml", ".yaml")) and word not in sources]
    playbooks = tuple(path for path in files if os.path.isfile(path))  # noqa: PTH113  # str paths
    return open_project(RunRequest(inventory=sources, playbooks=playbooks), Caller())[0]


def _hosts(before: Sequence[str]) -> Iterable[str]:
    inventory = _project(before).inventory
    return ["all", *inventory.hosts, *inventory.groups]


def _load_playbooks(before: Sequence[str]) -> Any:
    project = _project(before)
    project.load_plays()
    return project.loader


def _tags(before: Sequence[str]) -> Iterable[str]:
    tasks = _load_playbooks(before).tasks.values()
    return ["all", "tagged", "untagged", *(str(tag) for task in tasks for tag in task.tags)]


def _tasks(before: Sequence[str]) -> Iterable[str]:
    return [str(task.name) for task in _load_playbooks(before).tasks.values() if task.name]


class TypedLine(NamedTuple):
    """The words of a line without their quotes, and the quote that is still open. The last word may be empty."""

    words: list[str]
    open_quote: str


def split_line(line: str) -> TypedLine:
    """Split `line`, which ends at the cursor, into words. Nothing in it is expanded."""
    words, open_quote = [""], ""
    for piece in _PIECE.finditer(line.lstrip()):
        blank, escaped, single, single_end, double, double_end, bare = piece.groups()
        if blank:
            words.append("")
        elif single is not None:
            words[-1] += single
            open_quote = "" if single_end else "'"
        elif double is not None:
            words[-1] += re.sub(r'\\([$`"\\]|\Z)', r"\1", double)
            open_quote = "" if double_end else '"'
        else:
            words[-1] += bare or escaped
    return TypedLine(words, open_quote)


def for_bash(candidate: str, kept: TypedLine) -> str:
    """Return what bash must insert after `kept` so that the last word becomes `candidate`.

    Bash replaces only the end of a word: what follows an open quote, or a character such as `:` or `=`.
    """
    text, quote = candidate.removeprefix(kept.words[-1]), kept.open_quote
    if not quote:
        return re.sub(r"[^\w@%+=:,./\x80-\U0010ffff-]", r"\\\g<0>", text)
    text = text.replace("'", "'\\''") if quote == "'" else re.sub(r'[$`"\\]', r"\\\g<0>", text).replace("!", '"\\!"')
    return text + quote if text.endswith(quote) else text  # bash closes the quote, unless the text ends with one
