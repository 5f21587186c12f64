"""The platforms of network devices that Ansible's settings name."""

NETWORK_GROUPS = (
    *("eos", "nxos", "ios", "iosxr", "junos", "enos", "ce", "vyos", "sros", "dellos9", "dellos10", "dellos6", "asa"),
    *("aruba", "aireos", "bigip", "ironware", "onyx", "netconf", "exos", "voss", "slxos"),
)
"""The prefixes of modules that share the action plugin of that name."""

FACTS_MODULES = {
    **{
        short: f"ansible.legacy.{short}_facts"
        for short in ("asa", "eos", "exos", "frr", "ios", "iosxr", "ironware", "junos", "nxos", "slxos", "voss", "vyos")
    },
    **{
        full: f"{full}_facts"
        for full in (
            *("arista.eos.eos", "cisco.asa.asa", "cisco.ios.ios", "cisco.iosxr.iosxr", "cisco.nxos.nxos"),
            *("community.network.ironware", "extreme.exos.exos", "extreme.slxos.slxos", "extreme.voss.voss"),
            *("frr.frr.frr", "junipernetworks.junos.junos", "vyos.vyos.vyos"),
        )
    },
}
"""The module that gathers facts, for each value of `ansible_network_os`."""
