"""Three local hosts whose tasks append to a log, and runs on them that stop."""

from __future__ import annotations

import subprocess
import sys
from contextlib import contextmanager

import yaml
from starts import PYPLAY
from waiting import wait_until

RUN = ("-i", "hosts", "site.yml")
FRAGILE = "test ! -e bad-{{ inventory_hostname }}{{ item }} && echo {{ inventory_hostname }} {{ item }} >> log"
"""A loop's command, which fails while a file `bad-HOSTITEM` exists."""


def say(text, **keywords):
    return {"name": text, "shell": f"echo {{{{ inventory_hostname }}}} {text} >> log", **keywords}


def gate(name="gate", **keywords):
    """A task that fails on the hosts for which a file `broken-HOST` exists."""
    return {"name": name, "shell": "test ! -e broken-{{ inventory_hostname }}", **keywords}


def play(*tasks, **keywords):
    return {"hosts": "all", "gather_facts": False, "tasks": list(tasks), "handlers": [say("restart")], **keywords}


class Site:
    def __init__(self, pyplay):
        self.pyplay, self.root = pyplay, pyplay.root
        self.state = self.root / "home/.local/state/pyplay"
        variables = f"ansible_connection=local ansible_python_interpreter='{sys.executable}'"
        pyplay.write({"hosts": "".join(f"{host} {variables}\n" for host in "abc")})

    def write(self, *plays, name="site.yml"):
        self.pyplay.write({name: yaml.safe_dump(list(plays), sort_keys=False)})

    def stop(self, *plays, broken="a", words=(), **environ):
        """Run `plays` until the `broken` hosts fail, mend those, and forget the log."""
        self.write(*plays)
        for host in broken:
            (self.root / f"broken-{host}").touch()
        done = self.pyplay(*RUN, *words, **environ)
        assert done.code == 2, done
        self.mend()
        self.first_log = self.log()
        return done

    def mend(self):
        for path in self.root.glob("broken-*"):
            path.unlink()

    def resume(self, *words, **environ):
        done = self.pyplay("resume", *words, **environ)
        assert done.code == 0, done
        return done

    def refusal(self, *words, **environ):
        done = self.pyplay("resume", *words, **environ)
        assert (done.code, self.log()) == (1, {}), done
        return done.err

    def log(self):
        """Return what each host has logged since the last call."""
        path, by_host = self.root / "log", {}
        for line in path.read_text().splitlines() if path.exists() else ():
            by_host.setdefault(line[0], []).append(line[2:])
        path.unlink(missing_ok=True)
        return by_host

    def files(self, directory):
        return sorted(self.state.glob(f"{directory}/*"))

    @contextmanager
    def waiting(self, *words):
        """Yield a run of the playbook once a task has made the file `waiting`."""
        with subprocess.Popen(
            [*PYPLAY, *RUN, *words], cwd=self.root, env=self.pyplay.environ, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        ) as process:  # fmt: skip
            try:
                assert wait_until((self.root / "waiting").exists)
                yield process
            finally:
                (self.root / "go").touch()
