"""Options may be abbreviated, as argparse allows."""

from __future__ import annotations

import click
import pytest

from pyplay.cli.commands.playbook import command
from pyplay.cli.options import expand_options


def words(*args: str) -> list[str]:
    return list(expand_options(args, command.get_params(click.Context(command))))


@pytest.mark.parametrize(
    ("given", "meant"),
    [
        (["--lim", "web"], ["--limit", "web"]),
        (["--lim=web"], ["--limit=web"]),
        (["--list-h"], ["--list-hosts"]),
        (["--limit", "--lim"], ["--limit", "--lim"]),
        (["-e", "--lim"], ["--extra-vars", "--lim"]),
        (["-Cvl", "--lim"], ["-Cvl", "--lim"]),
        (["-lweb", "--lim", "x"], ["-lweb", "--limit", "x"]),
        (["-Cv", "--lim", "x"], ["-Cv", "--limit", "x"]),
        (["--vault-pass", "f"], ["--vault-pass-file", "f"]),
        (["--h"], ["--help"]),
        (["-i=hosts"], ["-ihosts"]),
        (["-e=a=b"], ["-ea=b"]),
        (["-C=x"], ["-C=x"]),
        (["--", "--lim"], ["--", "--lim"]),
        (["--nope", "-Z"], ["--nope", "-Z"]),
        (["-e"], ["--extra-vars"]),
        (["-i", "-C", "-C"], ["--inventory", "-C", "--check"]),
        (["-vC"], ["-vC"]),
    ],
)
def test_an_abbreviation_expands_to_its_option(given: list[str], meant: list[str]) -> None:
    assert words(*given) == meant


@pytest.mark.parametrize("word", ["--list", "--s", "--v=1"])
def test_an_ambiguous_prefix(word: str) -> None:
    with pytest.raises(click.UsageError, match="is ambiguous: it matches"):
        words(word)
