"""The console's prompt and its commands."""

import cmd
import os
import sys
from collections.abc import Callable, Generator, Iterable
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.diagnostic_text import render_text
from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.base.state import state_directory
from pyplay.base.user import user_name
from pyplay.commands.repl.session import Session
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.builtin import is_builtin
from pyplay.run import adhoc
from pyplay.run.opening import open_project
from pyplay.run.request import Caller, RunRequest
from pyplay.run.signals import Terminated
from pyplay.tasks.actions.tables import ACTIONS

_HELP = """\
MODULE ARGUMENTS     run a module, as in: copy src=a dest=/tmp/a
!COMMAND             run a shell command; so does any line that starts with no module's name
cd [PATTERN]         choose the hosts; without a pattern, all of them
list [groups]        list the chosen hosts, or the inventory's groups
become yes|no        run as another user
become_user NAME     the user to become
become_method NAME   sudo, su, doas or a become plugin
remote_user NAME     the user to log in as, unless the inventory sets ansible_user
check yes|no         change nothing; predict what would change
diff yes|no          show how files change
forks N              the maximum number of hosts at a time
timeout SECONDS      the time limit of a task; 0 for none
verbosity N          as the number of -v options
help [MODULE]        show this list, or a module's documentation
exit                 leave; so does Ctrl-D
"""
_SWITCHES = {"become": "become", "check": "check", "diff": "diff"}
_NAMES = {"become_user": "become_user", "become_method": "become_method", "remote_user": "user"}
_NUMBERS = {"forks": "forks", "timeout": "task_timeout", "verbosity": "verbose"}
_SETTINGS = _SWITCHES | _NAMES | _NUMBERS
"""The commands that set an option, and the field of `RunRequest` that each sets."""
_KEPT_LINES = 1000


