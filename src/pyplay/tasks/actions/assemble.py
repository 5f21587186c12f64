"""assemble: build one file from fragments on the controller or on the host."""

import hashlib
import os
import re
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.shapes import Result
from pyplay.remote.module_utils.fragments import join
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.copy import put_content
from pyplay.tasks.actions.files import Content, read_bytes, search
from pyplay.tasks.actions.options import boolean, text

TRAITS = {
    "makes": ("dest",),
    "sends_files": True,
    "touches": {"independent": True, "writes": ("dest",), "reads": ("src",)},
    "whole_file": True,
}
OPTIONS = {
    "extends": "assemble",
    "options": {
        "src": {"type": "path", "required": True, "doc": "The directory of fragments, on the host or the controller."}
    },
    "also": ["follow", "force"],  # those of `copy`, which installs what the controller has assembled
}

_CONTROLLER_OPTIONS = ("remote_src", "regexp", "delimiter", "ignore_hidden", "decrypt", "src")


async def run(call: ActionCall) -> Result:
    """Concatenate the fragments in `src` in name order and install the result at `dest`."""
    args = call.args
    if not args.get("src") or not args.get("dest"):
        raise ActionFailed("src and dest are required")
    if boolean(args, "remote_src", default=True):
        return await call.remote.module("assemble", args)
    src = str(args["src"])
    folder = search(call, "files", src)
    if not inputs.is_dir(folder):
        raise ActionFailed(f"Source ({folder}) is not a directory")
    data = await call.render(_join_fragments, call, folder)
    content = Content.of(data)
    module_args = {name: value for name, value in args.items() if name not in _CONTROLLER_OPTIONS}
    result = await put_content(call, module_args, content, name="src", source=folder)
    if result.get("failed"):
        return result
    return _as_assemble_result(result, data, src, folder)


def _as_assemble_result(result: Result, data: bytes, src: str, folder: str) -> Result:
    """Convert copy's result to assemble's, which has only one diff (for the content) and always an MD5 sum."""
    diff: Any = result.pop("diff", None)
    converted = {**result, "src": src}
    unchanged_path = converted.pop("path", None)  # copy sets `path` only if the content was already correct
    if isinstance(diff, list) and diff:
        converted["diff"] = diff[0]
    elif unchanged_path and diff:
        content_text = data.decode("utf-8", "backslashreplace")
        converted["diff"] = {
            "before_header": unchanged_path,
            "before": content_text,
            "after_header": folder,
            "after": content_text,
        }
    try:
        converted.setdefault("md5sum", hashlib.md5(data, usedforsecurity=False).hexdigest())
    except ValueError:  # this machine's security policy may forbid MD5
        converted.setdefault("md5sum", None)
    return converted


def _join_fragments(call: ActionCall, folder: str) -> bytes:
    """Return the concatenated fragments in `folder`, with `delimiter` on a line of its own between them."""
    args = call.args
    regexp = text(args, "regexp")
    try:
        pattern = re.compile(regexp) if regexp else None
    except re.error as error:
        raise ActionFailed(f"Invalid Regexp: {error}") from None
    include_hidden = not boolean(args, "ignore_hidden")
    decrypt = boolean(args, "decrypt", default=True)
    paths: list[str] = []
    for name in sorted(inputs.listdir(folder)):
        path = os.path.join(folder, name)  # noqa: PTH118  # plain strings
        is_selected = (pattern is None or pattern.search(name)) and (include_hidden or not name.startswith("."))
        if is_selected and inputs.is_file(path):
            paths.append(path)
    inputs.read_ahead("files", *paths)
    pieces = [read_bytes(call, path, decrypt=decrypt) for path in paths]
    try:
        return join(pieces, text(args, "delimiter") or "", adds_newline=True)
    except ValueError as error:
        raise ActionFailed(str(error)) from error
