"""A file named `status` hides that command only if it is a playbook."""

import pytest


@pytest.mark.parametrize("form", ["text", "json", "names", "prometheus", "html"])
def test_the_output_of_the_command_does_not_hide_it(pyplay, form):
    assert [pyplay("status", "-i", "a,", "--format", form, "-o", "status").code for _ in range(2)] == [0, 0]


def test_a_mistake_in_the_playbook_is_reported(pyplay):
    pyplay.write({"status": "# checks\n\n- hosts: [all\n"})
    assert pyplay("status", "-i", "a,").code == 4
