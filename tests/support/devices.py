"""Stand-ins for network devices, served by a thread of the test: the example's switches, with faults."""

from __future__ import annotations

import asyncio
import json
import os
import threading
from functools import partial
from textwrap import dedent, indent

import asyncssh
from network import switches

COLLECTIONS = os.environ.get("PYPLAY_NETWORK_COLLECTIONS", "")
"""A directory with `ansible_collections`. `.ci/setup` names those that the tests need."""


class Switch(switches.Switch):
    """`heard` are the lines that it has received, and `answers` replace its own: texts, or functions of a shell."""

    def __init__(self, name):
        super().__init__(name)
        self.logins, self.heard, self.answers = 0, [], {}
        self.writes = []  # of the stand-ins in `vendors`


class Shell(switches.Shell):
    async def serve(self):
        self.switch.logins += 1
        if greeting := self.switch.answers.get(""):
            await greeting(self)
        await super().serve()

    async def answer(self, line):
        self.switch.heard.append(line)
        answer = self.switch.answers.get(line, partial(switches.Shell.answer, line=line))
        return answer if isinstance(answer, str) else await answer(self)


class Rack:
    """Devices in the group `all` of the command line `pyplay`."""

    def __init__(self, pyplay):
        self.pyplay, self.hosts, self._servers, self._logins = pyplay, {}, [], []
        self._loop, self._key = asyncio.new_event_loop(), asyncssh.generate_private_key("ssh-ed25519")
        self._thread = threading.Thread(target=self._loop.run_forever)
        pyplay.environ |= {"ANSIBLE_COLLECTIONS_PATH": COLLECTIONS, "ANSIBLE_INVENTORY": "hosts.json"}

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._wait_for(self._close())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    async def _close(self):
        for server in self._servers:
            server.close()
        for login in self._logins:  # ansible-core's daemon keeps its own after the run
            login.abort()
            await login.wait_closed()
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    def _wait_for(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    def add(self, name="sw1", server=(), shell=Shell, **variables):
        """Start a switch. `server` are options of asyncssh, and `variables` lack the prefix `ansible_`."""
        switch = Switch(name)

        async def start():
            return await switches.listen(switch, 0, self._key, shell, acceptor=self._logins.append, **dict(server))

        self._servers.append(self._wait_for(start()))
        usual = {
            "port": self._servers[-1].get_port(),
            "connection": "ansible.netcommon.network_cli",
            "network_os": "cisco.ios.ios",
            "become": True,
            "become_method": "enable",
            "become_password": switches.ENABLE_PASSWORD,
            "host_key_checking": False,
            "buffer_read_timeout": 0.001,  # the silence after each prompt
            "ssh_common_args": "-F none -o UserKnownHostsFile=/dev/null",
        }
        self.describe(name, **usual | variables)
        return switch

    def describe(self, name, **variables):
        """Put a device into the inventory."""
        values = {"host": "127.0.0.1", "user": switches.USER, "password": switches.PASSWORD, **variables}
        self.hosts[name] = {f"ansible_{key}": value for key, value in values.items() if value is not None}
        self.pyplay.write({"hosts.json": json.dumps({"all": {"hosts": self.hosts}})})

    def client(self, name):
        """Return the arguments that choose the `built-in` or the `system` SSH client."""
        self.pyplay.write({"own-ssh": '#!/bin/sh\nexec ssh "$@"\n'})
        return ("-e", f"ansible_ssh_executable={self.pyplay.root}/own-ssh") if name == "system" else ()

    def write(self, tasks, **keywords):
        """Write `site.yml`, a play for all devices with the YAML list `tasks`."""
        head = "".join(f"  {key}: {value}\n" for key, value in ({"gather_facts": False} | keywords).items())
        self.pyplay.write({"site.yml": f"- hosts: all\n{head}  tasks:\n{indent(dedent(tasks), '    ')}"})

    def play(self, tasks, *words, code=0, **keywords):
        """Run `tasks`, and return all output."""
        self.write(tasks, **keywords)
        return self.run("site.yml", *words, code=code)

    def run(self, *words, code=0):
        """Run pyplay, and return all output. `code` None stands for any failure."""
        done = self.pyplay(*words)
        assert done.code != 0 if code is None else done.code == code, done.out + done.err
        return done.out + done.err
