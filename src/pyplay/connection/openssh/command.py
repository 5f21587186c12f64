"""Build the command line of the system's ssh: our required options, then the arguments that Ansible would pass.

ssh uses the first value that it finds, so ours override the user's arguments and files. Source: ssh(1).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.connection.login.table import WORDS
from pyplay.connection.login.texts import ATTEMPTS

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.connection.base import ConnectionOptions
    from pyplay.connection.login.target import LoginPlan

# Always set, so that no master process stays behind. An existing master is still used.
_ALWAYS = ("ControlMaster=no", "ControlPersist=no", "EscapeChar=none")
# Set only if the user's arguments or files use the keyword, because older releases reject it.
_WHERE_KNOWN = {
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
    asks: bool = False,
    level: str = "VERBOSE",
) -> list[str]:
    """Return the argv that runs the shell line `command` on the host, with ssh's own messages in `log`.

    `asks`: the user can be asked for passphrases. `level` is the level of the log, which distinguishes ssh failures
    from a normal exit.
    """
    settings = [f"LogLevel={level}", *_ALWAYS, *_prompts(options, asks=asks), f"RequestTTY={'force' if pty else 'no'}"]
    known = plan.answers.places
    settings += [ours for keyword, ours in _WHERE_KNOWN.items() if keyword in known]
    if options.pkcs11_provider:
        settings += ["KbdInteractiveAuthentication=no", "PreferredAuthentications=publickey"]
        settings += ["PasswordAuthentication=no", f"PKCS11Provider={options.pkcs11_provider}"]
    unknown = ",".join(sorted(known.keys() - WORDS.keys()))
    if unknown:  # already warned about; ssh would stop at those that it does not know
        settings.append(f"IgnoreUnknown={unknown},{plan.answers.values.get('ignoreunknown', unknown)}")
    words = [options.ssh_executable, "-E", str(log)]
    for setting in settings:
        words += ["-o", setting]
    words += ["-F", plan.words.config_file] if plan.words.config_file else []
    words += plan.words.argv
    for keyword, value in (
        ("ServerAliveInterval", plan.target.keepalive),
        ("ServerAliveCountMax", plan.target.keepalive_count),
    ):
        if keyword.lower() not in known:
            words += ["-o", f"{keyword}={value:.0f}"]
    return [*words, "--", options.address or options.host, command]


def _prompts(options: ConnectionOptions, *, asks: bool) -> tuple[str, ...]:
    """Return the options that limit prompts: one attempt for a configured secret, ssh's default for a typed one."""
    if options.password is not None or options.passphrase is not None or not asks:
        return ("NumberOfPasswordPrompts=1",)
    return (f"NumberOfPasswordPrompts={ATTEMPTS}", "PasswordAuthentication=no", "KbdInteractiveAuthentication=no")
