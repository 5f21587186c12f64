"""Manage single rules, chains and policies of iptables and ip6tables."""

TRAITS = {"touches": {"database": "firewall"}, "named_by": ("firewall", "chain")}
OPTIONS = {
    "options": {
        "table": {
            "type": "str",
            "default": "filter",
            "choices": ["filter", "nat", "mangle", "raw", "security"],
            "doc": "The table.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the rule or chain should be present.",
        },
        "action": {
            "type": "str",
            "default": "append",
            "choices": ["append", "insert"],
            "doc": "Put a new rule at the end of the chain or at its top.",
        },
        "rule_num": {"type": "str", "doc": "Position for action=insert."},
        "ip_version": {"type": "str", "default": "ipv4", "choices": ["ipv4", "ipv6", "both"], "doc": "The IP version."},
        "chain": {"type": "str", "doc": "The chain."},
        "chain_management": {
            "type": "bool",
            "default": False,
            "doc": "Create the chain if it is missing. With state=absent and no rule, remove the chain.",
        },
        "protocol": {"type": "str", "doc": "Protocol, by name or number; a leading ! inverts."},
        "source": {"type": "str", "doc": "Source address or network; a leading ! inverts."},
        "destination": {"type": "str", "doc": "Destination address or network; a leading ! inverts."},
        "tcp_flags": {
            "type": "dict",
            "doc": "TCP flags to match.",
            "options": {
                "flags": {"type": "list", "elements": "str", "doc": "Flags to examine."},
                "flags_set": {"type": "list", "elements": "str", "doc": "The examined flags that must be set."},
            },
        },
        "match": {"type": "list", "elements": "str", "default": [], "doc": "Match extensions to load."},
        "jump": {"type": "str", "doc": "Target of the rule."},
        "gateway": {"type": "str", "doc": "Address to send copies to, for jump=TEE."},
        "log_prefix": {"type": "str", "doc": "Prefix for logged lines, for jump=LOG."},
        "log_level": {
            "type": "str",
            "choices": [
                "0",
                "1",
                "2",
                "3",
                "4",
                "5",
                "6",
                "7",
                "emerg",
                "alert",
                "crit",
                "error",
                "warning",
                "notice",
                "info",
                "debug",
            ],
            "doc": "Level of logged lines, for jump=LOG.",
        },
        "goto": {"type": "str", "doc": "Chain to continue in, without returning."},
        "in_interface": {"type": "str", "doc": "Incoming interface; a leading ! inverts."},
        "out_interface": {"type": "str", "doc": "Outgoing interface; a leading ! inverts."},
        "fragment": {"type": "str", "doc": "Match second and later fragments; ! inverts."},
        "set_counters": {"type": "str", "doc": "Initial packet and byte counters."},
        "source_port": {"type": "str", "doc": "Source port or range first:last; a leading ! inverts."},
        "destination_port": {"type": "str", "doc": "Destination port or range first:last; a leading ! inverts."},
        "destination_ports": {"type": "list", "elements": "str", "default": [], "doc": "Several destination ports."},
        "to_ports": {"type": "str", "doc": "Port or range to redirect to."},
        "to_destination": {"type": "str", "doc": "New destination, for DNAT."},
        "to_source": {"type": "str", "doc": "New source, for SNAT."},
        "syn": {
            "type": "str",
            "default": "ignore",
            "choices": ["ignore", "match", "negate"],
            "doc": "Whether to match packets that open a TCP connection.",
        },
        "set_dscp_mark": {"type": "str", "doc": "DSCP value to mark packets with; needs jump=DSCP."},
        "set_dscp_mark_class": {"type": "str", "doc": "DSCP class to mark packets with; needs jump=DSCP."},
        "comment": {"type": "str", "doc": "Comment for the rule."},
        "ctstate": {"type": "list", "elements": "str", "default": [], "doc": "Connection states to match."},
        "src_range": {"type": "str", "doc": "Range of source addresses."},
        "dst_range": {"type": "str", "doc": "Range of destination addresses."},
        "match_set": {"type": "str", "doc": "Name of an ipset; a leading ! inverts."},
        "match_set_flags": {
            "type": "str",
            "choices": ["src", "dst", "src,dst", "dst,src", "dst,dst", "src,src"],
            "doc": "Which address to look up in the set.",
        },
        "limit": {"type": "str", "doc": "Average rate of matches, such as 5/minute."},
        "limit_burst": {"type": "str", "doc": "Number of matches before `limit` applies."},
        "uid_owner": {"type": "str", "doc": "User that the sending process runs as; a leading ! inverts."},
        "gid_owner": {"type": "str", "doc": "Group that the sending process runs as; a leading ! inverts."},
        "reject_with": {"type": "str", "doc": "The reply to rejected packets; implies jump=REJECT."},
        "icmp_type": {"type": "str", "doc": "The ICMP type."},
        "flush": {"type": "bool", "default": False, "doc": "Remove all rules of the chain, or of the table."},
        "policy": {"type": "str", "choices": ["ACCEPT", "DROP", "QUEUE", "RETURN"], "doc": "Policy of the chain."},
        "wait": {"type": "str", "doc": "Seconds to wait for the xtables lock."},
        "numeric": {"type": "bool", "default": False, "doc": "Do not resolve names when listing rules."},
    },
    "mutually_exclusive": [["set_dscp_mark", "set_dscp_mark_class"], ["flush", "policy"]],
    "required_by": {"set_dscp_mark": ["jump"], "set_dscp_mark_class": ["jump"], "match_set": ["match_set_flags"]},
    "required_if": [
        ["flush", False, ["chain"]],
        ["jump", "TEE", ["gateway"]],
        ["jump", "tee", ["gateway"]],
    ],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "iptables", "identity": ["ip_version", "table", "chain"], "survey": "firewall.Rules"},
    "undo": {"remove": {"state": "absent"}, "restore": ["policy"]},
    "platforms": "linux",
    "returns": {
        "rule": "The rule as iptables arguments.",
        "chain": "The chain.",
        "table": "The table.",
        "ip_version": "The IP version.",
        "flush": "Whether a flush was requested.",
        "state": "The state.",
        "wait": "The value of the option.",
        "chain_management": "The value of the option.",
    },
}

