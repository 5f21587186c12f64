"""The top-level handler: dispatch the command, and turn exceptions into messages and exit codes.

Exit codes are ansible-core's: 0 fine, 1 error, 2 failed hosts (or wrong usage), 4 unreachable hosts or a playbook that
cannot be parsed, 5 wrong options, 99 interrupted, 250 a bug in pyplay.
"""

from __future__ import annotations

import errno
import importlib
import os
import sys
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.cli.names import COMMANDS, INTERRUPTED, Program, error_line, interruption, program_of, refusal
from pyplay.cli.streams import silence
from pyplay.diagnostics.errors import AuthorError, OptionsError, PlaybookError, PyplayError, TemplateError, WorkerError
from pyplay.startup.click_library import click

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.workers.processes.zygote import Zygote

BUG = 250


def run_command(words: list[str], zygote: Zygote | None = None) -> int:
    """Run the command that `words` name, the program's own name first; return the exit code, with all output written.

    `zygote` is the one forked at start-up, if any.
    """
    program = program_of(words[0], zygote)
    return _flushed(guarded(lambda: _run(program, words), program))


def _run(program: Program, words: list[str]) -> int:
    started_as, *arguments = words
    refused = refusal(started_as)
    if refused is not None:
        _say(refused)
        return 1
    name = program.command or (arguments.pop(0) if arguments and arguments[0] in COMMANDS else "playbook")
    if not program.is_ansible and name == "playbook" and arguments:
        _check_command(arguments[0])
    command: click.Command = importlib.import_module(COMMANDS[name]).command
    code = command.main(arguments, prog_name=program.called(name), obj=program, standalone_mode=False)
    return code if isinstance(code, int) else 0


def _check_command(word: str) -> None:
    """Raise click's UsageError if the first word is a misspelt command."""
    if word.startswith("-") or not word.isalpha() or os.path.exists(word):  # noqa: PTH110  # str paths
        return
    from pyplay.diagnostics.suggest import nearest  # noqa: PLC0415  # only for arguments that are not files

    match = nearest(word, COMMANDS)
    if match is not None:
        raise click.UsageError(f"'{word}' is not a command or a playbook; did you mean 'pyplay {match}'?")


def guarded(run: Callable[[], int], program: Program | None = None) -> int:
    """Return the exit code of `run`, with whatever it raises turned into a message and the documented code.

    Under an Ansible program name, the messages begin as ansible-core's do.
    """
    name = program.name if program is not None else ""
    try:
        return run()
    except click.exceptions.Exit as done:
        return done.exit_code
    except click.ClickException as error:
        _misused(error, program)
        return 2
    except (click.Abort, KeyboardInterrupt):
        _say(interruption(name))
        return INTERRUPTED
    except AuthorError as error:
        from pyplay.diagnostics import render  # noqa: PLC0415  # only needed for errors

        write = render.render_core_form if program is not None and program.is_ansible else render.render_text
        for diagnostic in error.diagnostics:
            _say(write(diagnostic, color=_coloured()))
        return _author_code(error)
    except PyplayError as error:
        _say(error_line(name, _code_of(error), str(error)))
        return BUG if isinstance(error, WorkerError) and error.is_bug else 1
    except BrokenPipeError:
        silence(sys.stdout)
        return 1
    except OSError as error:
        if _is_output(error):
            return _unwritable(error)
        return _unforeseen(error, name) if _has_directory(name) else 1
    except Exception as error:  # noqa: BLE001  # the top level: report a bug without a traceback
        return _unforeseen(error, name)


def _misused(error: click.ClickException, program: Program | None) -> None:
    """Report a usage error."""
    if program is not None and program.is_ansible:
        with suppress(OSError):
            error.show()
        return
    _say(error_line("", "usage", error.format_message().rstrip(".")))
    context = getattr(error, "ctx", None)
    called = context.command_path if context is not None else "pyplay"
    _say(f"  = help: run `{called} --help` for usage")


def _code_of(error: PyplayError) -> str:
    """Return the code of an error other than AuthorError, derived from its class name."""
    name = type(error).__name__.removesuffix("Error")
    return "".join(f"-{letter.lower()}" if letter.isupper() else letter for letter in name).lstrip("-") or "error"


def _author_code(error: AuthorError) -> int:
    from pyplay.source.vault import VAULT_ERROR_CODES as VAULT_FAULTS  # noqa: PLC0415  # only needed for errors

    if all(diagnostic.code in VAULT_FAULTS for diagnostic in error.diagnostics):
        return 1
    if isinstance(error, (PlaybookError, TemplateError)):
        return 4
    return 5 if isinstance(error, OptionsError) else error.exit_code


def _unforeseen(error: Exception, name: str) -> int:
    from pyplay.diagnostics.bugs import describe_crash, is_out_of_resources  # noqa: PLC0415  # only if something broke

    message, help_ = describe_crash(error)
    _say(error_line(name, "refused" if is_out_of_resources(error) else "bug", message))
    _say(f"  = help: {help_}")
    if is_out_of_resources(error):
        return 1
    if any(word.startswith("-vvv") for word in sys.argv):
        import traceback  # noqa: PLC0415  # as above

        traceback.print_exception(error)
    return BUG


def _say(text: str) -> None:
    with suppress(OSError):  # no way to report it; the exit code remains
        print(text, file=sys.stderr)  # noqa: T201  # no reporter is available here


def _coloured() -> bool:
    """Whether to colour errors. Only the environment decides, because the settings may be the problem."""
    from pyplay.source.booleans import read_boolean  # noqa: PLC0415  # only needed for errors

    if read_boolean(os.environ.get("ANSIBLE_FORCE_COLOR")):
        return True
    forbidden = os.environ.get("NO_COLOR") or read_boolean(os.environ.get("ANSIBLE_NOCOLOR"))
    return not forbidden and sys.stderr.isatty()


def _is_output(error: OSError) -> bool:
    """Whether `error` came from writing to one of our own streams: those name no file."""
    return error.filename is None and error.errno in (errno.ENOSPC, errno.EIO, errno.EDQUOT, errno.EFBIG, errno.EBADF)


def _has_directory(name: str) -> bool:
    """Whether the working directory still exists. If not, print an error."""
    try:
        os.getcwd()  # noqa: PTH109  # called only to see if it raises
    except OSError as error:
        _say(error_line(name, "no-directory", f"the current directory no longer exists: {error.strerror}"))
        _say("  = help: change to an existing directory; relative paths and settings are resolved from it")
        return False
    return True


def _unwritable(error: OSError) -> int:
    silence(sys.stdout)
    _say(error_line(sys.argv[0], "output", f"cannot write the output: {error.strerror}"))
    return 1


def _flushed(code: int) -> int:
    """Flush the output and return `code`, or 1 if the output of a successful run could not be written."""
    try:
        sys.stdout.flush()
    except BrokenPipeError:
        silence(sys.stdout)
    except OSError as error:
        code = code or _unwritable(error)
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            silence(stream)  # otherwise Python retries the flush and changes the exit code
    return code
