"""Reject addresses and user names that a program or shell would misinterpret.

Both may come from a host. For example, a playbook can create a machine and connect to the address that the task
returned.
"""

import re

from pyplay.base.diagnostics.errors import OptionsError

_UNSAFE_IN_ADDRESS = re.compile(r"""\A-|\Assh://|\]:|[\s'`"$\\;&<>|(){},*?!\x00-\x1f\x7f]""")
_UNSAFE_IN_USER = re.compile(r"""(?:\A|\s)\\?[-*?\[]|\$(?!\Z|@\w)|\\\Z|[\n'`";&<>|(){}\x00-\x1f\x7f]""")


def check_login(host: str, address: str, user: str | None) -> None:
    """Raise OptionsError if the address or user contains shell syntax or looks like an option.

    ssh_config passes both to a shell, as `%h` and `%r` in ProxyCommand or `Match exec`. Source: OpenSSH refuses the
    same characters on its command line since 9.6. A user may be `John Doe` or `machine$`. But none of its words may
    become an option, and it may not expand a variable, since `$IFS` starts another word. An address may not be a list
    or a pattern, because its key would be saved in known_hosts for other machines, too. Nor may it be a URI, from which
    ssh would decode a user.
    """
    for what, word, unsafe in (("address", address, _UNSAFE_IN_ADDRESS), ("user", user, _UNSAFE_IN_USER)):
        if word is not None and unsafe.search(word):
            raise OptionsError.of(
                "bad-login", f"{host}: {word!r} is not a valid {what}: it contains shell syntax or starts with '-'",
                help=f"correct ansible_{'host' if what == 'address' else 'user'}",
            )  # fmt: skip


def check_no_option(host: str, what: str, word: str | None) -> None:
    """Raise OptionsError for a word that a program would read as one of its options."""
    if word is not None and (word.startswith("-") or "\0" in word):
        raise OptionsError.of(
            "bad-login", f"{host}: {word!r} is not a valid {what}", help=f"a {what} cannot start with '-'"
        )
