"""What commands and groups of commands share: the layout of their help, and usage errors with a hint."""

from collections.abc import Iterable, Iterator
from typing import Any

import click

from pyplay.base.diagnostics.suggest import shell_word

_UNBREAKABLE_HYPHEN = "\u2011"
_SIGNS_OF_SECRETS = ("=", "{", "://")


class HintedUsageError(click.UsageError):
    """A wrong command line. `hint` says what to type instead, and `status` is the exit code."""

    def __init__(self, problem: str, hint: str, context: click.Context | None = None) -> None:
        super().__init__(f"{problem}; {hint}", context)
        self.problem, self.hint = problem, hint
        self.status = 2


class HelpFormatter(click.HelpFormatter):
    """Wraps help only at spaces. click also wraps at hyphens, which splits the names of options."""

    def write_text(self, text: str) -> None:
        """Write wrapped paragraphs."""
        protected, indent = text.replace("-", _UNBREAKABLE_HYPHEN), " " * self.current_indent
        self.write(click.wrap_text(protected, self.width, indent, indent, preserve_paragraphs=True) + "\n")

    def write_dl(self, rows: Iterable[tuple[str, str]], *arguments: Any, **options: Any) -> None:
        """Write terms and their wrapped descriptions in two columns."""
        protected = [(term, text.replace("-", _UNBREAKABLE_HYPHEN)) for term, text in rows]
        super().write_dl(protected, *arguments, **options)

    def getvalue(self) -> str:
        """Return the help."""
        return super().getvalue().replace(_UNBREAKABLE_HYPHEN, "-")


class Context(click.Context):
    """A click context whose help has the layout of `HelpFormatter`."""

    formatter_class = HelpFormatter


def summary_of(command: click.Command) -> str:
    """Return the first paragraph of a command's help, on one line."""
    return " ".join((command.help or "").strip().partition("\n\n")[0].split())


def command_line(program: str, words: Iterable[str]) -> str:
    """Return a command line for a hint, in backticks. Values that may hold a secret are shown as `...`."""
    return f"`{' '.join([program, *map(shell_word, _without_secrets(words))])}`"


def _without_secrets(words: Iterable[str]) -> Iterator[str]:
    for word in words:
        name, value = "", word
        if word.startswith("-"):
            name, equals, value = word.partition("=")
            name += equals
        is_attached_variable = word.startswith("-e") and any(sign in word for sign in _SIGNS_OF_SECRETS)
        if is_attached_variable:
            yield from ("-e", "...")
        elif any(sign in value for sign in _SIGNS_OF_SECRETS):
            yield f"{name}..."
        else:
            yield word
