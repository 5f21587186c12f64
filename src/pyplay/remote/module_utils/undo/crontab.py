"""Read and write a user's crontab with the program crontab(1)."""

import os

from pyplay.remote.module_utils import files


def _command(module, user):
    own = user == files.user_name(os.geteuid())
    return [module.find_program("crontab", required=True)] + ([] if own else ["-u", user])


def read(module, user):
    """Return the user's crontab as bytes, or None if the user has none."""
    if module.find_program("crontab") is None:
        return None
    rc, out, _ = module.run_command(_command(module, user) + ["-l"], binary=True)
    return None if rc else out


def write(module, user, data):
    """Replace the user's crontab with `data`. If `data` is empty, remove the crontab. Raises ModuleFailed."""
    module.run_command(_command(module, user) + ["-" if data else "-r"], stdin=data, check=True)
