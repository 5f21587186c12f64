"""The engine for reaching the underlying host when pyplay itself runs in a container. Source: nsenter(1)."""

from pyplay.transport.connection.containers.base import ROOT, CommandPrefix, Engine, EngineTarget, option

NAMESPACES = ("--ipc", "--mount", "--net", "--pid", "--uts")


def enter(target: EngineTarget) -> CommandPrefix:
    """Return `nsenter … --target=PID --`. The default is PID 1, whose namespaces are the host's."""
    pid = target.options.get("pid") or "1"
    return CommandPrefix(argv=("nsenter", *NAMESPACES, "--preserve-credentials", f"--target={pid}", "--"))


NSENTER = Engine(
    name="nsenter",
    names=frozenset({"nsenter", "community.docker.nsenter"}),
    prefix_for=enter,
    takes_user=False,
    default_user=ROOT,
    options=(
        option(
            "pid",
            "ansible_nsenter_pid",
            "The process whose namespaces to enter.",
            env="ANSIBLE_NSENTER_PID",
            ini="nsenter_connection.nsenter_pid",
        ),
    ),
)