class Shell(cmd.Cmd):
    """Reads commands until the user leaves. `describe` shows the documentation of a module."""

    identchars = cmd.Cmd.identchars + "."

    def __init__(self, request: RunRequest, caller: Caller, describe: Callable[[str], object]) -> None:
        super().__init__()
        self._caller, self._describe, self._has_left = caller, describe, False
        self._request = request
        self._first_failure = 0  # the exit code of the first line that has failed
        self._session = self._open(None)
        settings, options = self._session.project.settings, self._session.project.options
        self._request = replace(
            request,
            become=request.become or settings.become,
            diff=options.diff,
            forks=options.forks,
            verbose=options.verbosity,
        )

    def run(self) -> int:
        """Talk to the user, and return the exit code. Raises AuthorError if the project cannot be read."""
        self._session.project.check_hosts(self._request.pattern or "all")
        self._hosts()
        self._say("Type a module with its arguments, or `help`.")
        with line_editing():
            while not self._has_left:
                self._session.serve(self._converse)
                if not self._has_left:
                    self._session = self._open(self._session)
        is_script = not (sys.stdin.isatty() or self._caller.core_form)  # ansible-console always exits with 0
        return self._first_failure if is_script else 0

    def _open(self, earlier: Session | None) -> Session:
        reporters = partial(adhoc.reporters, one_line=False)
        project, console = open_project(
            self._request, self._caller, choose_reporters=reporters, earlier=earlier and earlier.project
        )
        return Session(project, console, earlier)

    def _converse(self) -> None:
        while True:
            self.prompt = self._prompt()
            try:
                return self.cmdloop()
            except Terminated:
                raise
            except KeyboardInterrupt:
                self._say("")

    def _prompt(self) -> str:
        request, project = self._request, self._session.project
        user = (
            self._session.inventory_user(self._hosts()) or request.user or project.settings.remote_user or user_name()
        )
        is_root = request.become and (request.become_user or project.settings.become_user) in (None, "", "root")
        text = f"{user}@{request.pattern} ({len(self._hosts())})[f:{request.forks}]{'#' if is_root else '$'} "
        if is_root and sys.stdin.isatty() and self._session.console.is_coloured(sys.stdout):
            return f"\001\033[0;31m\002{text}\001\033[0m\002"  # readline gives no width to what \001 and \002 enclose
        return text

    def _hosts(self, pattern: str | None = None) -> list[str]:
        project = self._session.project
        return list(
            select_names(project.inventory, pattern or self._request.pattern or "all", limit=project.options.limit)
        )

    def _say(self, text: str) -> None:
        self._session.console.write(text + "\n")

    def onecmd(self, line: str) -> bool:
        """Run one line, and return whether the session ends. An error is shown, and ends nothing."""
        try:
            super().onecmd(line)
        except AuthorError as error:
            self._first_failure = self._first_failure or error.exit_code
            console = self._session.console
            console.close()
            for diagnostic in error.diagnostics:
                console.remark(render_text(diagnostic, color=console.is_coloured(sys.stderr)))
        self.prompt = self._prompt()
        return self._has_left or self._session.was_interrupted or self._wants_other_verbosity()

    def _wants_other_verbosity(self) -> bool:
        project = self._session.project
        return max(self._request.verbose, project.settings.verbosity) != project.options.verbosity

    def emptyline(self) -> bool:
        """Do nothing. The base class would repeat the last command."""
        return False

    def default(self, line: str) -> None:
        """Set an option, or run a module or a shell command."""
        name, arguments = (*line.split(maxsplit=1), "")[:2]
        if name in _SETTINGS:
            self._set(name, arguments)
        elif self._session.is_module(name):
            self._run(name, arguments)
        elif not name.startswith("#"):
            self._run("shell", line)

    def do_shell(self, arguments: str) -> None:
        """Run a shell command. The base class also calls this for a line that starts with `!`."""
        self._run("shell", arguments)

    def _run(self, module: str, arguments: str) -> None:
        if not self._hosts():
            raise OptionsError.of("no-hosts", f"no host matches {self._request.pattern}", help="choose hosts with cd")
        code = self._session.run(replace(self._request, module_name=module, module_args=arguments))
        self._first_failure = self._first_failure or code

    def _set(self, name: str, text: str) -> None:
        field, least = _SETTINGS[name], int(name == "forks")
        if text:
            value: Any = text
            if name in _SWITCHES:
                value, expected = read_boolean(text), "yes or no"
            elif name in _NUMBERS:
                value = int(text) if text.isdecimal() and int(text) >= least else None
                expected = f"a whole number, at least {least}"
            else:
                value, expected = None if " " in text else text, "one name"
            if value is None:
                hint = f"to run the program {name} on the hosts, write !{name}"
                raise OptionsError.of("console-value", f"{name} takes {expected}, not '{text}'", help=hint)
            self._request = replace(self._request, **{field: value})
        current = getattr(self._request, field)
        if name in _SWITCHES:
            current = "yes" if current else "no"
        self._say(f"{name}: {'not set' if current is None else current}")

    def do_cd(self, pattern: str) -> None:
        """Choose the hosts."""
        pattern = "all" if pattern in ("", "/", "*") else pattern
        if not self._hosts(pattern):
            raise OptionsError.of("no-hosts", f"no host matches {pattern}", help="`list groups` shows the groups")
        self._request = replace(self._request, pattern=pattern)

    def do_list(self, what: str) -> None:
        """List the chosen hosts, or the groups."""
        if what not in ("", "groups"):
            raise OptionsError.of("console-value", f"cannot list '{what}'", help="write `list` or `list groups`")
        self._say("\n".join(sorted(self._session.project.inventory.groups) if what else self._hosts()))

    def do_help(self, arg: str) -> None:
        """Show the commands, one of them, or the documentation of a module."""
        lines = [line for line in _HELP.splitlines() if not arg or line.split()[0] == arg]
        if lines:
            self._say("\n".join(lines))
        else:
            self._describe(arg)

    def do_exit(self, _arguments: str) -> None:
        """Leave."""
        self._has_left = True

    do_quit = do_exit  # or it would run as a command on the hosts

    def do_EOF(self, _arguments: str) -> None:  # noqa: N802  # the name that the base class calls
        """Leave at the end of the input."""
        self._say("")
        self._has_left = True

    def completenames(self, text: str, *ignored: Any) -> list[str]:
        """Complete a command or a module. Those of collections are offered once a dot is typed."""
        del ignored
        project = self._session.project
        names = [*_SETTINGS, "cd", "list", "help", "exit", *project.search.names(), *ACTIONS]
        if "." in text:
            collections = project.collections.installed().values()
            names = [f"{BUILTIN_PREFIX}{name}" for name in names if is_builtin(name)] + [
                f"{collection.name}.{name}" for collection in collections for name in collection.plugins("modules")
            ]
        return [f"{name} " for name in _starting_with(text, names)]

    def complete_help(self, *args: Any) -> list[str]:
        """Complete a command or a module."""
        return self.completenames(*args)

    def completedefault(self, *ignored: Any) -> list[str]:
        """Complete the argument of a command, or the name of a module's option."""
        text, line = ignored[:2]
        name, inventory = line.split()[0], self._session.project.inventory
        if name == "cd":
            return _starting_with(text, (*inventory.groups, *inventory.hosts))
        if name in _SWITCHES or name == "list":
            return _starting_with(text, ("groups",) if name == "list" else ("yes", "no"))
        return _starting_with(text, (f"{option}=" for option in self._session.options_of(name)))


def _starting_with(text: str, words: Iterable[str]) -> list[str]:
    return sorted({word for word in words if word.startswith(text)})


@contextmanager
def line_editing() -> Generator[None]:
    """On a terminal, load the typed lines of earlier consoles, and save this one's afterwards.

    A line that starts with a space is not saved. A history that cannot be read or written is no error.
    """
    try:
        import readline  # noqa: PLC0415  # Python can be built without it
    except ImportError:
        readline = None
    if readline is None or not sys.stdin.isatty():
        yield
        return
    readline.set_completer_delims(" \t,:&!")
    if "libedit" in (readline.__doc__ or ""):  # as on macOS
        readline.parse_and_bind("bind ^I rl_complete")
    path = Path(state_directory(os.environ), "console_history")
    for line in _read(path):
        readline.add_history(line)
    known = readline.get_current_history_length()
    try:
        yield
    finally:
        typed = map(readline.get_history_item, range(known + 1, readline.get_current_history_length() + 1))
        lines = [*_read(path), *(line for line in typed if not line.startswith(" "))]
        with suppress(OSError):
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            path.touch(mode=0o600)
            path.write_text("".join(f"{line}\n" for line in lines[-_KEPT_LINES:]), errors="replace")


def _read(path: Path) -> list[str]:
    try:
        return path.read_text(errors="replace").replace("\0", "").splitlines()
    except OSError:
        return []
