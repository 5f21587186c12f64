"""cron: when a file of cron.d is removed."""

import pytest


@pytest.mark.parametrize(("rest", "left"), [("", None), (" \n\t\n", None), (" \n# note\n", " \n# note\n")])
def test_a_file_goes_with_its_last_entry_if_only_blanks_remain(module, tmp_path, rest, left):
    path = tmp_path / "nightly"
    path.write_text(f"#Ansible: report\n0 3 * * * root /bin/true\n{rest}")
    assert module("cron", cron_file=path, name="report", state="absent")["changed"] is True
    assert (path.read_text() if path.exists() else None) == left


def test_a_blank_file_without_the_entry_stays(module, tmp_path):
    (path := tmp_path / "nightly").write_text(" \n")
    assert module("cron", cron_file=path, name="report", state="absent")["changed"] is False
    assert path.read_text() == " \n"
