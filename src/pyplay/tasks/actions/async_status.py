"""async_status: query a background job.

The job's directory comes from the variable `ansible_async_dir`, or else from the setting `async_dir`.
"""

from pyplay.language.templating.own_variables import read_option
from pyplay.tasks.actions.normal import module_name
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.tasks.actions.base import ActionCall

TRAITS = {"harmless": True, "makes": (), "waits": True}


async def run(call: ActionCall) -> Result:
    """Return the job's status, as the module on the host reports it."""
    args = dict(call.args)
    directory = await call.render(_directory, call)
    if directory is not None:
        args.setdefault("_async_dir", directory)
    return await call.remote.module(module_name(call.task), args, main=True)


def _directory(call: ActionCall) -> str | None:
    variable = read_option(call.templar, "ansible_async_dir")
    return call.settings.async_dir if variable is None else str(variable)
