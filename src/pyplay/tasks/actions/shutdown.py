"""community.general.shutdown: shut the host down. Losing the connection is expected."""

import shlex
from typing import Any

from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
lazy from pyplay.base.source.shapes import Result

TRAITS = {"collection": "community.general", "fence": True}
OPTIONS = {
    "options": {
        "delay": {"type": "int", "default": 0, "doc": "Seconds to wait before shutdown, rounded down to minutes."},
        "msg": {"type": "str", "default": "Shut down initiated by pyplay", "doc": "The message for logged-in users."},
        "search_paths": {
            "type": "list",
            "elements": "path",
            "default": ["/sbin", "/usr/sbin", "/usr/local/sbin"],
            "doc": "Directories to search for the shutdown program; without it, systemctl or poweroff is used.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"shutdown": "Whether the host was shut down.", "shutdown_command": "The command that was run."},
}
_OPTIONS = Options("community.general.shutdown", OPTIONS)

_FIND_PROGRAM_SCRIPT = """system=$(uname -s) name=shutdown
for id in alpine void; do grep -qs "^ID=.\\{{0,1\\}}$id" /etc/os-release && system=$id; done
case $system in alpine) name=poweroff;; VMkernel) name=halt;; esac
echo "$system"; for folder in {folders}; do
    if [ -x "$folder/$name" ]; then echo "$folder/$name"; exit; fi
done; command -v systemctl || command -v poweroff"""
_ARGUMENTS = {
    **dict.fromkeys(("Darwin", "OpenBSD", "void"), "-h +{minutes} {msg}"),
    "FreeBSD": "-p +{seconds}s {msg}",
    "SunOS": "-y -g {seconds} -i 5 {msg}",
    "VMkernel": "-d {seconds}",
    "AIX": "-Fh",
}
"""The arguments of the program on the systems that differ from Linux."""


async def run(call: ActionCall) -> Result:
    """Shut the host down, using systemd if it has no shutdown program. Raises ActionFailed."""
    args = _OPTIONS.check(call.args)
    if await call.remote.is_local() and not call.check_mode:
        raise ActionFailed(
            "Running shutdown with local connection would shutdown the control node.", elapsed=0, shutdown=False
        )
    command = await _shutdown_command(call, args)
    if not call.check_mode:
        await _shut_down(call, command)
    return {"changed": True, "shutdown": True, "shutdown_command": command}


async def _shutdown_command(call: ActionCall, args: dict[str, Any]) -> str:
    """Return the command that shuts the host down. Raises ActionFailed if no suitable program is found."""
    result = await call.remote.raw(
        _FIND_PROGRAM_SCRIPT.format(folders=" ".join(map(shlex.quote, args["search_paths"])))
    )
    system, *programs = str(result["stdout"]).split("\n")
    program = next((line.strip() for line in programs if line.strip()), "")
    if not program:
        places = ", ".join(args["search_paths"])
        raise ActionFailed(f'Unable to find command "shutdown" in search paths: {places}', shutdown=False)
    if program.endswith("systemctl"):
        return f"{program} poweroff"
    if program.endswith("poweroff"):
        return program
    delay: int = max(0, args["delay"])
    arguments = _ARGUMENTS.get(system.strip(), "-h {minutes} {msg}")
    return (
        f"{shlex.quote(program)} {arguments.format(seconds=delay, minutes=delay // 60, msg=shlex.quote(args['msg']))}"
    )


async def _shut_down(call: ActionCall, command: str) -> None:
    try:
        result = await call.remote.raw(command)
    except HostUnreachable, RunnerError:
        return
    # A silent exit status of 255 only means that the shutdown ended the SSH session.
    if result["rc"] > 0 and not (result["rc"] == 255 and not result["stderr"].strip()):
        output = f"{result['stdout']} {result['stderr']}".strip()
        raise ActionFailed(f"Shutdown command failed, error was: {output}", shutdown=False)
