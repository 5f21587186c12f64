"""Two projects on one ledger."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from pathlib import Path

PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  tasks: [copy: {dest: "{{ playbook_dir }}/made", content: text}]
"""


def project(pyplay: Any, directory: Path, origin: str) -> Any:
    """Return the command line of a checkout of `origin`, with the ledger and key that all projects share."""
    directory.mkdir()
    command = type(pyplay)(directory)
    command.environ |= {"PYPLAY_LEDGER_URL": str(pyplay.root / "ledger.db"), "PYPLAY_KEY": "k" * 32}
    command.write({"site.yml": PLAYBOOK, ".git/config": f'[remote "origin"]\nurl = {origin}\n'})
    return command


@pytest.mark.parametrize("first_words", [("apply", "--auto-approve"), ()], ids=["apply", "plain run"])
def test_a_second_project_cannot_use_the_stack(pyplay: Any, first_words: tuple[str, ...]) -> None:
    shop = project(pyplay, pyplay.root / "shop", "git@example.com:ops/shop.git")
    blog = project(pyplay, pyplay.root / "blog", "git@example.com:ops/blog.git")
    assert blog("plan", "site.yml", "-o", "early.plan").code == 0
    assert shop(*first_words, "site.yml", PYPLAY_LEDGER="always").code == 0
    for words in (
        ("apply", "site.yml", "--prune", "--auto-approve"),
        ("destroy", "site.yml", "--auto-approve"),
        ("undo", "last", "--auto-approve"),
        ("site.yml",),
    ):
        done = blog(*words, PYPLAY_LEDGER="always")
        assert done.code, words
        assert "example.com/ops/shop" in done.err, words
    assert blog("apply", "early.plan").code
    assert (shop.root / "made").exists()
    assert not (blog.root / "made").exists()
    assert blog("apply", "site.yml", "--stack=blog", "--prune", "--auto-approve").code == 0
    assert (shop.root / "made").exists()


def test_a_moved_project_confirms_its_stack_once(pyplay: Any) -> None:
    shop = project(pyplay, pyplay.root / "shop", "git@example.com:ops/shop.git")
    assert shop("apply", "site.yml", "--auto-approve").code == 0
    shop.write({".git/config": '[remote "origin"]\nurl = git@example.com:web/shop.git\n'})
    assert "apply once with --stack site.yml" in shop("plan", "site.yml").err
    assert shop("apply", "site.yml", "--stack=site.yml", "--auto-approve").code == 0
    assert "Nothing to do" in shop("plan", "site.yml").out
