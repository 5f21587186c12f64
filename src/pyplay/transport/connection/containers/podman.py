"""Podman and Buildah: `podman exec`, `buildah run`. Source: podman-exec(1), buildah-run(1)."""

from __future__ import annotations

import shlex

from pyplay.transport.connection.containers.base import CommandPrefix, Engine, EngineTarget, option


def enter_podman(target: EngineTarget) -> CommandPrefix:
    """Return `podman … exec -i … CONTAINER`."""
    return CommandPrefix(
        argv=(
            target.options.get("executable") or "podman",
            *shlex.split(target.options.get("extra_args", "")),
            "exec",
            "-i",
            *(["-t"] if target.pty else []),
            *(["--user", target.user] if target.user else []),
            target.address,
        )
    )


def enter_buildah(target: EngineTarget) -> CommandPrefix:
    """Return `buildah run … CONTAINER --`.

    `--terminal` is always given, because buildah otherwise allocates a terminal whenever its own stdin is one.
    """
    return CommandPrefix(
        argv=(
            "buildah",
            "run",
            f"--terminal={str(target.pty).lower()}",
            *(["--user", target.user] if target.user else []),
            target.address,
            "--",
        )
    )


PODMAN = Engine(
    name="podman",
    names=frozenset({"podman", "containers.podman.podman"}),
    prefix_for=enter_podman,
    hosts=("ansible_podman_host",),
    options=(
        option("executable", "ansible_podman_executable", "The program to run.", env="ANSIBLE_PODMAN_EXECUTABLE"),
        option(
            "extra_args",
            "ansible_podman_extra_args",
            "Extra arguments for podman itself.",
            env="ANSIBLE_PODMAN_EXTRA_ARGS",
            ini="defaults.podman_extra_args",
        ),
    ),
)
BUILDAH = Engine(name="buildah", names=frozenset({"buildah", "containers.podman.buildah"}), prefix_for=enter_buildah)
