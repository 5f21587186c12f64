"""The command line options that several commands share, and their conversion to values."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

import click

from pyplay.base.diagnostics.deprecated import ADHOC_OPTIONS, OPTIONS, deprecated
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.cli.names import Program
from pyplay.cli.usage import Context, HintedUsageError, command_line, summary_of
lazy from pyplay.cli.command_hints import unknown_subcommand
lazy from pyplay.cli.option_hints import check_option
lazy from pyplay.run.request import Caller, RunRequest

_DEPRECATED_KEY = "pyplay.deprecated"
_GENERAL = "Options"
_HELP_NAMES = {"help_option_names": ["-h", "--help"]}
EXCLUSIVE = (
    ("ask_pass", "connection_password_file"),
    ("ask_become_pass", "become_password_file"),
    ("ask_vault_pass", "vault_password_file"),
)
"""Pairs of mutually exclusive options."""


class Option(click.Option):
    """An option whose help text is used verbatim. click would dedent it, which needs a slow import of `inspect`.

    An option that Ansible lacks `yields_prefix`: an abbreviation that also fits one of Ansible's options selects that.
    """

    # `help` shadows a builtin, but click dictates the parameter's name.
    def __init__(self, names: Sequence[str], *, help: str | None = None, **attributes: Any) -> None:  # noqa: A002
        self.section: str = attributes.pop("section", _GENERAL)  # its heading in the help
        self.yields_prefix: bool = attributes.pop("yields_prefix", False)
        super().__init__(names, **attributes)
        self.help = help


class PositiveInt(click.IntRange):
    """A positive integer."""

    def __init__(self) -> None:
        super().__init__(min=1)

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Return the number. Raises click's BadParameter with a readable message."""
        try:
            return super().convert(value, param, ctx)
        except click.BadParameter:
            self.fail(f"expected a positive integer, not '{value}'", param, ctx)


class Seconds(click.types.FloatParamType):
    """A number of seconds."""

    name = "seconds"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Return the number. Raises click's BadParameter with a readable message."""
        try:
            return float(value)
        except ValueError:
            self.fail(f"expected a number of seconds, not '{value}'", param, ctx)


def option(*names: str, **attributes: Any) -> Callable[[Any], Any]:
    """Return a decorator that adds an option. Accepts the arguments of `click.option`."""
    return click.option(*names, cls=Option, **attributes)


def _show_help(context: click.Context, _parameter: click.Parameter, value: Any) -> None:
    if value and not context.resilient_parsing:
        click.echo(context.get_help(), color=context.color)
        context.exit()


class Command(click.Command):
    """A click command that parses its arguments as argparse does."""

    context_class = Context
    _help: Option | None = None

    def __init__(self, *arguments: Any, **attributes: Any) -> None:
        super().__init__(*arguments, **attributes)
        self.context_settings.update(_HELP_NAMES)

    def get_help_option(self, ctx: click.Context) -> Option | None:
        """Return the `--help` option.

        click's own version translates the help text, which needs a slow import of `locale`.
        """
        names = self.get_help_option_names(ctx)
        if names and self._help is None:
            attributes = {"is_flag": True, "expose_value": False, "is_eager": True, "callback": _show_help}
            self._help = Option([*names], help="Show this message and exit.", **attributes)
        return self._help

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the options under their headings."""
        sections: dict[str, list[tuple[str, str]]] = {_GENERAL: []}
        for parameter in self.get_params(ctx):
            if isinstance(parameter, click.Option) and (record := parameter.get_help_record(ctx)):
                sections.setdefault(getattr(parameter, "section", _GENERAL), []).append(record)
        for heading, records in sections.items():
            with formatter.section(heading):
                formatter.write_dl(records)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Expand abbreviated options, parse, and reject mutually exclusive options."""
        parameters = self.get_params(ctx)
        _check_options(args, ctx)
        try:
            words = list(expand_options(args, parameters))
        except click.UsageError as error:
            error.ctx = ctx
            raise
        ctx.meta[_DEPRECATED_KEY] = [name for name in OPTIONS if any(word.partition("=")[0] == name for word in words)]
        rest = super().parse_args(ctx, words)
        for pair in EXCLUSIVE:
            if all(ctx.params.get(name) for name in pair):
                option_names = {parameter.name: parameter.opts[0] for parameter in parameters}
                raise click.UsageError(
                    " and ".join(option_names[name] for name in pair) + " are mutually exclusive",
                    ctx,
                )
        return rest


