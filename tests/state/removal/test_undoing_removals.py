"""What `test_random_undos` does not draw: accidents around the undo of a prune, and third-party modules."""

import json
import os

import pytest
from prunes import apply, copy, judged, write

pytestmark = pytest.mark.long
UNDO = "undo", "last", "--auto-approve"


def play(pyplay, *tasks, **keywords):
    write(pyplay, {"hosts": "localhost", "tasks": tasks, **keywords})


def tree(pyplay):
    return {path.name: path.read_text() for path in pyplay.root.glob("t/[a-z]*")}


@pytest.mark.full
def test_a_file_in_the_way_stays_and_the_undo_can_be_repeated(pyplay):
    handlers = [{"name": "Tell", "debug": {}}]
    for names in ("abc", "c"):
        play(pyplay, copy("{{ item }}", loop=list(names), notify="Tell"), handlers=handlers)
        apply(pyplay, "--prune")
    pyplay.write({"t/b": "theirs"})
    assert (pyplay(*UNDO).code, tree(pyplay)) == (2, {"a": "x", "b": "theirs", "c": "x"})
    (pyplay.root / "t/b").unlink()
    assert (pyplay(*UNDO).code, tree(pyplay)) == (0, dict.fromkeys("abc", "x"))
    assert judged(pyplay) == dict.fromkeys("ab", "remove: no longer declared by its task")


def test_what_a_later_run_has_changed_is_left_to_the_undo_of_that_run(pyplay):
    for content in "first", "second":
        play(pyplay, {"copy": {"dest": "t/a", "content": content}})
        apply(pyplay)
    first, second = (run["id"] for run in json.loads(pyplay("runs", "applied", "--json").out))
    done = pyplay("undo", first, "--auto-approve")
    assert f"run {second} changed this resource later" in " ".join((done.out + done.err).split())
    assert tree(pyplay) == {"a": "second"}


@pytest.mark.full
def test_more_content_than_one_answer_holds_comes_back_with_its_extended_attributes(pyplay):
    contents = {f"f{number}": os.urandom(1 << 20) for number in range(8)}
    for name, data in contents.items():
        (pyplay.root / name).write_bytes(data)
    play(pyplay, {"copy": {"src": "{{ item }}", "dest": "t/"}, "loop": list(contents)})
    apply(pyplay)
    os.setxattr(pyplay.root / "t/f0", "user.note", b"\0kept")
    assert (pyplay("destroy", "site.yml", "--auto-approve").code, tree(pyplay), pyplay(*UNDO).code) == (0, {}, 0)
    assert {path.name: path.read_bytes() for path in pyplay.root.glob("t/f*")} == contents
    assert os.getxattr(pyplay.root / "t/f0", "user.note") == b"\0kept"


@pytest.mark.full
def test_a_task_with_no_log_is_named(pyplay):
    line = {"path": "t/{{ item }}", "line": "{{ item }}", "create": True}
    play(pyplay, {"name": "Tokens", "lineinfile": line, "loop": ["sesame"], "no_log": True})
    apply(pyplay)
    play(pyplay)
    said = apply(pyplay, "--prune") + pyplay(*UNDO, "--diff").out
    assert ("sesame" in said, "(secret)]" in said, "[side effect of: Tokens]" in said) == (False, False, True), said
    assert tree(pyplay) == {"sesame": "sesame\n"}


@pytest.mark.full
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE_COLLECTIONS"), reason="set PYPLAY_ORACLE_COLLECTIONS")
def test_the_edits_of_a_third_party_module_are_undone_by_content(pyplay):
    def ini(name, option, **more):
        return {"community.general.ini_file": {"path": f"t/{name}", "section": "s", "option": option, **more}}

    pyplay.environ["ANSIBLE_COLLECTIONS_PATH"] = os.environ["PYPLAY_ORACLE_COLLECTIONS"]
    pyplay.write({"t/old": "[s]\nport=80\ngone=1\n"})
    play(pyplay, ini("old", "pruned", value="1"), ini("old", "last", value="1"))
    apply(pyplay)
    before, mode = tree(pyplay), (pyplay.root / "t/old").stat().st_mode
    edits = ini("old", "port", value="81", mode="0600"), ini("old", "gone", state="absent"), ini("new", "a", value="1")
    play(pyplay, *edits, ini("old", "last", value="1"))
    assert "Pruned: 1 removed." in apply(pyplay, "--prune")
    done = pyplay(*UNDO)
    assert (done.code, tree(pyplay), (pyplay.root / "t/old").stat().st_mode) == (0, before, mode), done

    play(pyplay, ini("old", "last", value="1"))
    apply(pyplay, "--prune")
    pyplay.write({"t/old": tree(pyplay)["old"] + "pruned = by hand\n"})
    assert (pyplay(*UNDO).code, tree(pyplay)["old"].count("pruned")) == (2, 1)


@pytest.mark.full
def test_a_replacement_is_undone_unless_the_old_file_is_lost(pyplay):
    def replace(name, content):
        play(
            pyplay,
            {
                "name": "It",
                "copy": {"dest": f"t/{name}", "content": content},
                "vars": {"pyplay_lifecycle": {"create_before_destroy": True}},
            },
        )
        return apply(pyplay)

    replace("small", "x")
    replace("large", "{{ 'x' * 2000000 }}")
    assert (pyplay(*UNDO).code, tree(pyplay)) == (0, {"small": "x"})
    replace("large", "{{ 'x' * 2000000 }}")
    assert "cannot be undone: files larger than" in replace("new", "x")
    assert (pyplay(*UNDO).code, tree(pyplay)) == (5, {"new": "x"})
