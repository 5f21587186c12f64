"""Dispatch to the command, and turn any exception into a message and an exit code.

The exit codes are the same as ansible-core's:

- 0: success
- 1: an error
- 2: failed hosts, or wrong usage
- 4: unreachable hosts, or a playbook that cannot be parsed
- 5: invalid options
- 99: an interrupt
- 250: a bug in pyplay
"""

import errno
import importlib
import os
import sys
from collections.abc import Callable
from contextlib import suppress
lazy import traceback

import click

from pyplay.base.diagnostics.errors import (
    AuthorError,
    OptionsError,
    PlaybookError,
    PluginExit,
    PyplayError,
    TemplateError,
    WorkerError,
)
from pyplay.base.diagnostics.memory import free_memory, is_out_of_memory
from pyplay.base.wrapping import wrap_for
from pyplay.cli.names import COMMANDS, Program, error_line, interrupt_message, program_of, unsupported_program_error
from pyplay.cli.options import argument_positions, has_unknown_option
from pyplay.cli.streams import should_colour, silence
from pyplay.cli.usage import Context, HintedUsageError
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.base.diagnostics.bugs import describe_crash, is_out_of_resources
lazy from pyplay.base.source import diagnostic_text
lazy from pyplay.base.source.decoding import decode
lazy from pyplay.base.source.inputs import read_bytes
lazy from pyplay.base.source.vault import VAULT_ERROR_CODES
lazy from pyplay.cli import command_hints
lazy from pyplay.cli.command_hints import argument_hint
lazy from pyplay.executor.zygote import Zygote

BUG = 250


def run_command(argv: list[str], zygote: Zygote | None = None) -> int:
    """Run the command line `argv`, flush the output, and return the exit code. `argv[0]` is the program's name.

    `zygote` is the process that will fork the workers, if `cli.main` has already started it.
    """
    program = program_of(argv[0], zygote)
    return _flush_output(run_guarded(lambda: _run(program, argv), program))


def _run(program: Program, argv: list[str]) -> int:
    argv0, *arguments = argv
    refused = unsupported_program_error(argv0)
    if refused is not None:
        _print_error(refused)
        return 1
    name = program.command or (arguments.pop(0) if arguments and _is_command(arguments[0]) else "playbook")
    command: click.Command = importlib.import_module(COMMANDS[name]).command
    if not program.is_ansible and name == "playbook":
        _check_playbook_arguments(arguments, command)
    if not program.is_ansible and len(argv) == 1:
        _print_error(command.get_help(Context(command, info_name=program.name, **command.context_settings)))
        return 2
    code = command.main(arguments, prog_name=program.usage_name(name), obj=program, standalone_mode=False)
    return code if isinstance(code, int) else 0


def _is_command(word: str) -> bool:
    """Whether the first word is a command. `pyplay status` ran a playbook of that name before there was the command."""
    return word in COMMANDS and not (word == "status" and os.path.isfile(word) and _is_playbook(word))  # noqa: PTH113  # str paths


def _is_playbook(path: str) -> bool:
    """Whether a file is encrypted or starts as a list. A mistake further down is for the run to report."""
    try:
        lines = map(str.strip, decode(read_bytes(path), path).splitlines())
    except OSError, AuthorError:
        return False
    first = next((line for line in lines if line and not line.startswith(("#", "%"))), "")
    return first.startswith(("-", "[", "$ANSIBLE_VAULT"))


def _check_playbook_arguments(arguments: list[str], command: click.Command) -> None:
    """Raise click's UsageError if the `arguments` of the default command were meant for another command."""
    positions = argument_positions(arguments, command)
    asks_for_information = not {"-h", "--help", "--version"}.isdisjoint(arguments)
    if asks_for_information and positions[:1] != [0]:
        return
    if not all(os.path.isfile(arguments[index]) for index in positions):  # noqa: PTH113  # str paths
        try:
            command_hints.check_playbook_arguments(arguments, positions)
        except HintedUsageError as error:
            if not (command_hints.is_misspelt_command(arguments[0]) or has_unknown_option(arguments, command)):
                error.status = 1  # the command line is valid, and names a playbook that does not exist
            raise