class Group(click.Group):
    """A click group whose subcommands are `Command`s."""

    command_class = Command
    context_class = Context

    def __init__(self, *arguments: Any, **attributes: Any) -> None:
        super().__init__(*arguments, **attributes)
        self.context_settings.update(_HELP_NAMES)

    def _shown_commands(self) -> dict[str, click.Command]:
        return {name: command for name, command in sorted(self.commands.items()) if not command.hidden}

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the subcommands with their whole summaries, which click would truncate."""
        del ctx
        with formatter.section("Commands"):
            formatter.write_dl([(name, summary_of(command)) for name, command in self._shown_commands().items()])

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the group's own options. Raises UsageError with a hint for a subcommand's option that comes first."""
        args = ["--help"] if args == ["-help"] else args
        try:
            return super().parse_args(ctx, list(args))
        except click.NoSuchOption as error:
            name = next((word for word in args if word in self.commands), None)
            if name is None:
                _check_options(args, ctx)
                raise
            others = list(args)
            others.remove(name)
            hint = f"run {command_line(f'{ctx.command_path} {name}', others)}"
            raise HintedUsageError(f"options must come after the command '{name}'", hint, ctx) from error

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return the subcommand that `args` start with. Raises UsageError with a hint if there is none."""
        if self.get_command(ctx, args[0]) is None and not ctx.resilient_parsing:
            raise unknown_subcommand(args[0], [*self._shown_commands()], ctx)
        return super().resolve_command(ctx, args)


def _check_options(args: Sequence[str], context: click.Context) -> None:
    """Raise UsageError for an option that is a known mistake, such as Terraform's `-out=FILE`."""
    options = _by_name(context.command.get_params(context))
    options |= {negation: option for option in options.values() for negation in option.secondary_opts}
    for index in _word_positions(args, options):
        word = args[index]
        is_usual = word.partition("=")[0] in options or word.rstrip("v") == "-" or word == "-help"
        if word.startswith("-") and not is_usual and not context.resilient_parsing:
            check_option(word, options, context)


def argument_positions(args: Sequence[str], command: click.Command) -> list[int]:
    """Return the indexes of the `args` that are neither options of `command` nor their values."""
    return [index for index in _word_positions(args, _by_name(command.params)) if not args[index].startswith("-")]


def has_unknown_option(args: Sequence[str], command: click.Command) -> bool:
    """Whether `args` have an option that `command` lacks, or an ambiguous abbreviation."""
    options = _by_name(command.params)
    names = (args[index].partition("=")[0] for index in _word_positions(args, options) if args[index].startswith("-"))
    return any(
        len(_long_matches(name, options)) != 1 if name.startswith("--") else name[:2] not in options for name in names
    )


def _word_positions(args: Sequence[str], options: dict[str, click.Option]) -> Iterator[int]:
    """Yield the indexes of the `args` before `--`, except those of the options' values."""
    is_value = False
    for index, word in enumerate(args):
        if is_value:
            is_value = False
        elif word == "--":
            return
        else:
            yield index
            matches = _long_matches(word, options) if word.startswith("--") else []
            is_value = _is_followed_by_value(matches[0] if matches else word, options)


def _by_name(parameters: Sequence[click.Parameter]) -> dict[str, click.Option]:
    return {name: option for option in parameters if isinstance(option, click.Option) for name in option.opts}


def running_program() -> Program:
    """Return how pyplay was invoked for the current command."""
    context = click.get_current_context(silent=True)
    return (context.find_object(Program) if context is not None else None) or Program()


