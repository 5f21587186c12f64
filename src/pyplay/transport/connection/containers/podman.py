"""Podman and Buildah: `podman exec`, `buildah run`. Source: podman-exec(1), buildah-run(1)."""

import json
import shlex
from collections.abc import Callable

from pyplay.base.config.setting import Setting
from pyplay.transport.connection.containers.base import CommandPrefix, Engine, EngineTarget, option

_ESCALATIONS = {"sudo": ("sudo", "-n"), "su": ("su", "root", "-c", 'exec "$0" "$@"')}
_NO_MOUNTS = "pyplay mounts nothing; files are transferred over the connection"


def _command(target: EngineTarget, program: str, *words: str) -> CommandPrefix:
    """Return `program` with its own arguments and `words`. The values of `extra_env` stay off the command line."""
    options = target.options
    extra: dict[str, object] = json.loads(options.get("extra_env") or "{}")
    verb, *rest = words
    argv = (
        options.get("executable") or program,
        *shlex.split(options.get("extra_args", "")),
        verb,
        *(word for name in extra for word in ("--env", name)),
        *rest,
    )
    return CommandPrefix(argv=argv, environment={name: str(value) for name, value in extra.items()})


def enter_podman(target: EngineTarget) -> CommandPrefix:
    """Return `podman … exec -i … CONTAINER`."""
    return _command(
        target,
        "podman",
        "exec",
        "-i",
        *(["-t"] if target.pty else []),
        *(["--user", target.user] if target.user else []),
        *target.option_flags(working_directory="--workdir"),
        target.address,
        *_ESCALATIONS.get(target.options.get("privilege_escalation", ""), ()),
    )


def enter_buildah(target: EngineTarget) -> CommandPrefix:
    """Return `buildah run … CONTAINER --`.

    `--terminal` is always given, because buildah otherwise allocates a terminal whenever its own stdin is one.
    """
    return _command(
        target,
        "buildah",
        "run",
        f"--terminal={str(target.pty).lower()}",
        *(["--user", target.user] if target.user else []),
        *target.option_flags(working_directory="--workingdir"),
        target.address,
        "--",
    )


def _engine(
    name: str, enter: Callable[[EngineTarget], CommandPrefix], *own: Setting, ignored: tuple[Setting, ...] = ()
) -> Engine:
    def configured(key: str, doc: str) -> Setting:
        full = f"{name}_{key}"
        return option(key, f"ansible_{full}", doc, env=f"ANSIBLE_{full.upper()}", ini=f"defaults.{full}")

    return Engine(
        name=name,
        names=frozenset({name, f"containers.podman.{name}"}),
        prefix_for=enter,
        hosts=(f"ansible_{name}_host",),
        mappings=frozenset({"extra_env"}),
        options=(
            configured("executable", "The program to run."),
            configured("extra_args", f"Extra arguments for {name} itself."),
            option("extra_env", f"ansible_{name}_extra_env", "Environment variables in the container, as a mapping."),
            *own,
        ),
        ignored=(
            option(
                "container_timeout",
                f"ansible_{name}_timeout",
                "one command serves the whole run; give tasks a `timeout` instead",
                env=f"ANSIBLE_{name.upper()}_TIMEOUT",
                ini=f"defaults.{name}_timeout",
            ),
            option(
                "mount_detection",
                f"ansible_{name}_mount_detection",
                _NO_MOUNTS,
                env=f"ANSIBLE_{name.upper()}_MOUNT_DETECTION",
            ),
            option("ignore_mount_errors", f"ansible_{name}_ignore_mount_errors", _NO_MOUNTS),
            *ignored,
        ),
    )


_DIRECTORY = "The working directory in the container."
PODMAN = _engine(
    "podman",
    enter_podman,
    option("working_directory", "ansible_podman_working_directory", _DIRECTORY),
    option("privilege_escalation", "ansible_podman_privilege_escalation", "Run every program through sudo or su."),
)
BUILDAH = _engine(
    "buildah",
    enter_buildah,
    option(
        "working_directory", "ansible_buildah_working_directory", _DIRECTORY, env="ANSIBLE_BUILDAH_WORKING_DIRECTORY"
    ),
    ignored=(option("auto_commit", "ansible_buildah_auto_commit", "to make an image, run `buildah commit` in a task"),),
)