def run_guarded(run: Callable[[], int], program: Program | None = None) -> int:
    """Call `run` and return its exit code. If it raises, print the error and return the matching exit code.

    Under an Ansible program name, error messages start with ansible-core's prefix, `[ERROR]:`.
    """
    name = program.name if program is not None else ""
    try:
        return run()
    except click.exceptions.Exit as exit_request:
        return exit_request.exit_code
    except click.ClickException as error:
        _report_usage_error(error, program)
        return error.status if isinstance(error, HintedUsageError) else 2
    except click.Abort, KeyboardInterrupt:
        _print_error(interrupt_message(name))
        return INTERRUPTED
    except AuthorError as error:
        write = (
            diagnostic_text.render_core_form
            if program is not None and program.is_ansible
            else diagnostic_text.render_text
        )
        for diagnostic in error.diagnostics:
            _print_error(write(diagnostic, color=should_colour(sys.stderr)))
        return _exit_code_of(error)
    except PyplayError as error:
        _print_error(error_line(name, _code_of(error), str(error)))
        status = error.status if isinstance(error, PluginExit) else 1
        return BUG if isinstance(error, WorkerError) and error.is_bug else status
    except BrokenPipeError:
        silence(sys.stdout)
        return 1
    except OSError as error:
        if _is_output_error(error):
            return _report_output_error(error)
        return _report_unexpected(error, name) if _check_working_directory(name) else 1
    except Exception as error:  # noqa: BLE001  # the top level: report a bug without a traceback
        return _report_unexpected(error, name)


def _report_usage_error(error: click.ClickException, program: Program | None) -> None:
    """Print a usage error in pyplay's format, or in click's format under an Ansible program name."""
    if program is not None and program.is_ansible:
        with suppress(OSError):
            error.show()
        return
    context = getattr(error, "ctx", None)
    called = context.command_path if context is not None else "pyplay"
    if isinstance(error, HintedUsageError):
        problem, hint = error.problem, error.hint
    else:
        problem, hint = error.format_message().rstrip("."), argument_hint(error, called)
    _print_error(error_line("", "usage", problem))
    _print_error(f"  = help: {hint or f'run `{called} --help` for usage'}")


def _code_of(error: PyplayError) -> str:
    """Derive a diagnostic code from the class name of `error`: `WorkerError` → `worker`."""
    name = type(error).__name__.removesuffix("Error")
    return "".join(f"-{letter.lower()}" if letter.isupper() else letter for letter in name).lstrip("-") or "error"


def _exit_code_of(error: AuthorError) -> int:
    if all(diagnostic.code in VAULT_ERROR_CODES for diagnostic in error.diagnostics):
        return 1
    if isinstance(error, (PlaybookError, TemplateError)):
        return 4
    return 5 if isinstance(error, OptionsError) else error.exit_code


def _report_unexpected(error: Exception, name: str) -> int:
    if is_out_of_memory(error):
        free_memory(error)  # even the next import needs some
    message, help_ = describe_crash(error)
    _print_error(error_line(name, "refused" if is_out_of_resources(error) else "bug", message))
    _print_error(f"  = help: {help_}")
    if is_out_of_resources(error):
        return 1
    if any(word.startswith("-vvv") for word in sys.argv):
        traceback.print_exception(error)
    return BUG


def _print_error(text: str) -> None:
    if not program_of(sys.argv[0]).is_ansible:  # tools parse the errors of Ansible's programs
        text = wrap_for(sys.stderr, text)
    with suppress(OSError):  # nowhere to report this; the exit code still shows the failure
        print(text, file=sys.stderr)  # noqa: T201  # no reporter is available here


def _is_output_error(error: OSError) -> bool:
    """Whether `error` probably came from writing to standard output or error. Such errors have no file name."""
    return error.filename is None and error.errno in (errno.ENOSPC, errno.EIO, errno.EDQUOT, errno.EFBIG, errno.EBADF)


def _check_working_directory(name: str) -> bool:
    """Return whether the working directory still exists. If it does not, print an error."""
    try:
        os.getcwd()  # noqa: PTH109  # called only to see if it raises
    except OSError as error:
        _print_error(error_line(name, "no-directory", f"the current directory no longer exists: {error.strerror}"))
        _print_error("  = help: change to an existing directory; relative paths and settings are resolved from it")
        return False
    return True


def _report_output_error(error: OSError) -> int:
    silence(sys.stdout)
    _print_error(error_line(sys.argv[0], "output", f"cannot write the output: {error.strerror}"))
    return 1


def _flush_output(code: int) -> int:
    """Flush the output and return `code`, or 1 if the output of a successful run could not be written."""
    try:
        sys.stdout.flush()
    except BrokenPipeError:
        silence(sys.stdout)
    except OSError as error:
        code = code or _report_output_error(error)
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            silence(stream)  # otherwise Python retries the flush and changes the exit code
    return code
