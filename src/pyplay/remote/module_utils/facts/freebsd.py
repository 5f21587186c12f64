"""FreeBSD hardware, network and virtualization facts, from sysctl(8), ifconfig(8), dmidecode(8) and files."""

import re
import socket
import struct
import time

from pyplay.remote.module_utils.facts import dmidecode
from pyplay.remote.module_utils.facts.root import Root
from pyplay.remote.module_utils.usage import usage, usage_in_time

_GUESTS = {
    "bhyve": "bhyve",
    "hv": "VirtualPC",
    "kvm": "kvm",
    "parallels": "parallels",
    "vbox": "virtualbox",
    "vmware": "VMware",
    "xen": "xen",
}
_DISK = re.compile(r"(ada|da|vtbd|nda|nvd|mmcsd|xbd|aacd|mfid|cd)\d+$")
_SLICE = re.compile(r"((?:ada|da|vtbd|nda|nvd|mmcsd|xbd|aacd|mfid)\d+)(?:[ps]\d+\w*|[a-h])$")


def sysctl(root: Root, name: str) -> str:
    """Return the value of the kernel variable `name`, or "" if there is no such variable."""
    return (root.run(["sysctl", "-n", name]) or "").strip()


def hardware(root: Root, timeout: float) -> dict:
    """Return processor, memory, firmware, disks, the file systems of /etc/fstab and uptime."""
    facts = _processor(root)
    facts.update(_memory(root))
    facts.update(dmidecode.collect(root))
    facts["devices"] = _devices(root)
    facts["mounts"] = [_mount(root, line.split(), timeout) for line in root.lines("/etc/fstab") if _is_mount(line)]
    boot = re.search(r"\bsec = (\d+)", sysctl(root, "kern.boottime"))
    if boot:
        facts["uptime_seconds"] = int(time.time()) - int(boot.group(1))
    return facts


def _processor(root: Root) -> dict:
    facts = {"processor": [], "processor_count": sysctl(root, "hw.ncpu")}
    lines = root.lines("/var/run/dmesg.boot") or (root.run(["dmesg"]) or "").splitlines()
    for line in lines:
        if line.startswith("CPU: "):
            facts["processor"].append(line[len("CPU: ") :].strip())
        match = re.search(r"Logical CPUs per core: (\d+)", line)
        if match:
            facts["processor_cores"] = match.group(1)
    return facts


def _memory(root: Root) -> dict:
    counts = dict(re.findall(r"^(vm\.stats\.vm\.v_\w+): (\d+)", root.run(["sysctl", "vm.stats"]) or "", re.MULTILINE))
    page = int(counts.get("vm.stats.vm.v_page_size", 0))
    facts = {}
    if page:
        facts["memtotal_mb"] = page * int(counts.get("vm.stats.vm.v_page_count", 0)) // 1024 // 1024
        facts["memfree_mb"] = page * int(counts.get("vm.stats.vm.v_free_count", 0)) // 1024 // 1024
    rows = [line.split() for line in (root.run(["swapinfo", "-k"]) or "").splitlines()[1:]]
    if rows and len(rows[-1]) > 3:  # the last line is the only device, or the total
        facts["swaptotal_mb"] = int(rows[-1][1]) // 1024
        facts["swapfree_mb"] = int(rows[-1][3]) // 1024
    return facts


def _devices(root: Root) -> dict:
    names = root.names("/dev")
    disks = {name: [] for name in names if _DISK.match(name)}
    for name in names:
        part = _SLICE.match(name)
        if part and part.group(1) in disks:
            disks[part.group(1)].append(name)
    return disks


def _is_mount(line: str) -> bool:
    return len(line.split()) > 3 and not line.lstrip().startswith("#")


def _mount(root: Root, fields: list, timeout: float) -> dict:
    entry = {"mount": fields[1], "device": fields[0], "fstype": fields[2], "options": fields[3]}
    if root.is_real_host and fields[1].startswith("/"):
        entry.update((usage_in_time(fields[1], timeout) if ":" in fields[0] else usage(fields[1])) or {})
    return entry


def virtual(root: Root) -> dict:
    """Return the virtualization facts."""
    guest = _GUESTS.get(sysctl(root, "kern.vm_guest"))
    technologies = (["jails"] if sysctl(root, "security.jail.jailed") == "1" else []) + ([guest] if guest else [])
    return {
        "virtualization_type": technologies[0] if technologies else "",
        "virtualization_role": "guest" if technologies else "",
        "virtualization_tech_guest": technologies,
        "virtualization_tech_host": [],
    }


