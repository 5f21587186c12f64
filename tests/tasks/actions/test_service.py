"""service: which module_defaults reach the module that it runs."""

import asyncio
from types import SimpleNamespace

import pytest

from pyplay.tasks.actions import service


@pytest.mark.parametrize("manager", ["systemd", "systemd_service", "sysvinit"])
def test_the_defaults_are_those_under_the_name_of_the_manager(manager):
    async def module(_name, args, **_):
        return args

    call = SimpleNamespace(
        args={"name": "web", "use": manager},
        defaults=lambda name: {"of": name, "name": "other"},
        remote=SimpleNamespace(module=module),
    )
    assert asyncio.run(service.run(call)) == {"of": manager, "name": "web"}
