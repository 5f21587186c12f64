"""authorized_key: the order of the keys. Observed with ansible.posix 2.2."""

import getpass


def test_a_key_that_is_requested_in_two_forms_moves_to_the_end_in_its_last_form(module, tmp_path):
    (path := tmp_path / "keys").write_text("ssh-rsa AAAA new\nssh-rsa BBBB other\n")
    given = {"user": getpass.getuser(), "path": path, "key": "ssh-rsa AAAA old\nssh-rsa AAAA new", "manage_dir": False}
    assert [module("authorized_key", **given)["changed"] for _ in range(2)] == [True, False]
    assert path.read_text() == "ssh-rsa BBBB other\nssh-rsa AAAA new\n"
