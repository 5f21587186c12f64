"""Virtualization facts: whether the host is a guest or container, and which guests it can run."""

from pyplay.remote.module_utils.facts.root import Root

_BY_PRODUCT = (
    ("KVM", "kvm"),
    ("KVM Server", "kvm"),
    ("Bochs", "kvm"),
    ("AHV", "kvm"),
    ("RHEV Hypervisor", "RHEV"),
    ("oVirt Node", "oVirt"),
    ("OpenStack Nova", "openstack"),
    ("OpenStack Compute", "openstack"),
    ("VirtualBox", "virtualbox"),
    ("HVM domU", "xen"),
    ("Parallels Virtual Platform", "parallels"),
    ("BHYVE", "bhyve"),
)
_BY_VENDOR = (
    ("QEMU", "kvm"),
    ("Amazon EC2", "kvm"),
    ("DigitalOcean", "kvm"),
    ("Hetzner", "kvm"),
    ("Google", "kvm"),
    ("Scaleway", "kvm"),
    ("Nutanix", "kvm"),
    ("KubeVirt", "KubeVirt"),
    ("Parallels", "parallels"),
)
_BY_CPU = (  # rows of: key in /proc/cpuinfo, substring of its value, technologies
    ("vendor_id", "User Mode Linux", ("uml",)),
    ("model name", "UML", ("uml",)),
    ("model name", "QEMU Virtual CPU", ("kvm",)),
    ("machine", "CHRP IBM pSeries (emulated", ("kvm",)),
    ("vendor_id", "PowerVM Lx86", ("powervm_lx86",)),
    ("vendor_id", "IBM/S390", ("ibm_systemz", "PR/SM")),
)


class Detection:
    """The detection results: the primary type, and every technology seen."""

    def __init__(self) -> None:
        """Start empty."""
        self.kind = ""
        self.role = ""
        self.guest = []
        self.host = []

    def add_guest(self, kind: str, *also: str) -> None:
        """Record that the host is a guest of the technology `kind`. `also` lists further names for `self.guest`."""
        self.guest.extend(name for name in (kind,) + also if name not in self.guest)
        if not self.kind:
            self.kind, self.role = kind, "guest"

    def add_host(self, kind: str) -> None:
        """Record that the host can run guests of `kind`."""
        if kind not in self.host:
            self.host.append(kind)
        if not self.kind:
            self.kind, self.role = kind, "host"


def collect(root: Root) -> dict:
    """Return the virtualization facts."""
    evidence = Detection()
    _detect_container(root, evidence)
    _detect_xen(root, evidence)
    _detect_virtual_machine(root, evidence)
    _detect_hypervisor(root, evidence)
    return {
        "virtualization_type": evidence.kind or "NA",
        "virtualization_role": evidence.role or "NA",
        "virtualization_tech_guest": evidence.guest,
        "virtualization_tech_host": evidence.host,
    }


def _detect_container(root: Root, evidence: Detection) -> None:
    if root.exists("/.dockerenv") or root.exists("/.dockerinit"):
        evidence.add_guest("docker", "container")
    groups = root.text("/proc/1/cgroup", "")
    if "/docker/" in groups or any(_is_docker_scope(name) for name in groups.split("/")):
        evidence.add_guest("docker", "container")
    if "/lxc/" in groups or "/machine.slice/machine-lxc/" in groups or "/lxc/" in root.text("/proc/self/cgroup", ""):
        evidence.add_guest("lxc", "container")
    if root.exists("/proc/vz") and not root.exists("/proc/lve"):
        if root.exists("/proc/bc"):
            evidence.add_host("openvz")
        else:
            evidence.add_guest("openvz", "container")
    for word in root.text("/proc/1/environ", "").split("\0"):
        name, _, value = word.partition("=")
        if name == "container" and value:
            kind = "lxc" if value.startswith("lxc") else value
            evidence.add_guest(kind if kind in ("lxc", "podman") else "container", "container")
    kind = root.text("/run/systemd/container", "")
    if kind:
        evidence.add_guest(kind if kind in ("lxc", "podman", "docker", "systemd-nspawn") else "container", "container")
    if root.exists("/run/.containerenv"):
        evidence.add_guest("podman", "container")


def _is_docker_scope(name: str) -> bool:
    """Whether a cgroup name has the form `docker-HEX.scope`, as for Docker containers under systemd."""
    number = name.partition(".scope")[0][len("docker-") :]
    return name.startswith("docker-") and ".scope" in name and bool(number) and not number.strip("0123456789abcdef")


def _detect_xen(root: Root, evidence: Detection) -> None:
    if not root.exists("/proc/xen"):
        return
    if "control_d" in root.text("/proc/xen/capabilities", ""):
        evidence.add_host("xen")
    else:
        evidence.add_guest("xen")


def _detect_virtual_machine(root: Root, evidence: Detection) -> None:
    def dmi(name: str) -> str:
        return root.text("/sys/devices/virtual/dmi/id/" + name, "")

    product, vendor, bios = dmi("product_name"), dmi("sys_vendor"), dmi("bios_vendor")
    for text, kind in _BY_PRODUCT:
        if product == text or (text == "VirtualBox" and text in product):
            evidence.add_guest(kind)
    if "VMware" in product or "VMware" in vendor:
        evidence.add_guest("VMware")
    if bios == "Xen":
        evidence.add_guest("xen")
    if bios == "innotek GmbH":
        evidence.add_guest("virtualbox")
    if bios in ("Amazon EC2", "DigitalOcean", "Hetzner"):
        evidence.add_guest("kvm")
    if "Microsoft Corporation" in vendor and "Virtual Machine" in product:
        evidence.add_guest("VirtualPC")
    for text, kind in _BY_VENDOR:
        if vendor == text:
            evidence.add_guest(kind)
    if "OpenStack" in vendor:
        evidence.add_guest("openstack")
    info = root.text("/proc/cpuinfo", "")
    for key, word, kinds in _BY_CPU:
        if word in info and any(line.startswith(key) and word in line for line in info.splitlines()):
            evidence.add_guest(*kinds)
    for line in root.lines("/proc/self/status"):
        key, _, number = line.partition(":")
        if key == "VxID" and number.strip() == "0":
            evidence.add_host("linux_vserver")
        elif key == "VxID":
            evidence.add_guest("linux_vserver")


def _detect_hypervisor(root: Root, evidence: Detection) -> None:
    names = {line.split(" ")[0] for line in root.lines("/proc/modules")}
    if "kvm" in names or root.exists("/dev/kvm"):
        evidence.add_host("kvm")
    if "vboxdrv" in names:
        evidence.add_host("virtualbox")
    if "virtio" in names and not evidence.kind:
        evidence.add_guest("kvm")
