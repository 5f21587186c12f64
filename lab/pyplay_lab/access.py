"""Write the files through which ssh and pyplay reach the hosts."""

from __future__ import annotations

from pyplay_lab.hosts import address, fleet_hosts, host_keys, names
from pyplay_lab.system import FLEET, KEY, LAB_DIR, write


def write_files() -> None:
    """(Re)write inventory.ini, fleet.ini, known_hosts and ssh_config for all that is defined."""
    hosts, fleet = names(), fleet_hosts()
    port = int((LAB_DIR / "fleet.size").read_text().split()[1]) if fleet else 0
    trust = ["-o", f"UserKnownHostsFile={LAB_DIR}/known_hosts", "-o", "GlobalKnownHostsFile=/dev/null",
             "-o", "StrictHostKeyChecking=yes", "-o", "IdentitiesOnly=yes"]  # fmt: skip
    common = f"ansible_ssh_private_key_file={KEY}\nansible_ssh_common_args={' '.join(trust)}\n"
    half = (len(hosts) + 1) // 2
    lines = ["[lab]", *(f"{h} ansible_host={address(h)}" for h in hosts)]
    lines += ["", "[web]", *hosts[:half], "", "[db]", *hosts[half:]]
    lines += ["", "[lab:vars]", "ansible_user=deploy", common]
    fleet_lines = ["[fleet]", *(f"{n} ansible_host={a}" for n, a in fleet)]
    fleet_lines += ["", "[fleet:vars]", f"ansible_port={port}", "ansible_user=root", common]
    keys = [f"{h},{address(h)} {key}" for h in hosts for key in host_keys(h)]
    keys += [f"{n},[{a}]:{port} {key}" for n, a in fleet for key in host_keys(FLEET)]
    config = [f"Host {h}\n  HostName {address(h)}\n  User deploy" for h in hosts]
    config += [f"Host {n}\n  HostName {a}\n  Port {port}\n  User root" for n, a in fleet]
    config += [f"Host *\n  IdentityFile {KEY}\n  " + "\n  ".join(o.replace("=", " ") for o in trust[1::2]) + "\n"]
    for file, content, wanted in (
        ("inventory.ini", lines, hosts),
        ("fleet.ini", fleet_lines, fleet),
        ("known_hosts", [*keys, ""], hosts or fleet),
        ("ssh_config", config, hosts or fleet),
    ):
        if wanted:
            write(LAB_DIR / file, "\n".join(content))
        else:
            (LAB_DIR / file).unlink(missing_ok=True)