_MAY_BE_EMPTY = ("chain", "gateway", "rule_num", "wait")
_MAY_BE_NULL = _MAY_BE_EMPTY + (
    "table", "state", "action", "ip_version", "chain_management", "flush", "policy", "numeric", "comment",
    "set_counters", "jump", "goto", "reject_with", "log_prefix", "log_level", "to_ports", "to_destination", "to_source",
    "set_dscp_mark", "set_dscp_mark_class",
)  # fmt: skip
"""The options that do not decide which packets a rule matches."""
_TARGETS = ("jump", "goto", "reject_with", "log_prefix", "log_level")
"""Each of these gives a rule a target."""
PROGRAMS = {"ipv4": ("iptables",), "ipv6": ("ip6tables",), "both": ("iptables", "ip6tables")}


class Rule:
    """The arguments of a rule, added option by option."""

    def __init__(self):
        """Start empty."""
        self.arguments = []

    def add(self, flag, value):
        """Add `flag value` unless the value is empty. A value such as `!eth0` becomes `! flag eth0`."""
        if value is None or value == "":
            return
        if value.startswith("!"):
            self.arguments += ["!", flag, value[1:].lstrip()]
        else:
            self.arguments += [flag, value]

    def add_verbatim(self, flag, value):
        """Add `flag value` verbatim, if there is a value."""
        if value is not None:
            self.arguments += [flag, value]

    def load_extension(self, name, is_needed):
        """Add `-m name` if `is_needed` is true."""
        if is_needed:
            self.arguments += ["-m", name]


def add_basic_conditions(rule, args):
    """Add the lock timeout, the protocol, the addresses, the extensions in `match` and the TCP flags."""
    rule.add_verbatim("-w", args["wait"])
    rule.add("-p", args["protocol"])
    rule.add("-s", args["source"])
    rule.add("-d", args["destination"])
    for name in args["match"]:
        rule.load_extension(name, True)
    flags = args["tcp_flags"]
    if flags:
        if not flags.get("flags") or not flags.get("flags_set"):
            raise ValueError("tcp_flags needs both flags and flags_set")
        rule.arguments += ["--tcp-flags", ",".join(flags["flags"]), ",".join(flags["flags_set"])]


