"""Plugins that pyplay does not run are reported before any host is touched, where a run would use them."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from pyplay.language.collections.homes import install_hint

if TYPE_CHECKING:
    from command_line import CommandLine


@pytest.mark.parametrize(
    ("path", "told"),
    [
        ("roles/r/become_plugins/sudo.py", True),
        ("roles/late/shell_plugins/of_an_included_role.py", True),
        ("vars_plugins/__init__.py", False),
        ("action_plugins/unused.py", False),
        ("connection_plugins/local.py", True),
        ("connection_plugins/unused.py", False),
        ("become_plugins/unused.py", False),
        ("strategy_plugins/linear.py", True),
        ("shell_plugins/__init__.py", False),
        ("filter_plugins/ours.py", False),
    ],
)
def test_plugins_that_a_run_would_use_are_reported(pyplay: CommandLine, path: str, told: bool) -> None:  # noqa: FBT001  # a row
    pyplay.write({
        path: "class FilterModule:\n    def filters(self):\n        return {}\n",
        "roles/r/tasks/main.yml": "- debug: {msg: in the role}\n",
        "roles/late/tasks/main.yml": "- debug:\n",
        "site.yml": """\
            - hosts: localhost
              gather_facts: false
              strategy: linear
              roles: [r]
              tasks:
                - include_role: {name: late}
                - debug: {msg: done}
                  connection: local
        """,
    })  # fmt: skip
    done = pyplay("site.yml")
    assert done.code == 0
    assert ("warning[unused-plugin]" in done.err) == told, done.err
    assert (path in done.err) == told


def test_collections_of_network_devices_are_installed_like_others() -> None:
    assert "pyplay install cisco.ios" in install_hint("cisco.ios.ios_config")
    assert "pyplay install" in install_hint("community.docker.docker_container")