def caller(params: Mapping[str, Any]) -> Caller:
    """Return what the current command brings along to a request. `params` are its options."""
    program = running_program()
    return Caller(
        core_form=program.is_ansible,
        live=bool(params.get("live")),
        warnings=tuple(_deprecations(params)),
        zygote=program.zygote,
    )


def request(params: Mapping[str, Any]) -> RunRequest:
    """Return the request among the current command's options."""
    return RunRequest.of(params)


def _deprecations(params: Mapping[str, Any]) -> Iterator[Diagnostic]:
    """Yield a warning for each deprecated option in the current command's `params`."""
    context = click.get_current_context(silent=True)
    names: list[str] = list(context.meta.get(_DEPRECATED_KEY, ())) if context else []
    names += [option for option, name in (("-o", "one_line"), ("-t", "tree")) if params.get(name)]
    for name in names:
        yield deprecated("command-option", {"option": name, "instead": {**OPTIONS, **ADHOC_OPTIONS}[name]})


def shared(*groups: Sequence[Callable[..., Any]]) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """Return a decorator that adds the options of `groups` in order."""

    def decorate(function: Callable[..., Any]) -> Callable[..., Any]:
        for group in reversed(groups):
            for option in reversed(group):
                function = option(function)
        return function

    return decorate


_connection_option = partial(option, section="Connection options")
_become_option = partial(option, section="Privilege escalation options")
_vault_option = partial(option, section="Vault options")

INVENTORY_SOURCES = (
    option(
        "-i",
        "--inventory",
        "--inventory-file",
        "inventory",
        multiple=True,
        metavar="SOURCE",
        help="Inventory file, directory, script, or comma-separated host list. Can be repeated.",
    ),
)
LIMIT = (
    option("-l", "--limit", metavar="PATTERN", help="Limit the run to these hosts; @FILE reads a list from a file."),
)
INVENTORY = (
    *INVENTORY_SOURCES,
    *LIMIT,
    option("--flush-cache", is_flag=True, help="Clear the cached facts of every host in the inventory."),
)
CONNECTION = (
    _connection_option("-k", "--ask-pass", is_flag=True, help="Ask for the connection password."),
    _connection_option(
        "--connection-password-file",
        "--conn-pass-file",
        "connection_password_file",
        metavar="FILE",
        help="File (or script) with the connection password.",
    ),
    _connection_option(
        "--private-key", "--key-file", "private_key", metavar="FILE", help="Private key to log in with."
    ),
    _connection_option("-u", "--user", metavar="NAME", help="Log in as this user."),
    _connection_option("-c", "--connection", metavar="KIND", help="The connection type, such as ssh or local."),
    _connection_option(
        "--executor",
        metavar="URL",
        yields_prefix=True,
        help="Run the tasks on this cluster's workers; `local` for this machine.",
    ),
    _connection_option("-T", "--timeout", type=Seconds(), metavar="SECONDS", help="Connection timeout."),
    _connection_option(
        "--ssh-common-args", default="", metavar="WORDS", help="Arguments for ssh, such as -o ProxyJump=bastion."
    ),
    _connection_option("--ssh-extra-args", default="", metavar="WORDS", help="Extra arguments for ssh."),
    _connection_option(
        "--sftp-extra-args",
        default="",
        metavar="WORDS",
        help="Extra arguments for sftp, where ansible-core or a plugin runs it.",
    ),
    _connection_option(
        "--scp-extra-args",
        default="",
        metavar="WORDS",
        help="Extra arguments for scp, where ansible-core or a plugin runs it.",
    ),
)
BECOME_PASSWORDS = (
    _become_option("-K", "--ask-become-pass", is_flag=True, help="Ask for the become password."),
    _become_option(
        "--become-password-file",
        "--become-pass-file",
        "become_password_file",
        metavar="FILE",
        help="File (or script) with the become password.",
    ),
)
BECOME = (
    _become_option("-b", "--become", is_flag=True, help="Run tasks as another user (default: root)."),
    _become_option("--become-method", metavar="METHOD", help="sudo, su, doas or a become plugin."),
    _become_option("--become-user", metavar="NAME", help="The user to become."),
    *BECOME_PASSWORDS,
)

