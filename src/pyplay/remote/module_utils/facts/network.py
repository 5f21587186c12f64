"""Network interfaces, addresses and default routes."""

import _socket  # imports faster than `socket`
import struct

from pyplay.remote.module_utils.facts.netlink import Netlink
from pyplay.remote.module_utils.facts.root import Root

_TYPES = {"1": "ether", "32": "infiniband", "512": "ppp", "772": "loopback", "65534": "tunnel"}
_SCOPES = {0: "global", 200: "site", 253: "link", 254: "host", 255: "nowhere"}
_SECONDARY = 0x01
_OUTSIDE_4 = bytes((8, 8, 8, 8))  # any external address: only its route is queried, and nothing is sent
_OUTSIDE_6 = _socket.inet_pton(_socket.AF_INET6, "2404:6800:400a:800::1012")


def collect(root: Root) -> dict:
    """Return the network facts, including one fact for each interface."""
    interfaces = {name: _interface(root, name) for name in _interface_names(root)}
    if root.program("ethtool"):
        from pyplay.remote.module_utils.facts import ethtool  # noqa: PLC0415  # rarely installed

        for name, interface in interfaces.items():
            interface.update(ethtool.collect(root, name))
    facts = {"all_ipv4_addresses": [], "all_ipv6_addresses": [], "default_ipv4": {}, "default_ipv6": {}}
    facts["locally_reachable_ips"] = {"ipv4": [], "ipv6": []}
    indices = {root.text("/sys/class/net/%s/ifindex" % name): name for name in interfaces}
    open_netlink = root.netlink or (Netlink if root.is_real_host else None)
    if open_netlink:
        try:
            with open_netlink() as netlink:
                by_address = _add_addresses(netlink, interfaces, indices, facts)
                _add_local_addresses(netlink, facts["locally_reachable_ips"])
                _add_default_route(netlink, _socket.AF_INET, _OUTSIDE_4, interfaces, indices, by_address, facts)
                _add_default_route(netlink, _socket.AF_INET6, _OUTSIDE_6, interfaces, indices, by_address, facts)
        except OSError:
            pass  # a container without netlink: only /sys is available
    facts["interfaces"] = list(interfaces)
    for name, interface in interfaces.items():
        facts[name.replace("-", "_")] = interface
    return facts


def _interface_names(root: Root) -> list:
    return [name for name in root.names("/sys/class/net") if root.exists("/sys/class/net/%s/type" % name)]


def _interface(root: Root, name: str) -> dict:
    base = "/sys/class/net/" + name
    interface = {"device": name}

    def number(file: str) -> object:
        text = root.text("%s/%s" % (base, file), "")
        return int(text) if (text[1:] if text.startswith("-") else text).isdecimal() else None

    address = root.text(base + "/address", "")
    if address and address != "00:00:00:00:00:00":
        interface["macaddress"] = address
    mtu = number("mtu")
    if mtu is not None:
        interface["mtu"] = mtu
    interface["active"] = root.text(base + "/operstate", "") != "down"
    hardware = root.exists(base + "/device")
    if hardware and root.exists(base + "/device/driver/module"):
        interface["module"] = root.leads_to(base + "/device/driver/module") or "module"
    interface["type"] = _TYPES.get(root.text(base + "/type", ""), "unknown")
    if root.exists(base + "/bridge"):
        interface["type"] = "bridge"
        interface["interfaces"] = root.names(base + "/brif")
        interface["stp"] = root.text(base + "/bridge/stp_state") == "1"
        if root.text(base + "/bridge/bridge_id"):
            interface["id"] = root.text(base + "/bridge/bridge_id")
    if root.exists(base + "/bonding"):
        _add_bonding(root, base, interface)
    if root.exists(base + "/bonding_slave"):
        for key in ("perm_hwaddr", "perm_macaddress"):
            permanent = root.text("%s/bonding_slave/%s" % (base, key))
            if permanent:
                interface["perm_macaddress"] = permanent
    if hardware:
        interface["pciid"] = root.leads_to(base + "/device") or "device"
    speed = number("speed")
    if speed is not None:
        interface["speed"] = speed
    flags = root.text(base + "/flags", "0x0")
    interface["promisc"] = bool(int(flags, 16) & 0x100)
    return interface


