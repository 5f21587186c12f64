"""The host `selinux`: Debian under QEMU, with its own kernel and SELinux enforcing."""

from __future__ import annotations

import hashlib
import socket
import time
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay_lab.image import install_missing
from pyplay_lab.network import banner
from pyplay_lab.system import LAB_DIR, LabError, discard, run, write
from pyplay_lab.units import kill, pids, spawn

if TYPE_CHECKING:
    import argparse

UNIT = "selinux"
HOME, INVENTORY = LAB_DIR / UNIT, LAB_DIR / "selinux.ini"
KEY = HOME / "id_ed25519"
HOST_PACKAGES = {
    "mmdebstrap": "mmdebstrap",
    "mke2fs": "e2fsprogs",
    "qemu-system-x86_64": "qemu-system-x86",
    "ssh-keygen": "openssh-client",
}
SUITE = "bookworm"
IMAGE_PACKAGES = (
    "linux-image-cloud-amd64 systemd-sysv udev openssh-server sudo python3 python3-apt python3-debian python3-selinux"
    " python3-semanage selinux-policy-default policycoreutils selinux-utils procps cron acl git patch unzip zstd"
).split()
CUSTOMIZE = Path(__file__).with_name("selinux.sh").read_text()
# Labelling here takes seconds, and minutes under emulation. mke2fs copies the labels with the files.
BUILD = """
cd "$1"
mmdebstrap --mode=root --variant=minbase --format=directory --architectures=amd64 --include="$2" \
    --customize-hook='chroot "$1" sh -euc "$LAB_CUSTOMIZE"' "$3" root
mount -t proc proc root/proc
chroot root setfiles -F -m -e /proc /etc/selinux/default/contexts/files/file_contexts /
umount root/proc
mke2fs -q -t ext4 -d root disk.img 1500M
cp root/boot/vmlinuz-* kernel
cp root/boot/initrd.img-* initrd
cp root/etc/ssh/ssh_host_ed25519_key.pub host_key
"""
BOOT_SECONDS = 900


def cmd_selinux(args: argparse.Namespace) -> None:
    if args.action == "down":
        down()
        return
    build()
    if args.action == "up" and not pids(UNIT):
        up()


def build() -> None:
    """Build the disk, unless it was built from today's recipe."""
    install_missing(HOST_PACKAGES)
    digest = hashlib.sha256(repr((SUITE, IMAGE_PACKAGES, CUSTOMIZE, BUILD)).encode()).hexdigest()
    stamp, log = HOME / "recipe", HOME / "build.log"
    if stamp.exists() and stamp.read_text() == digest:
        return
    if pids(UNIT):
        raise LabError("the recipe changed but the SELinux host uses the old image; run: lab selinux down")
    discard(HOME)
    HOME.mkdir()
    print("building the image of the SELinux host ...")
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", KEY)
    env = {"LAB_PUBKEY": KEY.with_suffix(".pub").read_text().strip(), "LAB_CUSTOMIZE": CUSTOMIZE}
    try:
        if code := spawn(UNIT, BUILD, HOME, ",".join(IMAGE_PACKAGES), SUITE, log=log, **env).wait():
            raise LabError(f"the build failed ({code}); see {log}")
        write(stamp, digest)
    finally:
        kill(UNIT)
        discard(HOME / "root")


def up() -> None:
    """Boot the host, wait for its sshd, and write its inventory."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
    # snapshot=on discards what the guest writes, and restrict=on keeps it from reaching anything.
    command = ["qemu-system-x86_64", "-m", "1024", "-nodefaults", "-display", "none", "-serial", "stdio",
               "-kernel", HOME / "kernel", "-initrd", HOME / "initrd", "-device", "virtio-rng-pci",
               "-append", "root=/dev/vda rw console=ttyS0 quiet security=selinux mitigations=off no_timer_check",
               "-drive", f"file={HOME}/disk.img,format=raw,if=virtio,snapshot=on",
               "-nic", f"user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:{port}-:22"]  # fmt: skip
    log, start = HOME / "console.log", time.monotonic()
    try:
        guest = spawn(UNIT, 'exec "$@"', *command, log=log)
        while not banner("127.0.0.1", port, timeout=10):
            if guest.poll() is not None or time.monotonic() > start + BOOT_SECONDS:
                raise LabError(f"the SELinux host gives no SSH server; see {log}")
            time.sleep(1)
    except BaseException:
        down()
        raise
    write(HOME / "known_hosts", f"[127.0.0.1]:{port} {(HOME / 'host_key').read_text()}")
    write(
        INVENTORY,
        f"selinux ansible_host=127.0.0.1 ansible_port={port} ansible_user=root ansible_ssh_private_key_file={KEY}"
        f" ansible_ssh_common_args='-o UserKnownHostsFile={HOME}/known_hosts -o IdentitiesOnly=yes'"
        " ansible_python_interpreter=/usr/bin/python3 ansible_ssh_timeout=120\n",
    )
    print(f"the SELinux host is up after {time.monotonic() - start:.0f} s; inventory: {INVENTORY}")


def down() -> None:
    kill(UNIT)
    INVENTORY.unlink(missing_ok=True)
