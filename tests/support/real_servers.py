"""A real pulp-ansible, on which Galaxy NG and Automation Hub are built, and a real Gitea. Both listen on loopback.

`.ci/setup` installs Gitea, and `.ci/setup all` pulp too. It names their directories in PYPLAY_GITEA and PYPLAY_PULP.
"""

from __future__ import annotations

import base64
import os
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import postgres
import pytest
import urllib3
from waiting import wait_until

USER, PASSWORD = "owner", "the-password"
_LOGIN = urllib3.make_headers(basic_auth=f"{USER}:{PASSWORD}")
_START_SECONDS = 240

# The importer's linters are slow, and can fetch what a collection depends on.
_IMPORTER = "[galaxy-importer]\nRUN_ANSIBLE_DOC = False\nRUN_ANSIBLE_LINT = False\nCHECK_CHANGELOG = False\n"
_GITEA = """
RUN_USER = {user}
WORK_PATH = {top}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DOMAIN = 127.0.0.1
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[api]
MAX_RESPONSE_ITEMS = 2
[security]
INSTALL_LOCK = true
PASSWORD_HASH_ALGO = pbkdf2$1000$32
[cron]
ENABLED = false
[cron.update_checker]
ENABLED = false
[actions]
ENABLED = false
"""


def _installed(variable):
    if not os.environ.get(variable):
        pytest.skip(f"{variable} is not set; `.ci/setup all` installs that server")
    return Path(os.environ[variable])


def _free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


@contextmanager
def _daemon(words, log, **options):
    with log.open("ab") as out:
        process = subprocess.Popen(
            words, stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True, **options
        )
    try:
        yield
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class _Service:
    def __init__(self, url):
        self.url = url

    def call(self, method, path, body=None, **options):
        """Make a request as the administrator, and return its JSON."""
        options |= {"headers": _LOGIN, "retries": False, "timeout": 60}
        with urllib3.PoolManager() as pool:
            answer = pool.request(method, self.url + path, json=body, **options)
        assert answer.status < 300, (path, answer.status, answer.data[:2000])
        return answer.json() if answer.data else None

    def wait(self, is_ready, log):
        def answers():
            with suppress(urllib3.exceptions.HTTPError):
                return is_ready()
            return False

        assert wait_until(answers, _START_SECONDS), log.read_text()


class Pulp(_Service):
    """A pulp-ansible. Each *hub* is a repository with a Galaxy API of its own."""

    def add_hub(self, name):
        """Create an empty hub, and return the URL of its API."""
        repository = self.call("POST", "/pulp/api/v3/repositories/ansible/ansible/", {"name": name})["pulp_href"]
        distribution = {"name": name, "base_path": name, "repository": repository}
        self._finish(self.call("POST", "/pulp/api/v3/distributions/ansible/ansible/", distribution))
        return f"{self.url}/pulp_ansible/galaxy/{name}/api/"

    def add_role(self, hub, name, version, archive):
        artifact = self.call("POST", "/pulp/api/v3/artifacts/", fields={"file": ("role", archive.read_bytes())})
        namespace, short = name.split(".")
        role = {"namespace": namespace, "name": short, "version": version, "artifact": artifact["pulp_href"]}
        units = [self.call("POST", "/pulp/api/v3/content/ansible/roles/", role)["pulp_href"]]
        (repository,) = self.call("GET", f"/pulp/api/v3/repositories/ansible/ansible/?name={hub}")["results"]
        self._finish(self.call("POST", f"{repository['pulp_href']}modify/", {"add_content_units": units}))

    def _finish(self, started):
        assert wait_until(lambda: self.call("GET", started["task"])["finished_at"], _START_SECONDS)
        task = self.call("GET", started["task"])
        assert task["state"] == "completed", task


