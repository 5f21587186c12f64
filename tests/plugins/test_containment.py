"""What callback, vars, cache and strategy plugins can do to a run."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine


@pytest.mark.long
def test_the_run_and_its_report_survive(pyplay: CommandLine) -> None:
    pyplay.write({
        "callback_plugins/cancelled.py": """
            import asyncio
            from ansible.plugins.callback import CallbackBase
            class CallbackModule(CallbackBase):
                def v2_playbook_on_start(self, playbook):
                    raise asyncio.CancelledError
        """,
        "vars_plugins/noisy.py": """
            import os
            from ansible.plugins.vars import BaseVarsPlugin
            class VarsModule(BaseVarsPlugin):
                def get_vars(self, loader, path, entities):
                    os.umask(0o777)
                    os.system("echo noise")
        """,
    })  # fmt: skip
    done = pyplay.play("- raw: test $(umask) != 0777", ANSIBLE_STDOUT_CALLBACK="json")
    assert (done.code, list(json.loads(done.out)["stats"])) == (0, ["localhost"])
    assert "failed in v2_playbook_on_start: CancelledError" in done.err


def test_a_strategy_plugin_is_replaced_by_the_one_it_imports(pyplay: CommandLine) -> None:
    sources = {
        "linear": "raise SystemExit",
        "free": "from ansible.plugins.strategy import free",
        "host_pinned": "from ansible.plugins.strategy.host_pinned import StrategyModule",
    }
    pyplay.write({f"strategy_plugins/my_{name}.py": source for name, source in sources.items()})
    plays = [{"hosts": "localhost", "strategy": f"my_{name}", "tasks": [{"debug": {}}]} for name in sources]
    pyplay.write({"p.yml": json.dumps(plays)})
    done = pyplay("p.yml", ANSIBLE_GATHERING="explicit")
    assert done.code == 0, done.err
    for name in sources:
        assert f"the strategy plugin 'my_{name}' is not run: the play uses {name}" in done.err


def test_doc_says_why_a_plugin_is_missing(pyplay: CommandLine) -> None:
    assert "ansible-core executes the tasks that need it" in pyplay("doc", "-t", "become", "runas").err