def _add_bonding(root: Root, base: str, interface: dict) -> None:
    def value(file: str) -> str:
        return root.text("%s/bonding/%s" % (base, file), "")

    interface["type"] = "bonding"
    interface["slaves"] = value("slaves").split()
    interface["mode"] = (value("mode").split() or [""])[0]
    interface["miimon"] = (value("miimon").split() or [""])[0]
    interface["lacp_rate"] = (value("lacp_rate").split() or [""])[0]
    primary = value("primary")
    if primary:
        interface["primary"] = primary
        interface["all_slaves_active"] = value("all_slaves_active") == "1"


def _format_address(data: bytes) -> str:
    return _socket.inet_ntop(_socket.AF_INET if len(data) == 4 else _socket.AF_INET6, data)


def _add_addresses(netlink: Netlink, interfaces: dict, indices: dict, facts: dict) -> dict:
    """Add the addresses of all interfaces to `interfaces` and `facts`.

    Returns {address: its details}. The details of an IPv4 address include its `alias`.
    """
    by_address = {}
    for index, family, prefix, flags, scope, attributes in netlink.addresses():
        name = indices.get(str(index))
        if name is None:
            continue
        if family == _socket.AF_INET:
            entry = _add_ipv4(interfaces, name, prefix, flags, attributes)
            by_address[entry["address"]] = entry
            if not entry["address"].startswith("127."):
                facts["all_ipv4_addresses"].append(entry["address"])
        elif family == _socket.AF_INET6:
            address = _format_address(attributes.get(2) or attributes[1])
            entry = {"address": address, "prefix": str(prefix), "scope": _SCOPES.get(scope, str(scope))}
            interfaces[name].setdefault("ipv6", []).append(entry)
            by_address[address] = entry
            if address != "::1":
                facts["all_ipv6_addresses"].append(address)
    return by_address


def _add_ipv4(interfaces: dict, name: str, prefix: int, flags: int, attributes: dict) -> dict:
    """Record an IPv4 address under its interface or label. The label `eth0:1` is listed as `eth0_1`.

    `attributes` holds netlink attributes by type: 1 and 2 are the address, 3 is the label, and 4 is the broadcast
    address.
    """
    address = _format_address(attributes.get(2) or attributes[1])
    mask = (0xFFFFFFFF << (32 - prefix)) & 0xFFFFFFFF
    network = struct.unpack("!I", _socket.inet_aton(address))[0] & mask
    entry = {
        "address": address,
        "broadcast": _format_address(attributes[4]) if 4 in attributes else "",
        "netmask": _format_address(struct.pack("!I", mask)),
        "network": _format_address(struct.pack("!I", network)),
        "prefix": str(prefix),
    }
    alias = attributes[3].rstrip(b"\0").decode("ascii", "replace") if 3 in attributes else name
    label = alias.replace(":", "_")
    if flags & _SECONDARY:
        for owner in (name,) if label == name else (name, label):
            interfaces.setdefault(owner, {}).setdefault("ipv4_secondaries", []).append(entry)
    elif "ipv4" in interfaces.setdefault(label, {}):
        interfaces[label].setdefault("ipv4_secondaries", []).append(entry)
    else:
        interfaces[label]["ipv4"] = entry
    return dict(entry, alias=alias)


def _add_local_addresses(netlink: Netlink, facts: dict) -> None:
    for key, family, full in (("ipv4", _socket.AF_INET, 32), ("ipv6", _socket.AF_INET6, 128)):
        try:
            rows = netlink.local_routes(family)
        except OSError:
            continue
        for data, prefix in rows:
            text = _format_address(data) + ("/%d" % prefix if prefix != full else "")
            if text not in facts[key]:
                facts[key].append(text)


def _add_default_route(
    netlink: Netlink, family: int, outside: bytes, interfaces: dict, indices: dict, by_address: dict, facts: dict
) -> None:
    """Set `default_ipv4` or `default_ipv6` in `facts`, from the route to the external address `outside`.

    For the numeric keys of a route, see `Netlink.route_to`.
    """
    key = "default_ipv4" if family == _socket.AF_INET else "default_ipv6"
    try:
        route = netlink.route_to(family, outside)
    except OSError:
        return
    if 4 not in route or 7 not in route:
        return
    name = indices.get(str(struct.unpack("=I", route[4])[0]), "")
    default = {"interface": name, "address": _format_address(route[7])}
    if 5 in route:
        default["gateway"] = _format_address(route[5])
    if default["address"] in by_address:
        device = interfaces.get(name, {})
        default["macaddress"] = device.get("macaddress", "")
        default.update((field, device[field]) for field in ("mtu", "type") if field in device)
        default.update(by_address[default["address"]])
    facts[key] = default
