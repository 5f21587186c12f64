"""Outcomes that pyplay can predict in check mode, and ansible-core does not."""

from pyplay.remote.module_utils.module import Module


def only_warns(module: Module, outcome: str) -> bool:
    """Whether to keep ansible-core's status although a real run would have `outcome`. If so, warn about it.

    That is the case under `--check`, whose statuses playbooks test. A plan gets the true prediction.
    """
    if not module.check_mode or module.terms is not None:
        return False
    module.warn("a real run would " + outcome)
    return True
