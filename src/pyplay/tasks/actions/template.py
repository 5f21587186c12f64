"""template: render a file on the controller and install it on the host."""

import os
import re
from typing import Any

from pyplay.base.source.shapes import Result
from pyplay.language.templating.file_variables import RUN_DATE, file_variables
from pyplay.language.templating.read_hook import report_clock
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.text_files import decode_template, has_markup
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.actions.copy import put_content
from pyplay.tasks.actions.files import Content, read_bytes, search, with_mode
from pyplay.tasks.actions.options import Options, boolean, text

TRAITS = {
    "local_file": ("src",),
    "subdir": "templates",
    "ahead": "copy",
    "makes": ("dest",),
    "touches": {"independent": True, "writes": ("dest",), "reads": ("src",)},
    "whole_file": True,
}
OPTIONS = {
    "options": {
        "src": {
            "type": "path",
            "required": True,
            "doc": "The template, in `templates/` or elsewhere on the task's search path.",
        },
        "dest": {
            "type": "path",
            "required": True,
            "doc": "The destination; if it is a directory, the file is named after `src`.",
        },
        "backup": {"type": "bool", "default": False, "doc": "Keep a backup of the file before replacing it."},
        "force": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Replace a file that differs; if false, only create missing files.",
        },
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "follow": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "If `dest` is a link, replace its target.",
        },
        "block_start_string": {"type": "str", "default": "{%", "doc": "The opening delimiter of statements."},
        "block_end_string": {"type": "str", "default": "%}", "doc": "The closing delimiter of statements."},
        "variable_start_string": {"type": "str", "default": "{{", "doc": "The opening delimiter of expressions."},
        "variable_end_string": {"type": "str", "default": "}}", "doc": "The closing delimiter of expressions."},
        "comment_start_string": {"type": "str", "default": "{#", "doc": "The opening delimiter of comments."},
        "comment_end_string": {"type": "str", "default": "#}", "doc": "The closing delimiter of comments."},
        "trim_blocks": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Remove the newline after a statement.",
        },
        "lstrip_blocks": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "Remove the indentation before a statement.",
        },
        "newline_sequence": {
            "type": "str",
            "default": "\\n",
            "choices": ["\\n", "\\r", "\\r\\n", "\n", "\r", "\r\n"],
            "doc": "The line ending of the result.",
        },
        "output_encoding": {"type": "str", "default": "utf-8", "doc": "Encoding of the result."},
    },
    "also": ["checksum", "decrypt", "directory_mode", "local_follow", "remote_src"],  # accepted, as in Ansible
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "path", "identity": ["dest"]},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {
        "dest": "The file that was written.",
        "checksum": "SHA-1 of the rendered text.",
        "src": "The template.",
    },
}
_OPTIONS = Options("template", OPTIONS)

_DELIMITERS = (
    "block_start_string", "block_end_string", "variable_start_string", "variable_end_string",
    "comment_start_string", "comment_end_string",
)  # fmt: skip
RENDERING_OPTIONS = (*_DELIMITERS, "trim_blocks", "lstrip_blocks", "newline_sequence", "output_encoding")
_NEWLINES = {"\\n": "\n", "\\r": "\r", "\\r\\n": "\r\n", "\n": "\n", "\r": "\r", "\r\n": "\r\n"}


async def run(call: ActionCall) -> Result:
    """Render `src` for this host and send the result if it differs."""
    args = call.args
    if not args.get("src") or not args.get("dest"):
        raise ActionRefused("src and dest are required")
    if "state" in args:
        raise ActionRefused("'state' cannot be specified on a template")
    _OPTIONS.check(args)
    try:
        path = search(call, "templates", str(args["src"]))
    except ActionRefused as error:  # unlike with copy, `failed_when` may accept a missing source
        raise ActionFailed(error.msg) from error
    content = await call.render(render_template, call, path)
    module_args = with_mode({key: value for key, value in args.items() if key not in RENDERING_OPTIONS}, path)
    return await put_content(call, module_args, Content.of(content), name=os.path.basename(path), source=path)  # noqa: PTH119  # a plain string from a user


def render_template(call: ActionCall, path: str) -> bytes:
    """Render the template at `path` with the options in `call.args`, and return the encoded result.

    Raises ActionRefused.
    """
    args = call.args
    data = read_bytes(call, path)
    content = decode_template(data, path)
    encoding = text(args, "output_encoding") or "utf-8"
    src, dest = str(args["src"]), str(args["dest"])
    if RUN_DATE in content:
        report_clock()
    variables = file_variables(path, src, dest, call.templar.scope, call.settings)
    search_path = [*call.search_path, call.templar.basedir, os.path.dirname(path)]  # noqa: PTH120  # plain strings
    templar = call.templar.at(Stage.ACTION).with_vars({**variables, "ansible_search_path": search_path})
    newline = _newline(args)
    output = templar.render_text(
        content.replace("\r\n", "\n") if newline != "\n" else content,
        path=path,
        trim_blocks=boolean(args, "trim_blocks", default=True),
        lstrip_blocks=boolean(args, "lstrip_blocks"),
        newline_sequence=newline,
        **{name: text(args, name) for name in _DELIMITERS},
    )
    if not has_markup(content, args) and (newline != "\n" or call.settings.accepts_legacy_syntax):  # as with tags
        output = re.sub(r"\r\n?|\n", newline, output)
    secrets = templar.environment.secrets
    if secrets and data.decode("utf-8", "replace").strip() in secrets:  # the file is encrypted
        secrets.add(output, derived=True)
    try:
        return output.encode(encoding, "surrogateescape")  # undecodable bytes pass through unchanged
    except (LookupError, UnicodeEncodeError) as error:
        raise ActionRefused(f"the template {path} cannot be encoded as {encoding}: {error}") from error


def _newline(args: dict[str, Any]) -> str:
    value = str(args.get("newline_sequence") or "\n")
    sequence = _NEWLINES.get(value)
    if sequence is None:
        raise ActionRefused("newline_sequence needs to be one of: \\n, \\r or \\r\\n")
    return sequence