def add_target(rule, args):
    """Add the rule's target."""
    jump = args["jump"]
    if args["reject_with"] is not None and jump is None:
        jump = "REJECT"
    if (args["log_prefix"] is not None or args["log_level"] is not None) and jump is None:
        jump = "LOG"
    rule.add("-j", jump)
    if (jump or "").lower() == "tee":
        rule.add_verbatim("--gateway", args["gateway"])
    rule.add_verbatim("--log-prefix", args["log_prefix"])
    rule.add_verbatim("--log-level", args["log_level"])
    rule.add_verbatim("--to-destination", args["to_destination"])
    if args["destination_ports"]:
        rule.load_extension("multiport", "multiport" not in args["match"])
        rule.arguments += ["--dports", ",".join(args["destination_ports"])]
    rule.add_verbatim("--to-source", args["to_source"])
    rule.add_verbatim("-g", args["goto"])


def add_packet_conditions(rule, args):
    """Add conditions on interface, ports and flags."""
    rule.add("-i", args["in_interface"])
    rule.add("-o", args["out_interface"])
    if args["fragment"] is not None:
        rule.arguments += ["!", "-f"] if args["fragment"].startswith("!") else ["-f"]
    if args["set_counters"] is not None:
        rule.arguments += ["-c"] + args["set_counters"].replace(",", " ").split()
    rule.add("--source-port", args["source_port"])
    rule.add("--destination-port", args["destination_port"])
    rule.add_verbatim("--to-ports", args["to_ports"])
    rule.add_verbatim("--set-dscp", args["set_dscp_mark"])
    rule.add_verbatim("--set-dscp-class", args["set_dscp_mark_class"])
    if args["syn"] != "ignore":
        rule.arguments += ["--syn"] if args["syn"] == "match" else ["!", "--syn"]


def add_extension_conditions(rule, args):
    """Add the conditions that need an extension. Load each such extension, unless `match` already does."""
    requested = args["match"]
    if args["ctstate"]:
        states = ",".join(args["ctstate"])
        rule.load_extension("conntrack", "conntrack" not in requested and "state" not in requested)
        rule.arguments += ["--state" if "state" in requested and "conntrack" not in requested else "--ctstate", states]
    if args["src_range"] or args["dst_range"]:
        rule.load_extension("iprange", "iprange" not in requested)
        rule.add("--src-range", args["src_range"])
        rule.add("--dst-range", args["dst_range"])
    if args["match_set"]:
        rule.load_extension("set", "set" not in requested)
        rule.add("--match-set", args["match_set"])
        rule.arguments.append(args["match_set_flags"])
    rule.load_extension("limit", (args["limit"] or args["limit_burst"]) and "limit" not in requested)
    rule.add_verbatim("--limit", args["limit"])
    rule.add_verbatim("--limit-burst", args["limit_burst"])
    rule.load_extension("owner", (args["uid_owner"] or args["gid_owner"]) and "owner" not in requested)
    rule.add("--uid-owner", args["uid_owner"])
    rule.add("--gid-owner", args["gid_owner"])
    rule.add_verbatim("--reject-with", args["reject_with"])


def rule_arguments(args, version):
    """Return the rule's arguments, starting with `-w SECONDS` if `wait` is set. Raises ValueError."""
    rule = Rule()
    add_basic_conditions(rule, args)
    add_target(rule, args)
    add_packet_conditions(rule, args)
    add_extension_conditions(rule, args)
    rule.add("--icmpv6-type" if version == "ipv6" else "--icmp-type", args["icmp_type"])
    if args["comment"] is not None:
        rule.load_extension("comment", "comment" not in args["match"])
        rule.arguments += ["--comment", args["comment"]]
    return rule.arguments


_CANNOT_LOOK = 4  # the exit status if another program holds the lock, which says nothing about the rules


class Tables:
    """Runs iptables or ip6tables on the task's table and chain."""

    def __init__(self, module, program):
        """Find the program; raises ModuleFailed."""
        self.module = module
        self.args = module.args
        self.program = module.find_program(program, required=True)

    def call(self, action, rest=(), check=True, chain=True):
        """Run the program with `action`, such as `-A`, and the arguments `rest`. Return (rc, stdout)."""
        argv = [self.program, "-t", self.args["table"], action]
        if chain and self.args["chain"]:
            argv.append(self.args["chain"])
        rc, out, err = self.module.run_command(argv + list(rest))
        if rc == _CANNOT_LOOK or (check and rc != 0):
            command_line = " ".join(argv + list(rest))
            self.module.fail((err or out).strip(), rc=rc, cmd=command_line, stdout=out, stderr=err)
        return rc, out

    def list_chain(self, check=True):
        """List the chain; return (rc, stdout)."""
        return self.call("-L", ["--numeric"] if self.args["numeric"] else [], check=check)

    def policy(self):
        """Return the policy of the chain, or None for a user-defined chain."""
        head = self.list_chain()[1].splitlines()[0]
        return head.split("(policy ", 1)[1].split()[0].rstrip(")") if "(policy " in head else None

    def has_chain(self):
        """Whether the chain exists."""
        return self.list_chain(check=False)[0] == 0

    def has_rule(self, arguments):
        """Whether the rule exists."""
        return self.call("-C", arguments, check=False)[0] == 0