def network(root: Root) -> dict:
    """Return interfaces, addresses and default routes."""
    interfaces = _interfaces(root.run(["ifconfig", "-a"]) or "")
    facts = {"interfaces": list(interfaces), "all_ipv4_addresses": [], "all_ipv6_addresses": []}
    for name, interface in interfaces.items():
        facts[name] = interface
        for address in interface["ipv4"]:
            if not address["address"].startswith("127."):
                facts["all_ipv4_addresses"].append(address["address"])
        for address in interface["ipv6"]:
            if address["address"] not in ("::1", "fe80::1%lo0"):
                facts["all_ipv6_addresses"].append(address["address"])
    for family, route_options in (("ipv4", []), ("ipv6", ["-inet6"])):
        facts["default_" + family] = _default_route(root, family, route_options, interfaces)
    return facts


def _default_route(root: Root, family: str, route_options: list, interfaces: dict) -> dict:
    rows = re.findall(
        r"^\s*(gateway|interface): (\S+)",
        root.run(["route", "-n", "get"] + route_options + ["default"]) or "",
        re.MULTILINE,
    )
    default = dict(rows)
    device = interfaces.get(default.get("interface"))
    if device:
        default.update((key, value) for key, value in device.items() if key not in ("ipv4", "ipv6"))
        if device[family]:
            default.update(device[family][0])
    return default


def _interfaces(text: str) -> dict:
    """Parse the output of `ifconfig -a`."""
    interfaces = {}
    interface = {}
    for line in text.splitlines():
        fields = line.split()
        if not fields:
            continue
        if not line[0].isspace():
            interface = _new_interface(line, fields)
            interfaces[interface["device"]] = interface
        elif fields[0] in ("ether", "lladdr", "address:"):
            interface["macaddress"], interface["type"] = fields[1], "ether"
        elif fields[0].startswith(("options=", "nd6")):
            interface["options"] = _flags_in(line)
        elif fields[0] == "inet":
            interface["ipv4"].append(_inet(fields))
        elif fields[0] == "inet6":
            interface["ipv6"].append(_inet6(fields))
        elif fields[0] == "media:":
            _media(interface, fields)
        elif fields[0] == "status:":
            interface["status"] = fields[1]
    return interfaces


def _new_interface(line: str, fields: list) -> dict:
    flags = _flags_in(line)
    interface = {
        "device": fields[0].rstrip(":"),
        "ipv4": [],
        "ipv6": [],
        "type": "loopback" if "LOOPBACK" in flags else "unknown",
        "flags": flags,
        "macaddress": "unknown",
    }
    for name in ("metric", "mtu"):
        if name in fields:
            interface[name] = fields[fields.index(name) + 1]
    return interface


def _flags_in(line: str) -> list:
    match = re.search(r"<([^>]*)>", line)
    return match.group(1).split(",") if match else []


def _inet(fields: list) -> dict:
    text, _, prefix = fields[2 if fields[1] == "alias" else 1].partition("/")  # NetBSD writes both of these
    number = 0xFFFFFFFF << (32 - int(prefix or 32)) & 0xFFFFFFFF
    if "netmask" in fields:  # hexadecimal or dotted
        number = struct.unpack("!I", socket.inet_aton(fields[fields.index("netmask") + 1]))[0]
    address = struct.unpack("!I", socket.inet_aton(text))[0]

    def format_address(value: int) -> str:
        return socket.inet_ntoa(struct.pack("!I", value))

    broadcast = (
        fields[fields.index("broadcast") + 1]
        if "broadcast" in fields
        else format_address(address | ~number & 0xFFFFFFFF)
    )
    return {
        "address": text,
        "netmask": format_address(number),
        "network": format_address(address & number),
        "broadcast": broadcast,
    }


def _inet6(fields: list) -> dict:
    entry = {"address": fields[1]}
    for word, key in (("prefixlen", "prefix"), ("scopeid", "scope")):
        if word in fields:
            entry[key] = fields[fields.index(word) + 1]
    return entry


def _media(interface: dict, fields: list) -> None:
    """Parse a line such as `media: Ethernet autoselect (1000baseT <full-duplex>)` into `interface`."""
    interface["media"] = fields[1]
    if len(fields) > 2:
        interface["media_select"] = fields[2]
    if len(fields) > 3:
        interface["media_type"] = fields[3].strip("()")
    if len(fields) > 4:
        interface["media_options"] = _flags_in(fields[4])
