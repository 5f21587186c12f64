"""A user name may come from a host, and becomes the `%r` of a proxy command."""

from __future__ import annotations

import pytest

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.transport.connection.login.names import check_login


@pytest.mark.parametrize("user", ["a-b", "CORP\\a", "John Doe", "machine$", "machine$@corp", "a@b:c", "José"])
def test_real_names_are_accepted(user: str) -> None:
    check_login("host", "address", user)


@pytest.mark.parametrize("user", ["a -oX=b", "a \\-oX=b", "\\-oX=b", "a$IFS-oX=b", "a $@-oX=b", "a *", "$HOME", "a\\"])
def test_no_word_becomes_an_option_or_a_variable(user: str) -> None:
    with pytest.raises(OptionsError, match="not a valid user"):
        check_login("host", "address", user)


@pytest.mark.parametrize("address", ["*", "a,b", "h?", "!a", "[a]:2222", "ssh://a%20b@c"])
def test_an_address_names_one_machine_and_nothing_else(address: str) -> None:
    with pytest.raises(OptionsError, match="not a valid address"):
        check_login("host", address, None)
