"""cron: variables, and when a file of cron.d is removed."""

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


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({"name": "A", "job": "9"}, 'A="9"\nB="2"\n'),
        ({"name": "A", "state": "absent"}, 'B="2"\n'),
        ({"name": "C", "job": "3"}, 'C="3"\nA="1"\nB="2"\n'),
        ({"name": "C", "job": "3", "insertafter": "A"}, 'A="1"\nC="3"\nB="2"\n'),
        ({"name": "C", "job": "3", "insertbefore": "A"}, 'C="3"\nA="1"\nB="2"\n'),
    ],
)
def test_a_variable_is_set_or_removed(module, tmp_path, options, text):
    (path := tmp_path / "nightly").write_text('A="1"\nB="2"\n')
    assert module("cron", cron_file=path, user="root", env=True, **options)["changed"] is True
    assert path.read_text() == text


def test_a_job_of_two_lines_is_refused(module, tmp_path):
    result = module("cron", cron_file=tmp_path / "nightly", user="root", name="n", job="a\nb")
    assert "single line" in result["msg"]
    assert not (tmp_path / "nightly").exists()