def set_policy(tables, policy):
    """Set the chain's policy; return whether that changes it."""
    current = tables.policy()
    if current is None:
        tables.module.fail("the chain %s is not built in, so it cannot have a policy" % tables.args["chain"])
    if current != policy and not tables.module.check_mode:
        tables.call("-P", [policy])
    return current != policy


def manage_chain(tables):
    """Make or remove the chain itself; return whether that changes anything."""
    present = tables.args["state"] == "present"
    if tables.has_chain() == present:
        return False
    if not tables.module.check_mode:
        tables.call("-N" if present else "-X")
    return True


def manage_rule(tables, arguments):
    """Add or remove the rule; return whether that changes anything."""
    args = tables.args
    present = args["state"] == "present"
    chain_created = False
    if args["chain_management"] and present and not tables.has_chain():
        chain_created = True
        if tables.module.check_mode:
            return True
        tables.call("-N")
    if tables.has_rule(arguments) == present:
        return chain_created
    if tables.module.check_mode:
        return True
    if not present:
        tables.call("-D", arguments)
    elif args["action"] == "insert":
        tables.call("-I", ([args["rule_num"]] if args["rule_num"] else []) + arguments)
    else:
        tables.call("-A", arguments)
    return True


def refused_nulls(module):
    """Return the null options without which the task would act on more than was meant, or make a useless rule."""
    args = module.args
    if args["flush"]:
        needed = ["chain"]
    elif args["policy"] or args["state"] == "absent":  # a rule that was made without its condition can be removed
        needed = []
    else:
        needed = [name for name in args if name not in _MAY_BE_NULL]
        makes_only_chain = args["chain_management"] and not any(name in module.raw_args for name in needed)
        if not makes_only_chain and all(args[name] is None for name in _TARGETS):
            needed += _TARGETS
    return [name for name in needed if module.raw_args.get(name, "") is None]


def run(module):
    """Bring rule, chain or policy into the wanted state."""
    args = module.args
    empty = sorted(name for name, value in args.items() if value == "" and name not in _MAY_BE_EMPTY)
    empty += refused_nulls(module)
    if empty:
        module.fail("%s cannot be empty: leave the option out, or pass omit" % ", ".join(empty))
    if (args["log_prefix"] is not None or args["log_level"] is not None) and args["jump"] not in (None, "LOG"):
        module.fail("log_prefix and log_level need jump=LOG, not jump=%s" % args["jump"])
    result = {
        name: args[name] for name in ("chain", "chain_management", "flush", "ip_version", "state", "table", "wait")
    }
    result["changed"] = False
    try:
        arguments = rule_arguments(args, args["ip_version"])
    except ValueError as error:
        module.fail(str(error))
    rule_without_wait = arguments[2:] if args["wait"] is not None else arguments
    result["rule"] = " ".join(rule_without_wait)
    for program in PROGRAMS[args["ip_version"]]:
        tables = Tables(module, program)
        if args["flush"]:
            result["changed"] = True
            if not module.check_mode:
                tables.call("-F")
        elif args["policy"]:
            result["changed"] = set_policy(tables, args["policy"]) or result["changed"]
        elif not rule_without_wait:
            if args["chain_management"]:
                result["changed"] = manage_chain(tables) or result["changed"]
            elif not tables.has_chain() and args["state"] == "present":
                text = "there is no chain %s in the table %s" % (args["chain"], args["table"])
                module.fail(text, lacks=("chain", args["chain"]))
        else:
            rule = rule_arguments(args, "ipv6" if program == "ip6tables" else "ipv4")
            result["changed"] = manage_rule(tables, rule) or result["changed"]
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
