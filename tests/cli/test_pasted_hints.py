"""A suggested command keeps a user's path as one word when it is pasted into a shell."""

from __future__ import annotations

import shlex

import pytest

from pyplay.base.config.settings_load import find_config
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.run.extra_vars import parse_extra_vars

NAME = "it's $(here)"


def test_the_hint_for_a_writable_directory(tmp_path):
    directory = tmp_path / NAME
    directory.mkdir()
    directory.chmod(0o777)
    (directory / "ansible.cfg").touch()
    _, (warning,) = find_config({"HOME": str(tmp_path)}, str(directory))
    command = warning.help.partition("permission (")[2].rpartition("), or")[0]
    assert shlex.split(command) == ["chmod", "o-w", str(directory)]


def test_the_hint_for_a_variables_file(tmp_path):
    path = tmp_path / "my $HOME.yml"
    path.touch()
    with pytest.raises(AuthorError) as caught:
        parse_extra_vars([str(path)], None, print)
    assert shlex.split(caught.value.diagnostics[0].help)[1:3] == ["-e", f"@{path}"]
