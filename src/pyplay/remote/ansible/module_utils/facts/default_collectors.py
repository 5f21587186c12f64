"""All collectors of facts."""

from .collector import BaseFactCollector  # noqa: F401  # modules import it from here
from .hardware.aix import AIXHardwareCollector
from .hardware.base import HardwareCollector
from .hardware.darwin import DarwinHardwareCollector
from .hardware.dragonfly import DragonFlyHardwareCollector
from .hardware.freebsd import FreeBSDHardwareCollector
from .hardware.hpux import HPUXHardwareCollector
from .hardware.hurd import HurdHardwareCollector
from .hardware.linux import LinuxHardwareCollector
from .hardware.netbsd import NetBSDHardwareCollector
from .hardware.openbsd import OpenBSDHardwareCollector
from .hardware.sunos import SunOSHardwareCollector
from .network.aix import AIXNetworkCollector
from .network.base import NetworkCollector
from .network.darwin import DarwinNetworkCollector
from .network.dragonfly import DragonFlyNetworkCollector
from .network.fc_wwn import FcWwnInitiatorFactCollector
from .network.freebsd import FreeBSDNetworkCollector
from .network.hpux import HPUXNetworkCollector
from .network.hurd import HurdNetworkCollector
from .network.iscsi import IscsiInitiatorNetworkCollector
from .network.linux import LinuxNetworkCollector
from .network.netbsd import NetBSDNetworkCollector
from .network.nvme import NvmeInitiatorNetworkCollector
from .network.openbsd import OpenBSDNetworkCollector
from .network.sunos import SunOSNetworkCollector
from .other.facter import FacterFactCollector
from .other.ohai import OhaiFactCollector
from .system.apparmor import ApparmorFactCollector
from .system.caps import SystemCapabilitiesFactCollector
from .system.chroot import ChrootFactCollector
from .system.cmdline import CmdLineFactCollector
from .system.date_time import DateTimeFactCollector
from .system.distribution import DistributionFactCollector
from .system.dns import DnsFactCollector
from .system.env import EnvFactCollector
from .system.fips import FipsFactCollector
from .system.loadavg import LoadAvgFactCollector
from .system.local import LocalFactCollector
from .system.lsb import LSBFactCollector
from .system.pkg_mgr import OpenBSDPkgMgrFactCollector, PkgMgrFactCollector
from .system.platform import PlatformFactCollector
from .system.python import PythonFactCollector
from .system.selinux import SelinuxFactCollector
from .system.service_mgr import ServiceMgrFactCollector
from .system.ssh_pub_keys import SshPubKeyFactCollector
from .system.systemd import SystemdFactCollector
from .system.user import UserFactCollector
from .virtual.base import VirtualCollector
from .virtual.dragonfly import DragonFlyVirtualCollector
from .virtual.freebsd import FreeBSDVirtualCollector
from .virtual.hpux import HPUXVirtualCollector
from .virtual.linux import LinuxVirtualCollector
from .virtual.netbsd import NetBSDVirtualCollector
from .virtual.openbsd import OpenBSDVirtualCollector
from .virtual.sunos import SunOSVirtualCollector

collectors = [
    PlatformFactCollector, DistributionFactCollector, LSBFactCollector, SelinuxFactCollector, ApparmorFactCollector,
    ChrootFactCollector, FipsFactCollector, PythonFactCollector, SystemCapabilitiesFactCollector, PkgMgrFactCollector,
    OpenBSDPkgMgrFactCollector, ServiceMgrFactCollector, CmdLineFactCollector, DateTimeFactCollector, EnvFactCollector,
    LoadAvgFactCollector, SshPubKeyFactCollector, UserFactCollector, SystemdFactCollector, DnsFactCollector,
    VirtualCollector, DragonFlyVirtualCollector, FreeBSDVirtualCollector, HPUXVirtualCollector, LinuxVirtualCollector,
    NetBSDVirtualCollector, OpenBSDVirtualCollector, SunOSVirtualCollector, HardwareCollector, AIXHardwareCollector,
    DarwinHardwareCollector, DragonFlyHardwareCollector, FreeBSDHardwareCollector, HPUXHardwareCollector,
    HurdHardwareCollector, LinuxHardwareCollector, NetBSDHardwareCollector, OpenBSDHardwareCollector,
    SunOSHardwareCollector, NetworkCollector, AIXNetworkCollector, DarwinNetworkCollector, DragonFlyNetworkCollector,
    FreeBSDNetworkCollector, HPUXNetworkCollector, HurdNetworkCollector, LinuxNetworkCollector, NetBSDNetworkCollector,
    OpenBSDNetworkCollector, SunOSNetworkCollector, FcWwnInitiatorFactCollector, IscsiInitiatorNetworkCollector,
    NvmeInitiatorNetworkCollector, LocalFactCollector, FacterFactCollector, OhaiFactCollector,
]  # fmt: skip
