"""Engines for a directory that holds a whole system: `chroot`, systemd's containers, and FreeBSD's jails.

systemd-nspawn starts a new container for each program. Source: chroot(1), systemd-nspawn(1), systemd-run(1), jexec(8).
"""

import shlex

from pyplay.transport.connection.containers.base import ROOT, CommandPrefix, Engine, EngineTarget, option


def enter_chroot(target: EngineTarget) -> CommandPrefix:
    """Return `chroot DIRECTORY`."""
    return CommandPrefix(argv=(*shlex.split(target.options.get("exe") or "chroot"), target.address))


def enter_nspawn(target: EngineTarget) -> CommandPrefix:
    """Return `systemd-nspawn … --directory=DIRECTORY --`.

    An address without a slash names an image in /var/lib/machines instead. The directory is neither locked nor
    registered as a machine, because programs of several users may run in it at the same time.
    """
    location_flag = "--directory" if "/" in target.address else "--machine"
    return CommandPrefix(
        argv=(
            *shlex.split(target.options.get("exe") or "systemd-nspawn"),
            "--quiet",
            "--as-pid2",
            "--register=no",
            "--keep-unit",
            "--console=interactive" if target.pty else "--console=pipe",
            f"{location_flag}={target.address}",
            *([f"--user={target.user}"] if target.user else []),
            *shlex.split(target.options.get("extra_args", "")),
            "--",
        ),
        environment={"SYSTEMD_NSPAWN_LOCK": "0"},
    )


CHROOT = Engine(
    name="chroot",
    names=frozenset({"chroot", "community.general.chroot"}),
    prefix_for=enter_chroot,
    shells=("ansible_executable",),
    takes_user=False,
    default_user=ROOT,
    options=(
        option(
            "exe",
            "ansible_chroot_exe",
            "The program to run.",
            env="ANSIBLE_CHROOT_EXE",
            ini="chroot_connection.exe",
        ),
    ),
)
NSPAWN = Engine(
    name="nspawn",
    names=frozenset({"nspawn"}),
    prefix_for=enter_nspawn,
    hosts=("ansible_nspawn_host",),
    users=("ansible_nspawn_user",),
    default_user=ROOT,
    options=(
        option("exe", "ansible_nspawn_exe", "The program to run."),
        option("extra_args", "ansible_nspawn_extra_args", "Extra arguments for the program."),
    ),
)


def enter_machine(target: EngineTarget) -> CommandPrefix:
    """Return `systemd-run --machine=MACHINE … --`, for a running machine that is registered with systemd-machined.

    `machinectl shell` is not used. It always allocates a terminal, which alters binary data, and it does not report the
    exit status.
    """
    return CommandPrefix(
        argv=(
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
    prefix_for=enter_machine,
    hosts=("ansible_machinectl_host",),
    users=("ansible_machinectl_user",),
    default_user=ROOT,
    options=(option("extra_args", "ansible_machinectl_extra_args", "Extra arguments for systemd-run."),),
)


def enter_jail(target: EngineTarget) -> CommandPrefix:
    """Return `jexec … JAIL`. The user is looked up inside the jail."""
    return CommandPrefix(argv=("jexec", *(["-U", target.user] if target.user else []), target.address))


def enter_iocage(target: EngineTarget) -> CommandPrefix:
    """Return `jexec` for an iocage jail. iocage names the jail `ioc-NAME`, with dots replaced by underscores."""
    return enter_jail(EngineTarget(address="ioc-" + target.address.replace(".", "_"), user=target.user))


JAIL = Engine(
    name="jail",
    names=frozenset({"jail", "community.general.jail"}),
    prefix_for=enter_jail,
    hosts=("ansible_jail_host",),
    users=("ansible_jail_user",),
    default_user=ROOT,
)
IOCAGE = Engine(
    name="iocage",
    names=frozenset({"iocage", "community.general.iocage"}),
    prefix_for=enter_iocage,
    hosts=("ansible_iocage_host",),
    users=("ansible_iocage_user",),
    default_user=ROOT,
)
