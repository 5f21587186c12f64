"""Build the command line of the system's ssh: our required options, then the arguments that Ansible would pass.

ssh uses the first value that it finds for a keyword, so our options override the user's arguments and files.

Source: ssh(1).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.transport.connection.base import SUBSYSTEM
from pyplay.transport.connection.login.table import SSH_KEYWORDS
from pyplay.transport.connection.login.texts import PASSPHRASE_ATTEMPTS

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.transport.connection.base import ConnectionOptions
    from pyplay.transport.connection.login.target import LoginPlan

# Always set, so that no master process stays behind. An existing master is still used.
_FORCED_OPTIONS = ("ControlMaster=no", "ControlPersist=no", "EscapeChar=none")
# Each override is added only if the user's arguments or files use its keyword, because older releases of ssh reject
# these keywords.
_OVERRIDES = {
    "remotecommand": "RemoteCommand=none",
    "sessiontype": "SessionType=default",
    "stdinnull": "StdinNull=no",
    "forkafterauthentication": "ForkAfterAuthentication=no",
    "batchmode": "BatchMode=no",
}


def ssh_command(
    options: ConnectionOptions,
    plan: LoginPlan,
    log: Path,
    command: str,
    *,
    pty: bool,
    can_prompt: bool = False,
    level: str = "DEBUG1",
) -> list[str]:
    """Return the argv that runs the shell line `command` on the host.

    ssh writes its own messages to `log` at the LogLevel `level`. The caller needs them to distinguish a failure of ssh
    from a command that exits with 255. `can_prompt` is whether the user can be prompted for passphrases.
    """
    settings = [
        f"LogLevel={level}",
        *_FORCED_OPTIONS,
        *_prompt_options(options, can_prompt=can_prompt),
        f"RequestTTY={'force' if pty else 'no'}",
    ]
    user_keywords = plan.settings.place_by_keyword
    settings += [override for keyword, override in _OVERRIDES.items() if keyword in user_keywords]
    if options.pkcs11_provider:
        settings += ["KbdInteractiveAuthentication=no", "PreferredAuthentications=publickey"]
        settings += ["PasswordAuthentication=no", f"PKCS11Provider={options.pkcs11_provider}"]
    unknown = ",".join(sorted(user_keywords.keys() - SSH_KEYWORDS.keys()))
    if unknown:  # The user was already warned. Without IgnoreUnknown, ssh would refuse to run.
        settings.append(f"IgnoreUnknown={unknown},{plan.settings.values.get('ignoreunknown', unknown)}")
    argv = [options.ssh_executable, "-E", str(log)]
    for setting in settings:
        argv += ["-o", setting]
    argv += ["-F", plan.arguments.config_file] if plan.arguments.config_file else []
    argv += plan.arguments.argv
    for keyword, value in (
        ("ServerAliveInterval", plan.target.keepalive),
        ("ServerAliveCountMax", plan.target.keepalive_count),
    ):
        if keyword.lower() not in user_keywords:
            argv += ["-o", f"{keyword}={value:.0f}"]
    argv += ["-s"] if command.startswith(SUBSYSTEM) else []
    return [*argv, "--", options.address or options.host, command.removeprefix(SUBSYSTEM)]


def _prompt_options(options: ConnectionOptions, *, can_prompt: bool) -> tuple[str, ...]:
    """Return the options that limit ssh's prompts.

    A configured secret gets one attempt. A passphrase that the user types gets ssh's usual number of attempts. Without
    a password, ssh must not try one: it would send an empty one, which the server counts as a failed login.
    """
    is_typed = can_prompt and options.password is None and options.passphrase is None
    attempts = f"NumberOfPasswordPrompts={PASSPHRASE_ATTEMPTS if is_typed else 1}"
    if options.password is not None:
        return (attempts,)
    return (attempts, "PasswordAuthentication=no", "KbdInteractiveAuthentication=no")
