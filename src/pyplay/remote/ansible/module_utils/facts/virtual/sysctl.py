"""Recognize a hypervisor from a kernel variable of BSD."""

from typing import Any

_PRODUCTS = (
    ("KVM", "kvm"), ("kvm", "kvm"), ("Bochs", "kvm"), ("SmartDC", "kvm"), ("VirtualBox", "virtualbox"),
    ("HVM domU", "xen"), ("Xen", "xen"), ("XEN", "xen"), ("Hyper-V", "Hyper-V"), ("Parallels", "parallels"),
    ("RHEV Hypervisor", "RHEV"), ("bhyve", "bhyve"),
)  # fmt: skip
_VENDORS = {"QEMU": "kvm", "OpenBSD": "vmm"}


class VirtualSysctlDetectionMixin:
    """Methods for a class that has the attribute `module`."""

    module: Any

    def detect_sysctl(self) -> None:
        """Find the program."""
        self.sysctl_path = self.module.get_bin_path("sysctl")

    def detect_virt_product(self, key: str) -> dict:
        """Return the facts that follow from the product name in the variable `key`."""
        value = self._read(key)
        if key == "security.jail.jailed" and value == "1":
            return _guest_facts("jails")
        if "VMware" in value:
            return _guest_facts("VMware")
        return _guest_facts(next((kind for start, kind in _PRODUCTS if value.startswith(start)), None))

    def detect_virt_vendor(self, key: str) -> dict:
        """Return the facts that follow from the vendor's name in the variable `key`."""
        return _guest_facts(_VENDORS.get(self._read(key)))

    def _read(self, key: str) -> str:
        self.detect_sysctl()
        if not self.sysctl_path:
            return ""
        status, output, _ = self.module.run_command([self.sysctl_path, "-n", key])
        return "" if status else output.strip()


def _guest_facts(kind: "str | None") -> dict:
    facts: dict = {"virtualization_tech_guest": set(), "virtualization_tech_host": set()}
    if kind:
        facts.update(virtualization_type=kind, virtualization_role="guest", virtualization_tech_guest={kind})
    return facts
