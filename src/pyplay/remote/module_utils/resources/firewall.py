"""The survey for the resource kind `iptables`, which is a chain, a chain's policy or a rule.

The identity is `VERSION TABLE CHAIN`, followed by `policy` or by the rule's arguments.
"""

from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target

_PROGRAMS = {"ipv4": "iptables", "ipv6": "ip6tables"}


class Rules(Survey):
    """The survey for the module `iptables`. A flush manages no resource."""

    def targets(self):
        """Return the resources for each version of IP."""
        versions = sorted(_PROGRAMS) if self.args["ip_version"] == "both" else [self.args["ip_version"]]
        return [] if self.args["flush"] else [target for version in versions for target in self._targets_for(version)]

    def _targets_for(self, version):
        args, wanted = self.args, {} if self.present else None
        chain = " ".join((version, args["table"], args["chain"]))

        def query(method, *arguments):
            if self.module.find_program(_PROGRAMS[version]) is None:
                return None
            return getattr(self.code["Tables"](self.module.copy_with(numeric=True), _PROGRAMS[version]), method)(
                *arguments
            )

        if args["policy"]:
            return [
                Target("iptables", chain + " policy", lambda: {"policy": query("policy")}, {"policy": args["policy"]})
            ]
        rule_parts = self.code["rule_arguments"](dict(args, wait=None), version)
        chain_target = Target("iptables", chain, lambda: {} if query("has_chain") else None, wanted)
        if not rule_parts:
            return [chain_target if args["chain_management"] else Target.read("iptables", chain)]
        rule_arguments = self.code["rule_arguments"](args, version)
        rule = Target(
            "iptables",
            " ".join([chain] + rule_parts),
            lambda: {} if query("has_rule", rule_arguments) else None,
            wanted,
        )
        rule.need("iptables", chain, chain_target.before is not None)
        return [chain_target, rule] if args["chain_management"] and self.present else [rule]
