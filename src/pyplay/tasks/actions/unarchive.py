"""unarchive: send the archive to the host, unless it is already there or the host downloads it."""

from functools import partial

from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.files import read_content, search
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.options import boolean
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "local_file": ("src",),
    "sends_files": True,
    "touches": {"independent": True, "writes": ("dest",), "reads": ("src", "creates"), "programs": True},
}


async def run(call: ActionCall) -> Result:
    """Run the unarchive module, and offer it the archive if `src` is a file on the controller."""
    name, args = module_name(call.task), call.args
    remote = boolean(args, "remote_src") or not boolean(args, "copy", default=True)
    if remote or not args.get("src") or not args.get("dest"):
        return await call.remote.module(name, args, main=True)
    path = search(call, "files", str(args["src"]))
    decrypt = boolean(args, "decrypt", default=True)
    content = await call.render(partial(read_content, call, path, decrypt=decrypt))
    return await call.remote.module(name, args, blobs={"src": content.source}, main=True)
