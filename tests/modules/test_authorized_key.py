"""authorized_key: the order of the keys. Observed with ansible.posix 2.2."""

import getpass


def test_a_key_that_is_requested_in_two_forms_moves_to_the_end_in_its_last_form(module, tmp_path):
    (path := tmp_path / "keys").write_text("ssh-rsa AAAA new\nssh-rsa BBBB other\n")
    given = {"user": getpass.getuser(), "path": path, "key": "ssh-rsa AAAA old\nssh-rsa AAAA new", "manage_dir": False}
    assert [module("authorized_key", **given)["changed"] for _ in range(2)] == [True, True]  # as in ansible.posix
    assert path.read_text() == "ssh-rsa BBBB other\nssh-rsa AAAA new\n"


def test_modes_are_set_only_when_a_key_changes(module, tmp_path):
    path, key = tmp_path / "keys", "ssh-ed25519 AAAA"
    path.write_text(f"{key}1 one\n")
    path.chmod(0o400)
    tmp_path.chmod(0o750)
    for line, expected in ((f"{key}1 one", (False, 0o750, 0o400)), (f"{key}2 two", (True, 0o700, 0o600))):
        changed = module("authorized_key", user=path.owner(), path=path, key=line)["changed"]
        assert (changed, tmp_path.stat().st_mode & 0o777, path.stat().st_mode & 0o777) == expected


def test_a_null_key_adds_nothing_and_removes_nothing(module, tmp_path):
    (path := tmp_path / "keys").write_text("ssh-rsa AAAA old\n")
    given = {"user": getpass.getuser(), "path": path, "key": None, "manage_dir": False}
    plain, exclusive = module("authorized_key", **given), module("authorized_key", **given, exclusive=True)
    assert (plain["changed"], plain.get("failed", False), exclusive["failed"]) == (False, False, True)
    assert path.read_text() == "ssh-rsa AAAA old\n"
