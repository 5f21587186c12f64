"""Engines for LXC containers: plain ones (`lxc-attach`), libvirt's (`virsh`), and those of LXD and Incus (`exec`).

Source: lxc-attach(1), virsh(1), `lxc exec --help`, `incus exec --help`.
"""

import shlex
from functools import partial

from pyplay.base.config.setting import SettingKind
from pyplay.transport.connection.containers.base import ROOT, CommandPrefix, Engine, EngineTarget, option

AS_USER = 'exec "$0" "$@"'


def enter_lxc(target: EngineTarget) -> CommandPrefix:
    """Return `lxc-attach --name CONTAINER --clear-env --`."""
    return CommandPrefix(argv=("lxc-attach", "--name", target.address, "--clear-env", "--"))


def enter_libvirt(target: EngineTarget) -> CommandPrefix:
    """Return `virsh … lxc-enter-namespace … DOMAIN --`."""
    label = ["--noseclabel"] if target.flag("noseclabel") else []
    return CommandPrefix(argv=("virsh", "-q", "-c", "lxc:///", "lxc-enter-namespace", *label, target.address, "--"))


LXC = Engine(
    name="lxc",
    names=frozenset({"lxc", "community.general.lxc"}),
    prefix_for=enter_lxc,
    hosts=("ansible_lxc_host",),
    shells=("ansible_executable", "ansible_lxc_executable"),
    takes_user=False,
    default_user=ROOT,
)
LIBVIRT_LXC = Engine(
    name="libvirt_lxc",
    names=frozenset({"libvirt_lxc", "community.libvirt.libvirt_lxc"}),
    prefix_for=enter_libvirt,
    hosts=("ansible_libvirt_lxc_host",),
    takes_user=False,
    default_user=ROOT,
    options=(
        option(
            "noseclabel",
            "ansible_libvirt_lxc_noseclabel",
            "Enter without the container's security label.",
            env="ANSIBLE_LIBVIRT_LXC_NOSECLABEL",
            ini="selinux.libvirt_lxc_noseclabel",
            kind=SettingKind.BOOL,
        ),
    ),
)


def enter_lxd(target: EngineTarget, *, program: str) -> CommandPrefix:
    """Return `lxc … exec … REMOTE:INSTANCE --`, plus the command that switches from root to the user.

    lxc and incus accept only numeric user ids, so `su` does the switch, as in Ansible.
    """
    options = target.options
    become: list[str] = []
    if target.user is not None and target.user != ROOT:
        su = shlex.split(options.get("become_method") or "/bin/su")
        become = [*su, "-s", "/bin/sh", target.user, "-c", AS_USER]
    return CommandPrefix(
        argv=(
            program,
            *(["--project", options["project"]] if options.get("project") else []),
            "exec",
            "--force-interactive" if target.pty else "--force-noninteractive",
            f"{options.get('remote') or 'local'}:{target.address}",
            "--",
            *become,
        )
    )


def _lxd_engine(name: str, program: str) -> Engine:
    """Return the engine for LXD or for its fork Incus, which has the same command line."""
    return Engine(
        name=name,
        names=frozenset({name, f"community.general.{name}"}),
        prefix_for=partial(enter_lxd, program=program),
        hosts=(f"ansible_{name}_host",),
        shells=("ansible_executable", f"ansible_{name}_executable"),
        default_user=ROOT,
        options=(
            option("project", f"ansible_{name}_project", "The project of the instance."),
            option("remote", f"ansible_{name}_remote", "The server of the instance."),
            option("become_method", f"{name}_become_method", "The program that switches to a user other than root."),
        ),
    )


LXD = _lxd_engine("lxd", "lxc")
INCUS = _lxd_engine("incus", "incus")