@contextmanager
def pulp():
    """Yield a `Pulp` with a database of its own."""
    programs = _installed("PYPLAY_PULP")
    with postgres.server() as database, tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        top, api, content = Path(name), f"127.0.0.1:{_free_port()}", f"127.0.0.1:{_free_port()}"
        connection = {"NAME": "postgres", "USER": "test", "HOST": database.rpartition("=")[2]}
        settings = {
            "ANALYTICS": False,
            "SECRET_KEY": os.urandom(25).hex(),
            "DATABASES": {"default": {"ENGINE": "django.db.backends.postgresql", **connection}},
            "DB_ENCRYPTION_KEY": f"{top}/key",
            "PASSWORD_HASHERS": ["django.contrib.auth.hashers.MD5PasswordHasher"],  # each request has the password
            "CONTENT_ORIGIN": f"http://{content}",
            "ANSIBLE_API_HOSTNAME": f"http://{api}",
            "MEDIA_ROOT": f"{top}/media",
            "STATIC_ROOT": f"{top}/static",
            **dict.fromkeys(("DEPLOY_ROOT", "WORKING_DIRECTORY", "FILE_UPLOAD_TEMP_DIR"), name),
        }
        (top / "settings.py").write_text("".join(f"{key} = {value!r}\n" for key, value in settings.items()))
        (top / "key").write_bytes(base64.urlsafe_b64encode(os.urandom(32)))
        (top / "importer.cfg").write_text(_IMPORTER)
        environ = {"PATH": f"{programs}:/usr/bin:/bin", "HOME": name, "LANG": "C.UTF-8"}
        environ |= {"PULP_SETTINGS": f"{top}/settings.py", "GALAXY_IMPORTER_CONFIG": f"{top}/importer.cfg"}
        options = {"cwd": top, "env": environ | {"DJANGO_SUPERUSER_PASSWORD": PASSWORD}}
        for words in (["migrate"], ["createsuperuser", "--no-input", "--username", USER, "--email", "a@example.org"]):
            done = subprocess.run(["pulpcore-manager", *words], capture_output=True, text=True, check=False, **options)
            assert done.returncode == 0, done.stdout + done.stderr
        for words in (["pulpcore-api", "--bind", api], ["pulpcore-content", "--bind", content], ["pulpcore-worker"]):
            stack.enter_context(_daemon(words, top / "log", **options))
        server, parts = Pulp(f"http://{api}"), ("online_workers", "online_content_apps")
        server.wait(lambda: all(map(server.call("GET", "/pulp/api/v3/status/").get, parts)), top / "log")
        yield server


class Gitea(_Service):
    """A Gitea, whose pages have two items. `url` is that of its API."""

    def new_token(self):
        token = {"name": os.urandom(4).hex(), "scopes": ["read:repository", "read:organization"]}
        return self.call("POST", f"/users/{USER}/tokens", token)["sha1"]

    def commit(self, repository, files, **branches):
        """Add `files` to a repository, and return the commit. `branches` are `branch` and `new_branch`."""
        changes = [
            {"operation": "create", "path": path, "content": base64.b64encode(text.encode()).decode()}
            for path, text in files.items()
        ]
        return self.call("POST", f"/repos/{repository}/contents", {"files": changes, **branches})["commit"]["sha"]


@contextmanager
def gitea():
    """Yield a `Gitea`."""
    programs = _installed("PYPLAY_GITEA")
    user = "nobody" if os.geteuid() == 0 else None  # it refuses to run as root
    with tempfile.TemporaryDirectory() as name:
        top, port = Path(name), _free_port()
        (top / "app.ini").write_text(_GITEA.format(user=user or pwd.getpwuid(os.geteuid()).pw_name, top=top, port=port))
        for path in (top, top / "app.ini") if user else ():
            shutil.chown(path, user)
        options = {"cwd": top, "user": user, "env": {"PATH": f"{programs}:/usr/bin:/bin", "HOME": name}}
        command = [programs / "gitea", "--config", top / "app.ini"]
        account = ["--username", USER, "--password", PASSWORD, "--email", "a@example.org"]
        for words in (["migrate"], ["admin", "user", "create", "--admin", *account]):
            done = subprocess.run([*command, *words], capture_output=True, text=True, check=False, **options)
            assert done.returncode == 0, done.stdout + done.stderr
        with _daemon([*command, "web"], top / "log", **options):
            server = Gitea(f"http://127.0.0.1:{port}/api/v1")
            server.wait(lambda: server.call("GET", "/version"), top / "log")
            yield server
