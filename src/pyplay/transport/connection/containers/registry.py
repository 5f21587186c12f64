"""All engines by their `ansible_connection` names, and advice for the connections that pyplay does not support."""

from collections.abc import Mapping

from pyplay.transport.connection.containers.base import Engine
from pyplay.transport.connection.containers.chroot import CHROOT, IOCAGE, JAIL, MACHINECTL, NSPAWN
from pyplay.transport.connection.containers.docker import DOCKER
from pyplay.transport.connection.containers.kubectl import KUBECTL, OC
from pyplay.transport.connection.containers.lxc import INCUS, LIBVIRT_LXC, LXC, LXD
from pyplay.transport.connection.containers.nsenter import NSENTER
from pyplay.transport.connection.containers.podman import BUILDAH, PODMAN

ALL_ENGINES: tuple[Engine, ...] = (
    BUILDAH, CHROOT, DOCKER, INCUS, IOCAGE, JAIL, KUBECTL, LIBVIRT_LXC, LXC, LXD, MACHINECTL, NSENTER, NSPAWN, OC,
    PODMAN,
)  # fmt: skip
ENGINES: Mapping[str, Engine] = {name: engine for engine in ALL_ENGINES for name in engine.names}
