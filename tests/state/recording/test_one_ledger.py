"""One project has one ledger, from whichever directory a command is run."""

import shutil

import pytest

PLAY = "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: %s/made, content: text}]}"


@pytest.fixture
def run(pyplay):
    """Run pyplay in a directory below the test's. `shop` is a project there."""
    top = pyplay.root
    pyplay.write({"shop/plays/site.yml": PLAY % top, "shop/hosts": "", "shop/.git/config": "", "away/x": ""})

    def run(directory, line, **environ):
        pyplay.root = top / directory
        try:
            return pyplay(*line.split(), **environ)
        finally:
            pyplay.root = top

    return run


def ledgers(pyplay):
    return sorted(str(path.parents[1].relative_to(pyplay.root)) for path in pyplay.root.rglob("ledger.db"))


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("shared", [False, True], ids=["local", "ledger_url"])
def test_every_directory_leads_to_the_same_stack(pyplay, run, shared):
    environ = {"PYPLAY_LEDGER_URL": f"{pyplay.root}/shared.db"} if shared else {}
    assert run("shop/plays", "apply site.yml --auto-approve", **environ).code == 0
    for directory, path in (("shop", "plays"), (".", "shop/plays"), ("away", "../shop/plays")):
        shown = run(directory, f"destroy {path}/site.yml --check", **environ)
        assert f"{pyplay.root}/made" in shown.out, (directory, shown)
    (pyplay.root / "made").write_text("edited")
    assert run("away", "drift -i ../shop/hosts", **environ).code == 2
    assert ledgers(pyplay) == ([] if shared else ["shop"])


@pytest.mark.long
def test_a_stack_stays_in_the_ledger_that_has_it(pyplay, run):
    older = {"PYPLAY_LEDGER_URL": f"{pyplay.root}/away/.pyplay/ledger.db"}
    run("away", "apply ../shop/plays/site.yml --auto-approve --stack ../shop/plays/site.yml", **older)
    assert f"{pyplay.root}/made" in run("away", "destroy ../shop/plays/site.yml --check").out
    pyplay.write({"shop/other.yml": PLAY % f"{pyplay.root}/shop"})
    run("away", "apply ../shop/other.yml --auto-approve")
    assert ledgers(pyplay) == ["away", "shop"]


def test_settings_that_are_not_read_make_no_second_ledger(pyplay, run):
    pyplay.write({"shop/ansible.cfg": "[pyplay]\nledger_url = shared.db"})
    done = run("shop/plays", "apply site.yml --auto-approve")
    assert (done.code, "sets `ledger_url`, but is not read" in done.err, ledgers(pyplay)) == (1, True, [])


@pytest.mark.long
@pytest.mark.gate_cases("copy/plays-copy")
@pytest.mark.parametrize(("directory", "records_in"), [("copy/plays", "copy"), ("away", "shop"), ("blog", "shop")])
def test_a_plan_records_in_the_checkout_that_applies_it(pyplay, run, directory, records_in):
    shutil.copytree(pyplay.root / "shop", pyplay.root / "copy")
    pyplay.write({"blog/plays/site.yml": "[]", "blog/.git/config": ""})
    run("shop", "plan plays/site.yml -o ../saved.plan")
    assert run(directory, f"apply {pyplay.root}/saved.plan").code == 0
    assert ledgers(pyplay) == [records_in]
    assert f"{pyplay.root}/made" in run(records_in, "destroy plays/site.yml --check").out


@pytest.mark.long
def test_a_refused_apply_does_not_own_what_somebody_else_made(pyplay, run):
    run("shop", "plan plays/site.yml -o saved.plan")
    (pyplay.root / "made").write_text("text")
    assert run("shop", "apply saved.plan").code == 6
    assert "intended" not in run("shop", "ledger list").out
    run("shop", "destroy plays/site.yml --auto-approve")
    assert (pyplay.root / "made").exists()


@pytest.mark.long
def test_a_destroy_that_finds_nothing_says_where_to_look(pyplay, run):
    pyplay.write({"shop/other.yml": "- {hosts: localhost, gather_facts: false}"})
    run("shop", "apply plays/site.yml other.yml --auto-approve")
    assert "--stack plays/site.yml+other.yml" in run("shop", "destroy plays/site.yml --check").err
    assert "the workspace stagin does not exist" in run("shop", "destroy other.yml --workspace stagin --check").err
