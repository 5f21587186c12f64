"""A network namespace that has only loopback, with the mocks of `services`, and both programs inside it.

`World` starts this file in the namespace, and sends it one line of JSON for each command.
"""

# ruff: noqa: T201  # stdout is the channel to the caller

from __future__ import annotations

import io
import json
import logging
import os
import ssl
import subprocess
import sys
import threading
from functools import cache
from pathlib import Path

HERE = Path(__file__).parent
CLOUDS = os.environ.get("PYPLAY_CLOUDS", "")
CORES = {"2.22": os.environ.get("PYPLAY_ORACLE", ""), "2.16": os.environ.get("PYPLAY_OLD_ORACLE", "")}


class World:
    """Runs `inventory` commands. `home` holds a certificate and its key, as `cert.pem` and `key.pem`."""

    def __init__(self, home: Path) -> None:
        self.home = home
        environment = {
            "HOME": str(home),
            "PATH": os.environ["PATH"],
            "LANG": "C.UTF-8",
            "REACH": os.environ.get("REACH", ""),
            **dict.fromkeys(("REQUESTS_CA_BUNDLE", "AWS_CA_BUNDLE", "SSL_CERT_FILE"), str(home / "cert.pem")),
            "AWS_ENDPOINT_URL": "https://aws.test",
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_MAX_ATTEMPTS": "1",
            "NO_GCE_CHECK": "true",
            "MOTO_EC2_LOAD_DEFAULT_AMIS": "false",
            "ANSIBLE_COLLECTIONS_PATH": f"{CLOUDS}/collections:{os.environ['PYPLAY_ORACLE_COLLECTIONS']}",
            "ANSIBLE_INVENTORY_PLUGINS": str(HERE / "plugins"),
            "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
        }
        self._process = subprocess.Popen(
            ["unshare", "--map-root-user", "--net", "--mount", sys.executable, __file__, CLOUDS],
            env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
        )  # fmt: skip
        assert self._process.stdout.readline(), "the mocks did not start"

    def run(self, program: str, directory: Path, words: list[str], environment: dict[str, str]) -> dict:
        """Run `pyplay` or a version of ansible-core. Return its `code`, `stdout`, `stderr` and `requests`."""
        python = sys.executable if program == "pyplay" else f"{CORES[program]}/python"
        has_settings = (directory / "ansible.cfg").exists() or any(name.startswith("ANSIBLE_") for name in environment)
        server = [python, str(HERE / "warm.py"), program, CLOUDS, "cold" if has_settings and program in CORES else ""]
        request = {"server": server, "directory": str(directory), "words": words, "environment": environment}
        print(json.dumps(request), file=self._process.stdin, flush=True)
        answer = json.loads(self._process.stdout.readline())
        return answer | {name: Path(f"{directory}.{name}").read_text() for name in ("stdout", "stderr")}

    def close(self) -> None:
        self._process.communicate()


def _serve_mocks(home: Path, seen: list[str]) -> None:
    import services  # noqa: PLC0415  # these are found only inside the namespace
    from werkzeug import Request, Response  # noqa: PLC0415
    from werkzeug.serving import make_server  # noqa: PLC0415

    def application(environ, start):
        request = Request(environ)
        seen.append(services.summary(request))
        is_ssm = "AmazonSSM" in request.headers.get("X-Amz-Target", "")
        if request.host in services.AWS_HOSTS and not is_ssm:
            return services.moto()({**environ, "wsgi.input": io.BytesIO(request.get_data())}, start)
        data = (services.systems_manager if is_ssm else services.BY_HOST[request.host])(request)
        headers = {"X-Subject-Token": "dummy-token", "Content-Type": "application/json"}
        return Response(json.dumps(data), 404 if data is None else 200, headers)(environ, start)

    names = [*services.BY_HOST, *services.AWS_HOSTS]
    (home / "hosts").write_text(f"127.0.0.1 localhost {' '.join(names)}\n")
    certificate = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mocks -keyout key.pem -out cert.pem -addext"
    for command in (
        ["ip", "link", "set", "lo", "up"],
        ["mount", "--bind", "hosts", "/etc/hosts"],
        [*certificate.split(), "subjectAltName=" + ",".join(f"DNS:{name}" for name in names)],
    ):
        subprocess.run(command, cwd=home, check=True, capture_output=True)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=home / "cert.pem")
    context.load_cert_chain(home / "cert.pem", home / "key.pem")
    context.verify_mode = ssl.CERT_OPTIONAL
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server("127.0.0.1", 443, application, threaded=True, ssl_context=context)
    threading.Thread(target=server.serve_forever, daemon=True).start()


@cache
def _server(*argv: str) -> subprocess.Popen:
    return subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=Path.home())


def _main() -> None:
    sys.path.append(sys.argv[1])
    seen: list[str] = []
    _serve_mocks(Path.home(), seen)
    fill_moto = cache(sys.modules["services"].fill_moto)
    print("{}", flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        if any("aws_" in word for word in request["words"]):
            fill_moto()
        seen.clear()
        server = _server(*request["server"])
        print(line.strip(), file=server.stdin, flush=True)
        print(json.dumps({"code": int(server.stdout.readline()), "requests": sorted(seen)}), flush=True)


if __name__ == "__main__":
    _main()
