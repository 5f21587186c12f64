"""uri: send the files to upload to the host, unless they are already there."""

from collections.abc import Mapping
from typing import Any, cast

from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.files import read_content, search
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.options import boolean
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "confidential": ("headers",),
    "passes_async": True,
    "result_keys": ("status", "url", "msg"),
    "touches": {"writes": ("dest",), "reads": ("src",)},
}


async def run(call: ActionCall) -> Result:
    """Run the module to send the request; `src` and the files of a form are read on the controller."""
    if call.check_mode:  # before checking the options, as in Ansible
        return {"skipped": True, "changed": False, "msg": "uri does not support check mode"}
    name, args = module_name(call.task), dict(call.args)
    blobs: dict[str, bytes | str] = {}
    if not boolean(args, "remote_src"):
        if args.get("src"):
            blobs["src"] = await call.render(_read_upload, call, str(args["src"]))
        body = args.get("body")
        if args.get("body_format") == "form-multipart":
            if not isinstance(body, dict):
                raise ActionFailed(f"body must be mapping, cannot be type {type(body).__name__}")
            args["body"] = {
                field: await _prepare_form_field(call, str(field), value, blobs)
                for field, value in cast("Mapping[str, Any]", body).items()
            }
    if not blobs:
        return await call.remote.module(name, args, main=True)
    return await call.remote.module(name, args, blobs=blobs, main=True)


async def _prepare_form_field(call: ActionCall, field: str, value: Any, blobs: dict[str, bytes | str]) -> Any:
    """Return a form field for the module. If the field names a local file, offer that file to the module in `blobs`."""
    if not isinstance(value, dict) or value.get("content") is not None or not value.get("filename"):  # type: ignore[arg-type]
        return value  # pyright: ignore[reportUnknownVariableType]  # as the task wrote it
    part = cast("dict[str, Any]", value)
    blob = f"body.{field}"
    blobs[blob] = await call.render(_read_upload, call, str(part["filename"]))
    return {**part, "_content": blob}


def _read_upload(call: ActionCall, path: str) -> bytes | str:
    return read_content(call, search(call, "files", path), decrypt=True).source
