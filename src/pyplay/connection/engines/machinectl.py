"""Running machines that systemd-machined knows: `systemd-run --machine`, whose streams are plain.

`machinectl shell` always has a terminal, which changes bytes, and does not report the exit status.
Source: systemd-run(1).
"""

from __future__ import annotations

import shlex

from pyplay.connection.engines.base import ROOT, CommandPrefix, Engine, Target, option


def enter(target: Target) -> CommandPrefix:
    """Return `systemd-run --machine=MACHINE … --`."""
    return CommandPrefix(
        words=(
            "systemd-run",
            f"--machine={target.address}",
            "--quiet",
            "--collect",
            "--wait",
            "--pty" if target.pty else "--pipe",
            *([f"--uid={target.user}"] if target.user else []),
            *shlex.split(target.options.get("extra_args", "")),
            "--",
        )
    )


MACHINECTL = Engine(
    name="machinectl",
    names=frozenset({"machinectl"}),
    entry=enter,
    hosts=("ansible_machinectl_host",),
    users=("ansible_machinectl_user",),
    default_user=ROOT,
    options=(option("extra_args", "ansible_machinectl_extra_args", "Extra arguments for systemd-run."),),
)