PROJECT = (
    option(
        "-e",
        "--extra-vars",
        multiple=True,
        metavar="VARS",
        help="Variables: key=value pairs, JSON or YAML, or @FILE. They override all others.",
    ),
    option("-M", "--module-path", multiple=True, metavar="PATH", help="Additional directories to search for modules."),
)
CHECK = (option("-C", "--check", is_flag=True, help="Change nothing; predict what would change."),)
DIFF = (option("-D", "--diff", is_flag=True, help="Show how files change."),)
FORKS = (option("-f", "--forks", type=PositiveInt(), metavar="N", help="Maximum number of hosts at a time."),)
RUN = (*CHECK, *DIFF, *FORKS, *PROJECT)

LIVE = (option("--live", is_flag=True, help="Show the output of command, shell, script and raw while they run."),)
VAULT = (
    _vault_option(
        "--vault-id",
        multiple=True,
        metavar="ID@SOURCE",
        help="A vault identity: prompt, or a file or script with the password.",
    ),
    _vault_option(
        "--vault-password-file",
        "--vault-pass-file",
        "vault_password_file",
        multiple=True,
        metavar="FILE",
        help="File (or script) with the vault password.",
    ),
    _vault_option(
        "-J",
        "--ask-vault-pass",
        "--ask-vault-password",
        "ask_vault_pass",
        is_flag=True,
        help="Ask for the vault password.",
    ),
)
COMMON = (option("-v", "--verbose", count=True, help="Show more detail; up to -vvvv."),)


def expand_options(args: Sequence[str], parameters: Sequence[click.Parameter]) -> Iterator[str]:
    """Yield `args` in a form that click parses as argparse would parse the original.

    An unambiguous prefix of a long option is completed (`--list-h` → `--list-hosts`), and `-i=hosts` becomes `-ihosts`.
    A single short option is replaced by its long form, because click is slow to look up short options. Option values
    are left unchanged. Raises click's UsageError for a prefix that several options share.

    Source: the documentation of Python's argparse, "Argument abbreviations".
    """
    options = _by_name(parameters)
    words = iter(args)
    for word in words:
        if word == "--":
            yield word
            yield from words
            return
        # The loop variable is overwritten on purpose: only its expansion is needed from here on.
        word = _expand_long(word, options) if word.startswith("--") else _expand_short(word, options)  # noqa: PLW2901
        yield word
        if _is_followed_by_value(word, options):
            yield from (value for value in [next(words, None)] if value is not None)


def _expand_long(word: str, options: dict[str, click.Option]) -> str:
    name, equals, value = word.partition("=")
    matches = _long_matches(name, options)
    if len({id(options[match]) for match in matches}) > 1:
        raise click.UsageError(f"{name} is ambiguous: it matches {', '.join(matches)}")
    return f"{matches[0]}{equals}{value}" if matches else word


def _long_matches(name: str, options: dict[str, click.Option]) -> list[str]:
    """Return the long options that `name` is, or may be an abbreviation of."""
    if name in options:
        return [name]
    matches = sorted(option for option in options if option.startswith(name))
    return [match for match in matches if not getattr(options[match], "yields_prefix", False)] or matches


def _expand_short(word: str, options: dict[str, click.Option]) -> str:
    if word == "-help":
        return "--help"
    option = options.get(word[:2])
    if option and len(word) == 2:
        return next((name for name in option.opts if name.startswith("--")), word)
    return word[:2] + word[3:] if option and word[2:3] == "=" and not option.is_flag and not option.count else word


def _is_followed_by_value(word: str, options: dict[str, click.Option]) -> bool:
    """Whether the next argument is the value of `word`, which is one option or a cluster such as `-vi`."""
    if word.startswith("--"):
        return "=" not in word and _takes_value(options.get(word))
    if not word.startswith("-"):
        return False
    for index, letter in enumerate(word[1:], 2):
        if _takes_value(options.get(f"-{letter}")):
            return index == len(word)
    return False


def _takes_value(option: click.Option | None) -> bool:
    return option is not None and not option.is_flag and not option.count
