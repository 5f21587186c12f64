"""Choose the fact collectors that `gather_subset` asks for, and run them."""

from pyplay.remote.module_utils.facts import distribution, hardware, local, network, storage, system, virtual
from pyplay.remote.module_utils.facts.root import Root


class Gathering:
    """A request for facts: subsets, name patterns, the timeout for slow facts, and the local facts directory."""

    def __init__(self, subset: list, patterns: list, timeout: float, fact_path: str, warn: object) -> None:
        """Store the options of the module `setup`. `warn(text)` is called to report problems."""
        self.subset = subset
        self.patterns = patterns
        self.timeout = timeout
        self.fact_path = fact_path
        self.warn = warn


def _simple(collect: object) -> object:
    """Adapt a function that takes only `root` to the signature of a collector."""
    return lambda root, request: collect(root)  # noqa: ARG005  # most collectors ignore the request


def _linux_only(collect: object) -> object:
    return lambda root, request: collect(root) if root.uname().sysname == "Linux" else {}  # noqa: ARG005


def _by_kernel(collect: object, name: str, kernels: tuple = ("FreeBSD",)) -> object:
    """Return a collector that calls the function `name` in `freebsd` on `kernels`, and `collect` everywhere else."""

    def choose(root: Root, request: Gathering) -> dict:  # noqa: ARG001  # the signature of a collector
        if root.uname().sysname not in kernels:
            return collect(root)
        from pyplay.remote.module_utils.facts import freebsd  # noqa: PLC0415  # not needed on Linux

        return getattr(freebsd, name)(root)

    return choose


# Each row holds: the collector's name; its subset ("min" or "all"); its other names in gather_subset; the collectors
# that it depends on; its function. The "min" collectors run unless they are excluded.
_TABLE = (
    ("apparmor", "min", (), (), _simple(system.apparmor)),
    ("caps", "min", ("system_capabilities", "system_capabilities_enforced"), (), _simple(system.capabilities)),
    ("cmdline", "min", (), (), _linux_only(system.cmdline)),
    ("date_time", "min", (), (), _simple(system.date_time)),
    (
        "distribution",
        "min",
        (
            "distribution_version",
            "distribution_release",
            "distribution_major_version",
            "distribution_cpe_name",
            "os_family",
        ),
        (),
        _simple(distribution.collect),
    ),
    ("dns", "min", (), (), _simple(system.dns)),
    ("env", "min", (), (), _simple(system.environment)),
    ("fips", "min", (), (), _simple(system.fips)),
    ("local", "min", (), (), lambda root, request: local.collect(root, request.fact_path, request.warn)),
    ("lsb", "min", (), (), _simple(system.lsb)),
    ("pkg_mgr", "min", (), ("distribution",), _simple(distribution.package_manager)),
    (
        "platform",
        "min",
        ("system", "kernel", "kernel_version", "machine", "python_version", "architecture", "machine_id"),
        (),
        _simple(system.platform),
    ),
    ("python", "min", (), (), _simple(system.python)),
    ("selinux", "min", (), (), _simple(system.selinux)),
    ("service_mgr", "min", (), ("platform", "distribution"), _simple(system.service_manager)),
    (
        "ssh_pub_keys",
        "min",
        (
            "ssh_host_pub_keys",
            "ssh_host_key_dsa_public",
            "ssh_host_key_rsa_public",
            "ssh_host_key_ecdsa_public",
            "ssh_host_key_ed25519_public",
        ),
        (),
        _simple(system.ssh_keys),
    ),
    (
        "user",
        "min",
        (
            "user_id",
            "user_uid",
            "user_gid",
            "user_gecos",
            "user_dir",
            "user_shell",
            "real_user_id",
            "effective_user_id",
            "effective_group_ids",
        ),
        (),
        _simple(system.user),
    ),
    ("chroot", "all", ("is_chroot",), (), _simple(system.chroot)),
    ("loadavg", "all", (), (), _simple(system.load_average)),
    ("iscsi", "all", (), (), _simple(system.iscsi)),
    ("fibre_channel_wwn", "all", (), (), _simple(system.fibre)),
    ("nvme", "all", (), (), _simple(system.nvme)),
    ("systemd", "all", (), (), _simple(system.systemd)),
    (
        "virtual",
        "all",
        ("virtualization_type", "virtualization_role", "virtualization_tech_guest", "virtualization_tech_host"),
        (),
        _by_kernel(virtual.collect, "virtual"),
    ),
    (
        "network",
        "all",
        ("interfaces", "default_ipv4", "default_ipv6", "all_ipv4_addresses", "all_ipv6_addresses"),
        ("distribution", "platform"),
        _by_kernel(network.collect, "network", ("FreeBSD", "OpenBSD", "NetBSD", "DragonFly", "Darwin")),
    ),
    (
        "hardware",
        "all",
        ("processor", "processor_cores", "processor_count", "mounts", "devices"),
        ("platform",),
        lambda root, request: _hardware(root, request),  # noqa: PLW0108  # `_hardware` is defined below
    ),
    ("facter", "all", (), (), _simple(local.facter)),
    ("ohai", "all", (), (), _simple(local.ohai)),
)


