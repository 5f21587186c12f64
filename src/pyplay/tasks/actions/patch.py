"""patch: send the patch file to the host, unless it is already there."""

from functools import partial

from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.files import read_content, search
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.options import boolean
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "collection": "ansible.posix",
    "makes": ("dest",),
    "sends_files": True,
    "touches": {"writes": ("dest",), "reads": ("src",)},
}


async def run(call: ActionCall) -> Result:
    """Run the patch module with the content of `src`, decrypted if it is a vault file."""
    name = module_name(call.task)
    src = call.args.get("src", call.args.get("patchfile"))
    if src is None or boolean(call.args, "remote_src"):
        return await call.remote.module(name, call.args, main=True)
    try:
        path = search(call, "files", str(src))
    except ActionFailed as error:
        raise ActionFailed(error.msg, changed=False) from error
    content = await call.render(partial(read_content, call, path, decrypt=True))
    # The name is recorded, and tells a removal whether the file is still the same. Decrypted content gets no digest.
    blob = f"sha1:{content.checksum}" if isinstance(content.source, str) else "patch"
    return await call.remote.module(name, {**call.args, "_content": blob}, blobs={blob: content.source}, main=True)
