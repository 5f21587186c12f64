"""A directory with a playset file, an inventory and a git repository."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from textwrap import dedent
from types import SimpleNamespace

import yaml
from starts import PYPLAY, run_command
from web import Server, serving

from pyplay.playset.project import PlaysetRequest, Project
from pyplay.playset.values import for_display
from pyplay.run.request import Caller

TEMPLATE = {"name": "app-{{ n }}", "playbook": "app/site.yml", "hosts": "h1"}
INVENTORY = f"""
    [region_eu]
    h[1:2]
    [region_us]
    h3 size=3
    [region_eu:vars]
    labels={{"tier": "gold"}}
    ansible_password=hunter2
    zone=west
    [all:vars]
    ansible_connection=local
    ansible_python_interpreter={sys.executable}
"""


def numbered(*numbers, **more):
    return {"list": [{"n": number, **more} for number in numbers]}


class Site:
    def __init__(self, root):
        self.root = root
        self.environ = {
            "HOME": str(root),
            "PATH": os.environ["PATH"],
            "PYPLAY_KEY": "k" * 32,
            "ANSIBLE_INVENTORY": "hosts.ini",
        }
        self.write({"hosts.ini": INVENTORY, "app/site.yml": "[]"})

    def write(self, files):
        for name, text in files.items():
            path = self.root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(dedent(text))
            path.chmod(0o755 if text.startswith("#!") else 0o644)

    def git(self, *words):
        return subprocess.check_output(
            ["git", "-C", self.root / "repo", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], text=True
        ).strip()

    def commit(self, files):
        self.write({f"repo/{name}": text for name, text in files.items()})
        if not (self.root / "repo/.git").exists():
            self.git("init", "-qb", "main")
        self.git("add", "-A")
        self.git("commit", "-qm", "change", "--allow-empty")

    def define(self, *generators, template=None, name="shop", **keys):
        playset = {"name": name, "generators": list(generators), "template": TEMPLATE | (template or {}), **keys}
        self.write({"playset.yml": yaml.safe_dump({"playsets": [playset]}, sort_keys=False)})

    def open(self, **params):
        return Project(PlaysetRequest.of({"file": "playset.yml", "inventory": ("hosts.ini",), **params}), Caller())

    def reconcile(self, **params):
        """Generate, render and compare in this process, and store the result."""
        with self.open(**params) as project:
            result = project.reconcile(project.playsets[0])
            self.rollout = project.stores[result.playset.name].change(lambda rollout: result.enter(rollout, 1))
            return result

    def generate(self, generator, **params):
        """Return the parameter sets of a generator."""
        self.define(generator, template={"name": "a{{ 1000000000000 | random }}"})
        return [for_display(each.spec["parameters"]) for each in self.reconcile(**params).applications.values()]

    def start(self, line):
        return subprocess.Popen(
            [*PYPLAY, *line.split()],
            cwd=self.root,
            env=self.environ,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )

    def run(self, line, code=0):
        done = run_command([*PYPLAY, *line.split()], cwd=self.root, env=self.environ)
        output = done.stdout + done.stderr
        assert done.returncode == code, output
        return output

    def status(self, code=0):
        steps = json.loads(self.run("playset status --json", code))["steps"]
        return {each["name"]: each for step in steps for each in step["applications"]}


def read_until(process, text):
    """Return the output of a process up to the first line that holds `text`."""
    output = ""
    for line in process.stdout:
        output += line
        if text in line:
            return output
    raise AssertionError(output)


@contextmanager
def answering(answer):
    """Yield the URL of a server and the list of its requests. `answer` returns a status, a document and headers."""
    requests = []

    class Handler(BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            requests.append(SimpleNamespace(path=self.path, token=self.headers["Authorization"], body=body))
            status, document, headers = answer(requests[-1])
            self.send_response(status)
            for name, value in headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(json.dumps(document).encode())

        def do_POST(self):
            self.do_GET()

    server = Server(("127.0.0.1", 0), Handler)
    with serving(server):
        yield f"http://127.0.0.1:{server.server_port}", requests
