"""The kind `iptables`: a chain, its policy or a rule. The identity is `VERSION TABLE CHAIN [policy | RULE]`."""

from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target

_PROGRAMS = {"ipv4": "iptables", "ipv6": "ip6tables"}


class Rules(Survey):
    """The module iptables. A flush manages no resource."""

    def targets(self):
        """Return the resources for each version of IP."""
        versions = sorted(_PROGRAMS) if self.args["ip_version"] == "both" else [self.args["ip_version"]]
        return [] if self.args["flush"] else [target for version in versions for target in self._of(version)]

    def _of(self, version):
        args, wanted = self.args, {} if self.present else None
        chain = " ".join((version, args["table"], args["chain"]))

        def ask(question, *words):
            if self.module.find_program(_PROGRAMS[version]) is None:
                return None
            return getattr(self.code["Tables"](self.module.copy_with(numeric=True), _PROGRAMS[version]), question)(
                *words
            )

        if args["policy"]:
            return [
                Target("iptables", chain + " policy", lambda: {"policy": ask("policy")}, {"policy": args["policy"]})
            ]
        words = self.code["rule_arguments"](dict(args, wait=None), version)
        own = Target("iptables", chain, lambda: {} if ask("has_chain") else None, wanted)
        if not words:
            return [own if args["chain_management"] else Target.read("iptables", chain)]
        asked = self.code["rule_arguments"](args, version)
        rule = Target("iptables", " ".join([chain] + words), lambda: {} if ask("has_rule", asked) else None, wanted)
        rule.need("iptables", chain, own.before is not None)
        return [own, rule] if args["chain_management"] and self.present else [rule]
