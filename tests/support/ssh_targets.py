"""Resolve the target of an asyncssh login, without logging in."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import SshTarget, plan_login

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.transport.connection.base import ConnectionOptions
    from pyplay.transport.connection.login.config import SshConfig


def find_target(options: ConnectionOptions, config: Callable[[str | None], SshConfig]) -> SshTarget:
    """Resolve an asyncssh login. Raises SshConfigError, or NeedsSsh if asyncssh cannot do it."""
    plan = plan_login(options, config)
    if plan.fallback_reason is not None:
        raise NeedsSsh(plan.fallback_reason)
    return plan.target
