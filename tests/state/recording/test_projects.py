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


@pytest.mark.long
@pytest.mark.gate_cases("apply")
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


@pytest.mark.long
def test_a_moved_project_confirms_its_stack_once(pyplay: Any) -> None:
    shop = project(pyplay, pyplay.root / "shop", "git@example.com:ops/shop.git")
    assert shop("apply", "site.yml", "--auto-approve").code == 0
    shop.write({".git/config": '[remote "origin"]\nurl = git@example.com:web/shop.git\n'})
    assert "apply once with --stack site.yml" in shop("plan", "site.yml").err
    assert shop("apply", "site.yml", "--stack=site.yml", "--auto-approve").code == 0
    assert "Nothing to do" in shop("plan", "site.yml").out


def shop_and_blog(pyplay: Any) -> tuple[Any, Any]:
    shop, blog = (project(pyplay, pyplay.root / name, f"git@example.com:ops/{name}.git") for name in ("shop", "blog"))
    return shop, blog


@pytest.mark.long
def test_moved_cannot_take_the_stack_of_another_project(pyplay: Any) -> None:
    shop, blog = shop_and_blog(pyplay)
    assert shop("apply", "site.yml", "--auto-approve").code == 0
    blog.write({"main.yml": PLAYBOOK + "  moved: [{from: 'stack:site.yml', to: 'stack:main.yml'}]\n"})
    assert "example.com/ops/shop" in blog("apply", "main.yml", "--prune", "--auto-approve").err
    assert (shop.root / "made").exists()


@pytest.mark.long
def test_a_renamed_stack_keeps_its_project_and_frees_its_old_name(pyplay: Any) -> None:
    shop, blog = shop_and_blog(pyplay)
    assert shop("apply", "site.yml", "--auto-approve").code == 0
    assert shop("ledger", "mv", "stack:site.yml", "stack:main.yml").code == 0
    blog.write({"main.yml": PLAYBOOK})
    assert "example.com/ops/shop" in blog("plan", "main.yml").err
    assert blog("apply", "site.yml", "--auto-approve").code == 0
    assert "example.com/ops/shop" in blog("ledger", "mv", "stack:site.yml", "stack:main.yml").err


@pytest.mark.long
def test_undo_last_spares_a_named_stack_of_another_project(pyplay: Any) -> None:
    shop, blog = shop_and_blog(pyplay)
    assert shop("apply", "site.yml", "--stack=shop", "--auto-approve").code == 0
    assert "example.com/ops/shop" in blog("undo", "last", "--auto-approve").err
    assert shop("undo", "last", "--auto-approve").code == 0
    assert not (shop.root / "made").exists()


@pytest.mark.long
def test_a_local_ledger_knows_its_project_when_it_is_shared(pyplay: Any) -> None:
    shop, blog = shop_and_blog(pyplay)
    assert shop("apply", "site.yml", "--auto-approve", PYPLAY_LEDGER_URL="").code == 0
    done = blog("plan", "site.yml", PYPLAY_LEDGER_URL=str(shop.root / ".pyplay/ledger.db"))
    assert "example.com/ops/shop" in done.err


@pytest.mark.long
def test_a_subdirectory_uses_the_stack_of_its_project(pyplay: Any) -> None:
    shop, _ = shop_and_blog(pyplay)
    assert shop("apply", "site.yml", "--auto-approve").code == 0
    (shop.root / "roles").mkdir()
    inside = type(pyplay)(shop.root / "roles")
    inside.environ = shop.environ
    assert inside("destroy", "../site.yml", "--auto-approve").code == 0
    assert not (shop.root / "made").exists()
