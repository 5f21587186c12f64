"""A removal that needs a file of the controller, as that of a patch does."""

import json
import shutil

import pytest

pytestmark = [pytest.mark.long, pytest.mark.skipif(not shutil.which("patch"), reason="needs GNU patch")]
PATCH = "--- a\n+++ b\n@@ -1 +1 @@\n-one\n+two\n"


def playbook(*tasks):
    return json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])


@pytest.fixture
def patched(pyplay):
    task = {"ansible.posix.patch": {"src": "p.diff", "dest": "{{ playbook_dir }}/host/text"}}
    pyplay.write({"site.yml": playbook(task), "p.diff": PATCH, "host/text": "one\n"})
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    return pyplay.root / "host/text"


@pytest.mark.full
def test_an_undo_reverts_a_patch_only_with_the_file_that_was_applied(pyplay, patched):
    def undo():
        done = pyplay("undo", "last", "--auto-approve")
        return done.code, done.out + done.err

    pyplay.write({"p.diff": PATCH.replace("one", "other")})
    assert "p.diff has changed" in undo()[1]
    (pyplay.root / "p.diff").unlink()
    assert "p.diff cannot be read" in undo()[1]
    assert patched.read_text() == "two\n"
    pyplay.write({"p.diff": PATCH})
    assert (undo()[0], patched.read_text()) == (0, "one\n")


@pytest.mark.gate_cases("words0")
@pytest.mark.parametrize("words", [("destroy", "site.yml"), ("apply", "site.yml", "--prune")])
def test_a_patch_is_destroyed_and_pruned(pyplay, patched, words):
    if "--prune" in words:
        pyplay.write({"site.yml": playbook({"ping": {}})})
    done = pyplay(*words, "--auto-approve")
    assert (done.code, patched.read_text()) == (0, "one\n"), done.out + done.err
