"""Pods: `kubectl exec`, `oc exec`. Source: `kubectl exec --help`, `kubectl options`."""

import json
import os
import shlex
from functools import partial

from pyplay.base.config.setting import SettingKind
from pyplay.transport.connection.containers.base import PRIVATE_FILE, CommandPrefix, Engine, EngineTarget, option

KUBECONFIG_USER = "pyplay"
"""The name of the user in the private configuration file."""

_FLAGS_BY_OPTION = {
    "namespace": "--namespace",
    "context": "--context",
    "server": "--server",
    "ca_cert": "--certificate-authority",
    "client_cert": "--client-certificate",
    "client_key": "--client-key",
}


def enter(target: EngineTarget, *, program: str) -> CommandPrefix:
    """Return `kubectl … exec -i POD … --`.

    The token and password are kept off the world-readable command line. They go into a user entry of a private
    configuration file, which is added to KUBECONFIG.
    """
    options = target.options
    login = {key: options[key] for key in ("token", "username", "password") if options.get(key)}
    environment = {key: str(value) for key, value in json.loads(options.get("local_env_vars") or "{}").items()}
    kubeconfig = options.get("kubeconfig") or environment.get("KUBECONFIG") or os.environ.get("KUBECONFIG")
    if login:
        environment["KUBECONFIG"] = f"{kubeconfig or os.path.expanduser('~/.kube/config')}:{PRIVATE_FILE}"  # noqa: PTH111  # text
    argv = [
        program,
        *target.option_flags(**_FLAGS_BY_OPTION),
        *([f"--kubeconfig={options['kubeconfig']}"] if options.get("kubeconfig") and not login else []),
        *([f"--user={KUBECONFIG_USER}"] if login else []),
        *(["--insecure-skip-tls-verify=true"] if options.get("validate_certs") == "false" else []),
        *shlex.split(options.get("extra_args", "")),
        "exec",
        "-i",
        *(["-t"] if target.pty else []),
        options.get("pod") or target.address,
        *(["-c", options["container"]] if options.get("container") else []),
        "--",
    ]
    return CommandPrefix(
        argv=tuple(argv), environment=environment, private=_private_kubeconfig(login) if login else None
    )


def _private_kubeconfig(login: dict[str, str]) -> str:
    users = [{"name": KUBECONFIG_USER, "user": login}]
    return json.dumps({"apiVersion": "v1", "kind": "Config", "users": users})


def _engine(name: str, names: str, *, password: bool) -> Engine:
    """Describe kubectl or a derivative, which has the same options under its own variable names."""
    var = f"ansible_{name}_"
    password_options = (
        option("username", f"{var}username {var}user", "User to log in as.", env="K8S_AUTH_USERNAME"),
        option("password", f"{var}password", "The user's password.", env="K8S_AUTH_PASSWORD", secret=True),
    )
    return Engine(
        name=name,
        names=frozenset(names.split()),
        prefix_for=partial(enter, program=name),
        mappings=frozenset({"local_env_vars"}),
        takes_user=False,
        options=(
            option("pod", f"{var}pod", "The pod, if it differs from the host name.", env="K8S_AUTH_POD"),
            option("container", f"{var}container", "The container in the pod.", env="K8S_AUTH_CONTAINER"),
            option("namespace", f"{var}namespace", "The pod's namespace.", env="K8S_AUTH_NAMESPACE"),
            option("context", f"{var}context", "The kubeconfig context.", env="K8S_AUTH_CONTEXT"),
            option("kubeconfig", f"{var}kubeconfig {var}config", "The kubeconfig file.", env="K8S_AUTH_KUBECONFIG"),
            option("server", f"{var}host {var}server", "The API server.", env="K8S_AUTH_HOST K8S_AUTH_SERVER"),
            option("extra_args", f"{var}extra_args", "Extra arguments.", env="K8S_AUTH_EXTRA_ARGS"),
            option("ca_cert", f"{var}ssl_ca_cert {var}ca_cert", "Trusted CA certificates.", env="K8S_AUTH_SSL_CA_CERT"),
            option("client_cert", f"{var}cert_file {var}client_cert", "Client certificate.", env="K8S_AUTH_CERT_FILE"),
            option("client_key", f"{var}key_file {var}client_key", "Client key.", env="K8S_AUTH_KEY_FILE"),
            option(
                "validate_certs",
                f"{var}verify_ssl {var}validate_certs",
                "Check the API server's certificate.",
                env="K8S_AUTH_VERIFY_SSL",
                kind=SettingKind.BOOL,
            ),
            option(
                "token", f"{var}token {var}api_key", "A token to log in with.",
                env="K8S_AUTH_TOKEN K8S_AUTH_API_KEY", secret=True,
            ),
            option("local_env_vars", f"{var}local_env_vars", "Environment variables for kubectl, as a mapping."),
            *(password_options if password else ()),
        ),
    )  # fmt: skip


KUBECTL = _engine("kubectl", "kubectl kubernetes.core.kubectl community.kubernetes.kubectl", password=True)
OC = _engine("oc", "oc community.okd.oc", password=False)
