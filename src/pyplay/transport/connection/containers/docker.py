"""Docker: `docker exec`, also for hosts that use the docker_api plugin. Source: docker-exec(1), docker(1)."""

import json
import shlex

from pyplay.base.config.setting import SettingKind
from pyplay.transport.connection.containers.base import CommandPrefix, Engine, EngineTarget, option

_CLIENT_OPTIONS = {
    "docker_host": "--host",
    "ca_path": "--tlscacert",
    "client_cert": "--tlscert",
    "client_key": "--tlskey",
}


def enter(target: EngineTarget) -> CommandPrefix:
    """Return `docker … exec -i … CONTAINER`.

    The values in `extra_env` are kept off the command line. `-e NAME` makes docker read each from its own environment.
    """
    options = target.options
    extra: dict[str, object] = json.loads(options.get("extra_env") or "{}")
    argv = [
        "docker",
        *shlex.split(options.get("extra_args", "")),
        *target.option_flags(**_CLIENT_OPTIONS),
        *(["--tls"] if target.flag("tls") else []),
        *(["--tlsverify"] if target.flag("validate_certs") else []),
        "exec",
        "-i",
        *(["-t"] if target.pty else []),
        *(["-u", target.user] if target.user else []),
        *(["--privileged"] if target.flag("privileged") else []),
        *(["-w", options["working_dir"]] if options.get("working_dir") else []),
        *(word for name in extra for word in ("-e", name)),
        target.address,
    ]
    environment = {name: str(value) for name, value in extra.items()}
    if options.get("api_version") not in (None, "", "auto"):
        environment["DOCKER_API_VERSION"] = options["api_version"]
    return CommandPrefix(argv=tuple(argv), environment=environment)


DOCKER = Engine(
    name="docker",
    names=frozenset({"docker", "community.docker.docker", "community.docker.docker_api"}),
    prefix_for=enter,
    hosts=("ansible_docker_host",),
    users=("ansible_docker_user",),
    mappings=frozenset({"extra_env"}),
    options=(
        option(
            "extra_args",
            "ansible_docker_extra_args",
            "Extra arguments for docker itself.",
            ini="docker_connection.extra_cli_args",
        ),
        option("extra_env", "ansible_docker_extra_env", "Environment variables in the container, as a mapping."),
        option(
            "working_dir",
            "ansible_docker_working_dir",
            "The working directory in the container.",
            env="ANSIBLE_DOCKER_WORKING_DIR",
            ini="docker_connection.working_dir",
        ),
        option(
            "privileged",
            "ansible_docker_privileged",
            "Run programs in privileged mode.",
            env="ANSIBLE_DOCKER_PRIVILEGED",
            ini="docker_connection.privileged",
            kind=SettingKind.BOOL,
        ),
        option("docker_host", "ansible_docker_docker_host", "The address of the daemon."),
        option("api_version", "ansible_docker_api_version", "The API version to use."),
        option("ca_path", "ansible_docker_ca_cert ansible_docker_ca_path", "Trusted CA certificates."),
        option("client_cert", "ansible_docker_client_cert", "The client certificate."),
        option("client_key", "ansible_docker_client_key", "The client certificate's key."),
        option("tls", "ansible_docker_tls", "Use TLS.", kind=SettingKind.BOOL),
        option(
            "validate_certs", "ansible_docker_validate_certs", "Check the daemon's certificate.", kind=SettingKind.BOOL
        ),
        option(
            "timeout",
            "ansible_docker_timeout",
            "Connection timeout in seconds.",
            env="ANSIBLE_DOCKER_TIMEOUT",
            ini="docker_connection.timeout",
            kind=SettingKind.FLOAT,
        ),
    ),
)
