"""The hardware facts of Linux."""

from pyplay.remote.module_utils.facts import hardware, storage
from pyplay.remote.module_utils.facts.root import Root

from .. import timeout
from .base import Hardware, HardwareCollector


class LinuxHardware(Hardware):
    """Reads the facts."""

    platform = "Linux"

    def get_cpu_facts(self, collected_facts: object = None) -> dict:
        """Return the facts about the processors."""
        return hardware.processor(Root())

    def get_memory_facts(self) -> dict:
        """Return the facts about the memory and swap."""
        return hardware.memory(Root())

    def get_dmi_facts(self) -> dict:
        """Return the facts about the firmware and the board."""
        return hardware.dmi(Root())

    def get_uptime_facts(self) -> dict:
        """Return the facts about the uptime."""
        return hardware.uptime(Root())

    def get_device_facts(self) -> dict:
        """Return the facts about the block devices."""
        return storage.devices(Root())

    def get_lvm_facts(self) -> dict:
        """Return the facts about the logical volumes."""
        return storage.lvm(Root())

    def get_mount_facts(self) -> dict:
        """Return the facts about the mounts."""
        return storage.mounts(Root(), timeout.GATHER_TIMEOUT or timeout.DEFAULT_GATHER_TIMEOUT)

    def get_all_device_links(self) -> dict:
        """Return the udev names of the block devices."""
        return storage.device_links(Root())


class LinuxHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "Linux"
    _fact_class = LinuxHardware


def get_partition_uuid(partname: str) -> "str | None":
    """Return the UUID of a partition such as `sda1`, or None."""
    return storage.device_links(Root())["uuids"].get(partname, [None])[0]
