"""A prune or destroy restores no secret that has changed since."""

import pytest
from prunes import apply, write

from pyplay.state.removal.execute.changed_secrets import changed_secret_lines

KNOWN = ("Zq7leaked41", "Zq7fresh42", "localhost")


@pytest.mark.parametrize(
    ("now", "former", "has_secret", "expected"),
    [
        pytest.param("w=2\nx=Zq7fresh42", "w=1\nx=Zq7leaked41", True, {"x=Zq7leaked41"}, id="rotated"),
        pytest.param("w=2", "w=1\n#x Zq7leaked41", False, {"#x Zq7leaked41"}, id="dropped"),
        pytest.param("w=2\nx=Zq7fresh42", "w=1\nx=unknown", True, {"x=unknown"}, id="rotated by the first apply"),
        pytest.param("2 b -p Zq7fresh42", "1 b -p unknown", True, {"1 b -p unknown"}, id="an option"),
        pytest.param("Zq7fresh42", "unknown", True, {"unknown"}, id="a bare token"),
        pytest.param("shop:two", "shop:one\nport 1", True, {"shop:one"}, id="no_log"),
        pytest.param("w: 2\ntoken: Ab3Cd4", "w: 1\ntoken: Ef5Gh6", True, {"token: Ef5Gh6"}, id="no_log, named"),
        pytest.param("w=2\nx=Zq7fresh42", "w=1\nx=Zq7fresh42", True, set(), id="unchanged"),
        pytest.param("b -q Zq7fresh42", "b -v Zq7fresh42", True, set(), id="unchanged in a changed line"),
        pytest.param("w=2\nx=Zq7fresh42", 'w=1\n# x=foobared\nx=""', True, set(), id="a package's default"),
        pytest.param("x=Zq7fresh42", "x=None", True, set(), id="a word for no value"),
        pytest.param("a.null.x=Zq7fresh42", "a.null.x=old", True, {"a.null.x=old"}, id="such a word in the name"),
        pytest.param("host=db1", "host=localhost", False, set(), id="a plain word of the vault"),
        pytest.param("password required a", "password required b", False, set(), id="no secret"),
    ],
)
def test_which_restored_lines_have_a_changed_secret(now, former, has_secret, expected):
    written = now.splitlines() if has_secret else ()
    found = changed_secret_lines(now, former, written, lambda line: [each for each in KNOWN if each in line])
    assert found == expected


@pytest.mark.full
@pytest.mark.long
@pytest.mark.parametrize(("command", "code"), [(("apply", "--prune"), 2), (("destroy",), 0)], ids=["prune", "destroy"])
def test_what_a_regular_run_wrote_with_an_earlier_secret_stays_and_is_named(pyplay, command, code):
    def texts():
        return {path.name: path.read_text() for path in pyplay.root.glob("t/[a-z]*")}

    top, setting = "{{ playbook_dir }}/t", "x={{ api_token }}"
    tasks = [
        {"copy": {"dest": f"{top}/file", "content": setting}},
        {"copy": {"dest": f"{top}/binary", "content": f"\0{setting}"}},
        {"copy": {"dest": f"{top}/default", "content": setting}},
        {"lineinfile": {"path": f"{top}/lines", "regexp": "^x=", "line": setting}},
        {"lineinfile": {"path": f"{top}/lines", "regexp": "^port=", "line": "port=2"}},
    ]
    old = "x=Zq7leaked41"
    pyplay.write({"t/file": old, "t/binary": f"\0{old}", "t/default": "#x=", "t/lines": f"{old}\nport=1\n"})
    write(pyplay, {"hosts": "localhost", "tasks": tasks})
    apply(pyplay, "-e", "api_token=Zq7fresh42")
    write(pyplay, {"hosts": "localhost", "tasks": []})
    done = pyplay(*command, "site.yml", "--auto-approve", "--diff")
    new = "x=Zq7fresh42"
    assert texts() == {"file": new, "binary": f"\0{new}", "default": "#x=", "lines": f"{new}\nport=1\n"}
    assert (done.code, done.out.count("a secret that has changed since"), "Zq7" in done.out) == (code, 3, False), done
