"""script: run a local script on the host, then remove it. The host needs no Python."""

import io
import os
import shlex

from pyplay.base.source import inputs
from pyplay.base.source.decoding import shebang_problem
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.files import read_bytes, search
from pyplay.tasks.actions.options import Options, text
from pyplay.transport.connection.base import DEFAULT_SHELL
from pyplay.transport.connection.shells import for_each_place, quoted_path
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "text": "command",
    "local_file": ("_raw_params", "cmd"),
    "shown": "output",
    "result_keys": ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines"),
    "touches": {"writes": ("creates", "removes"), "reads": ("chdir",)},
}
OPTIONS = {
    "options": {
        "_raw_params": {"type": "str", "doc": "The local script and its arguments, in free form."},
        "cmd": {"type": "str", "doc": "The script and its arguments, as a named option."},
        "chdir": {"type": "str", "doc": "The working directory on the host."},
        "creates": {"type": "str", "doc": "Do nothing if this path exists on the host."},
        "removes": {"type": "str", "doc": "Do nothing unless this path exists on the host."},
        "executable": {"type": "str", "doc": "The script's interpreter, with its options."},
        "decrypt": {"type": "bool", "default": True, "doc": "Decrypt a vault-encrypted script."},
    },
    "mutually_exclusive": [["_raw_params", "cmd"]],
    "required_one_of": [["_raw_params", "cmd"]],
    "check_mode": "partial",
    "diff": False,
    "platforms": "posix",
    "returns": {"rc": "The exit status.", "stdout": "Standard output.", "stderr": "Standard error."},
}
_OPTIONS = Options("script", OPTIONS)

# The script arrives on standard input, is stored in a private directory, and is removed after it runs. `test -x` fails
# where programs may not run. The script's arguments end the line, since they may hold pipes, redirections and comments.
_COMMAND_TEMPLATE = (
    "m=$(umask); umask 077; d=; trap 'rm -rf \"$d\"' EXIT; trap 'exit 129' HUP; trap 'exit 143' TERM; "
    '{each_place}; do test -d "$t" && d=$(cd "$t" && mktemp -d "$PWD/pyplay-XXXXXXXXXX" 2>/dev/null) '
    '&& true > "$d"/{name} && chmod 700 "$d"/{name} && test {usable} "$d"/{name} && break; rm -rf "$d"; d=; done; '
    'test -n "$d" || {{ echo "no directory can hold and run the script: set remote_tmp" >&2; exit 126; }}; '
    'head -c {size} > "$d"/{name} || exit 1; umask "$m"; '
    'stty min 0 opost onlcr 2>/dev/null || exec < /dev/null; {chdir}{executable}"$d"/{name} {arguments}'
)


async def run(call: ActionCall) -> Result:
    """Run the script, and return its exit status and output."""
    args = _OPTIONS.check(call.args)
    line = text(args, "_raw_params") or text(args, "cmd")
    if not line:
        raise ActionFailed("one of the following is required: _raw_params, cmd")
    chdir = text(args, "chdir")
    if chdir and not chdir.startswith(("/", "~")):
        raise ActionFailed(f"option 'chdir' must be an absolute path on the host, not {chdir}")
    reason = await _skip_reason(call)
    if reason:
        return {"skipped": True, "msg": reason}
    path, arguments = _split_command(call, line)
    if call.check_mode:
        if args.get("creates") or args.get("removes"):
            return {"changed": True}
        return {"skipped": True, "msg": "Check mode is not supported for this task."}
    content = read_bytes(call, path, decrypt=args["decrypt"])
    executable = text(args, "executable")
    command = _COMMAND_TEMPLATE.format(
        each_place=for_each_place(await call.remote.temporary_places()),
        usable="-r" if executable else "-x",
        size=len(content),
        name=shlex.quote(os.path.basename(path)),  # noqa: PTH119  # a plain string from a user
        chdir=f"cd {quoted_path(chdir)} || exit; " if chdir else "",
        executable=f"{executable} " if executable else "",
        arguments=arguments,
    )
    connection, _ = await call.remote.route()
    shell = connection.shell_executable if connection.shell_type == "sh" else DEFAULT_SHELL
    result = {"changed": True, **await call.remote.raw(command, executable=shell, stdin=content, terminal=True)}
    if not executable and (problem := shebang_problem(content)):
        result["warnings"] = [f"the host cannot use the #! line of {path}: {problem}"]
    if result["rc"]:
        result.update(failed=True, msg="non-zero return code")
    return result


def _split_command(call: ActionCall, line: str) -> tuple[str, str]:
    """Return the script's local path, and the rest of `line` (its arguments) as written."""
    try:
        first = shlex.split(line)[0]
    except (ValueError, IndexError) as error:
        raise ActionFailed(f"cannot parse the script's command line: {error}") from error
    path = search(call, "files", first)
    if not inputs.is_file(path):
        raise ActionFailed(f"the script {path} is not a file")
    return path, _without_first_word(line)


def _without_first_word(line: str) -> str:
    """Return a shell line without its first word, otherwise unchanged."""
    stream = io.StringIO(line)
    lexer = shlex.shlex(stream, posix=True)
    lexer.whitespace_split, lexer.commenters = True, ""
    lexer.get_token()
    return stream.read().strip()


async def _skip_reason(call: ActionCall) -> str:
    """Return why the script need not run, or "" if it must."""
    creates, removes = text(call.args, "creates"), text(call.args, "removes")
    if creates and await _exists(call, creates):
        return f"{creates} exists, matching creates option"
    if removes and not await _exists(call, removes):
        return f"{removes} does not exist, matching removes option"
    return ""


async def _exists(call: ActionCall, path: str) -> bool:
    result = await call.remote.raw(f"test -e {quoted_path(path)}")
    return result["rc"] == 0