def _hardware(root: Root, request: Gathering) -> dict:
    if root.uname().sysname == "FreeBSD":
        from pyplay.remote.module_utils.facts import freebsd  # noqa: PLC0415  # needed only on FreeBSD

        return freebsd.hardware(root, request.timeout)
    if root.uname().sysname == "Darwin":
        from pyplay.remote.module_utils.facts import darwin  # noqa: PLC0415  # needed only on macOS

        return darwin.hardware(root)
    facts = {}
    for part in (hardware.processor, hardware.memory, hardware.dmi, hardware.uptime, storage.devices, storage.lvm):
        facts.update(part(root))
    facts.update(storage.mounts(root, request.timeout))
    return facts


COLLECTORS = {name: (aliases, needs, gather) for name, _, aliases, needs, gather in _TABLE}


class UnknownSubsetError(ValueError):
    """gather_subset names an unknown collector."""


def select_collectors(subset: list) -> list:
    """Return the names of the collectors that the option `gather_subset` selects, in the table's order.

    The minimal set is selected by default. The items of `subset` change the selection:

    - A collector's name adds that collector, and `all` adds all collectors.
    - `!name` removes a collector, unless another item names that collector without `!`.
    - `!all` removes everything but the minimal set.

    Raises UnknownSubsetError for an unknown name, unless it has a `!`.
    """
    names = {"all": {name for name, _, _, _, _ in _TABLE}, "min": set()}
    for name, group, aliases, _, _ in _TABLE:
        for word in (name,) + aliases:
            names.setdefault(word, set()).add(name)
        if group == "min":
            names["min"].add(name)
    wanted, excluded, explicit = set(names["min"]), set(), set()
    for word in subset:
        word = word.strip()  # noqa: PLW2901  # users may write spaces after commas
        name = word.lstrip("!")
        if name not in names:
            if word.startswith("!"):
                continue  # an unknown name need not be excluded
            known = ", ".join(sorted(set(names) - {"min"}))
            raise UnknownSubsetError("%r is not a fact subset; choose from: %s" % (name, known))
        if not word.startswith("!"):
            wanted |= names[name]
            explicit |= names[name] if name not in ("all", "min") else set()
        else:
            excluded |= names[name] - (names["min"] if name == "all" else set())
    wanted -= excluded - explicit
    for name, _, _, needs, _ in _TABLE:
        if name in wanted:
            wanted |= set(needs)
    return [name for name, _, _, _, _ in _TABLE if name in wanted]


def collect(request: Gathering, root: object = None) -> dict:
    """Gather the requested facts and return them under their `ansible_` names.

    A failing collector causes a warning and does not stop the others.
    """
    root = root or Root()
    subset = list(request.subset) or ["all"]
    names = set(select_collectors(subset))
    facts = {}
    for name, _, _, _, gather in _TABLE:
        if name not in names:
            continue
        try:
            gathered = gather(root, request)
        except Exception as error:  # one odd device must not hide all other facts
            request.warn("facts %r could not be gathered: %s: %s" % (name, type(error).__name__, error))
            continue
        for key, value in gathered.items():
            facts[key if key.startswith(("facter_", "ohai_")) else "ansible_" + key] = value
    facts["gather_subset"] = subset
    facts["module_setup"] = True
    return filter_facts(facts, request.patterns)


def filter_facts(facts: dict, patterns: list) -> dict:
    """Return the facts whose name matches a glob in `patterns`. A pattern may omit the `ansible_` prefix.

    If there are no patterns, all facts are returned.
    """
    patterns = [pattern for pattern in patterns if pattern]
    if not patterns or "*" in patterns:
        return facts
    import fnmatch  # noqa: PLC0415  # rarely asked for

    wanted = list(patterns) + ["ansible_" + pattern for pattern in patterns]
    return {name: value for name, value in facts.items() if any(fnmatch.fnmatch(name, pattern) for pattern in wanted)}
