"""Build `ansible.context.CLIARGS`, through which plugins read the command-line options.

Source: the keys were observed with ansible-core 2.21.
"""

from typing import Any

lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings

_SAME_NAME = (
    "verbosity", "private_key_file", "timeout", "ssh_common_args", "ssh_extra_args", "force_handlers", "become",
    "become_user", "tags", "skip_tags", "check", "diff", "flush_cache", "forks", "module_path", "step", "start_at_task",
)  # fmt: skip


def command_line(options: RunOptions, settings: Settings) -> dict[str, Any]:
    """Return the contents of `CLIARGS`, built from `options` and `settings` so that it is the same in every process."""
    return {
        **{name: getattr(options, name) for name in _SAME_NAME},
        **dict.fromkeys(("listhosts", "listtasks", "listtags", "syntax"), False),
        "become_method": options.become_method or settings.become_method,
        "connection": options.connection or "ssh",
        "inventory": tuple(options.inventory_sources),
        "remote_user": options.user or settings.remote_user,
        "subset": options.limit,
    }
