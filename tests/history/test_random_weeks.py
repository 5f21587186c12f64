"""Whatever a team does, a host is `ok` if and only if the newest attempt on it has completed.

Two users have a clone each, with two inventories that both list the hosts `a` and `b`, or take them from one file.
They share a state directory, or in every eighth example a PostgreSQL that is sometimes down.
Only the command line is used.
"""

import json
import shutil
from contextlib import nullcontext
from random import Random

import postgres
import pytest
from seeds import seeds

USERS, STAGES, HOSTS = ("ann", "bob"), ("production", "staging"), ("a", "b")
STEPS = 4
PLAYBOOK = """
    - hosts: localhost
      vars: {pyplay_moved: MOVES}
      tasks:
        - command: test {{ ending }} != build
    - hosts: all
      serial: 1
      vars:
        fate: "{{ ending if inventory_hostname == victim else 'ok' }}"
      tasks:
        - import_tasks: {file: "{{ 'missing' if ending == 'unloadable' else 'configure' }}.yml"}
        - {command: "false", when: fate == 'failed'}
        - {command: "false", when: fate == 'ignored', ignore_errors: true}
        - {block: [command: "false"], rescue: [debug: ], when: fate == 'rescued'}
        - {ping: , vars: {ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1}, when: fate == 'unreachable'}
        - {command: "true", notify: Nobody, when: fate == 'error'}
        - shell: pid=$(cat {{ top }}/pid); kill -{{ fate }} $pid; while kill -0 $pid; do sleep 0.05; done
          when: fate in ('INT', 'TERM', 'HUP', 'KILL')
"""
CONFIGURE = """
    - copy: {dest: "{{ top }}/{{ stage }}-{{ inventory_hostname }}", content: "{{ step }}"}
      when: blind is undefined
"""
COMPLETING = ("ok", "ignored", "rescued")
BEFORE_ANY_HOST = ("build", "unloadable")
AT_THE_VICTIM = ("failed", "unreachable", "error", "INT", "TERM", "HUP", "KILL")
ADDRESSES = (
    {"host_vars/a.yml": "ansible_host: 127.0.0.N", "host_vars/b.yml": "ansible_host: 127.0.1.N"},
    {"hosts": "a ansible_host=127.0.0.N\nb ansible_host=127.0.1.N"},
    {"group_vars/all.yml": "ansible_host: 127.0.0.1\nansible_port: 220N"},
    {"group_vars/all.yml": "ansible_host: '127.0.0.{{ number }}'\nnumber: N"},
    {},
)


def completes(host, ending, victim):
    """The model. Hosts run one after the other, and the first that does not complete ends the run."""
    return ending in COMPLETING or (ending in AT_THE_VICTIM and host < victim)


class Team:
    def __init__(self, pyplay, random, url):
        self.pyplay, self.random, self.url, self.top = pyplay, random, url, pyplay.root
        self.is_ok = {stage: dict.fromkeys(HOSTS, False) for stage in STAGES}
        self.names, self.story, self.user = ["site0.yml"], [], USERS[0]
        self.misspelt = set()  # where a plain run has notified the missing handler, which outlasts a success
        files = {
            ".git/config": '[remote "origin"]\nurl = https://git.example.com/ops.git',
            "ansible.cfg": "[defaults]\ngathering = explicit\ntransport = local\nvault_password_file = note-pid",
            "note-pid": f"#!/bin/sh\necho $PPID > {self.top}/pid; echo unused-password",
            "configure.yml": CONFIGURE,
            "site0.yml": PLAYBOOK.replace("MOVES", "[]"),
        }
        inventory = {"hosts": "a\nb"} | random.choice(ADDRESSES)
        self.common = random.choice([(), ("-i", "hosts")])
        files["hosts"] = "a\nb"
        for number, stage in enumerate(STAGES, 2):
            files |= {f"{stage}/{name}": text.replace("N", str(number)) for name, text in inventory.items()}
        self.write(files)
        pyplay.environ |= {
            "PYPLAY_KEY": "the-key-that-the-whole-team-shares",
            "PYPLAY_LEDGER_URL": f"{self.top}/ledger",
        }
        pyplay.environ |= {"PYPLAY_HISTORY_URL": url} if url else {}

    def write(self, files):
        self.pyplay.root = self.top
        self.pyplay.write({f"{user}/{name}": text for user in USERS for name, text in files.items()})

    def state_of(self, user):
        return self.top / "state" / (user if self.url else "all")

    def call(self, user, *words):
        self.pyplay.root = self.top / user
        return self.pyplay(*words, XDG_STATE_HOME=str(self.state_of(user)))

    def start(self, command, stage, hosts, ending="ok", victim=""):
        variables = {"top": str(self.top), "stage": stage, "step": len(self.story), "ending": ending, "victim": victim}
        words = [*command, self.names[-1], *self.common, "-i", stage, "-l", ",".join(["localhost", *hosts])]
        words += ["--workspace", stage] if {"apply", "plan", "destroy"} & {*command} else []
        done = self.call(self.user, *words, "-e", json.dumps(variables))
        self.story.append(f"{self.user}: {' '.join(words)}: {ending} at {victim}, exit code {done.code}")
        return done

    def attempt(self, stage, hosts):
        command = self.random.choice([(), (), ("apply", "--auto-approve")])
        ending = self.random.choice(self.random.choice([COMPLETING, BEFORE_ANY_HOST, AT_THE_VICTIM, AT_THE_VICTIM]))
        # An apply meets these while it plans, where the hosts do not wait for each other.
        victim = hosts[0] if command and ending in ("error", "unreachable") else self.random.choice(hosts)
        done = self.start(command, stage, hosts, ending, victim)
        assert (done.code == 0) == (ending in COMPLETING), done
        self.is_ok[stage] |= {host: completes(host, ending, victim) for host in hosts}
        if ending == "error" and not command:
            self.misspelt.add((stage, victim))
        return ending

    def succeed(self, stage, hosts, command=()):
        done = self.start(command, stage, hosts)
        assert done.code == 0, done
        self.is_ok[stage] |= dict.fromkeys(hosts, True)

    def succeed_elsewhere(self, stage, hosts):
        """The command line sends the run to other machines, so it says nothing about these."""
        done = self.start(("-e", "ansible_host=127.0.0.99"), stage, hosts)
        assert done.code == 0, done

    def fail_and_succeed_elsewhere(self, stage, hosts):
        self.start((), stage, hosts, "failed", hosts[0])
        self.is_ok[stage] |= dict.fromkeys(hosts, False)
        self.succeed_elsewhere(stage, hosts)

    def preview(self, stage, hosts):
        self.start(self.random.choice([("--check",), ("plan",)]), stage, hosts, "unreachable", hosts[-1])

    def revert(self, stage, hosts):
        self.succeed(stage, hosts, ("apply", "--auto-approve"))
        if self.random.random() < 0.5:
            done = self.start(("destroy", "--auto-approve"), stage, hosts)
        else:
            done = self.call(
                self.user, "undo", "last", *self.common, "-i", stage, "--workspace", stage, "--auto-approve"
            )
            self.story.append("undo")
        assert done.code == 0, done
        self.is_ok[stage] |= dict.fromkeys(hosts, False)

    def overlook_drift(self, stage, hosts):
        self.succeed(stage, hosts, ("apply", "--auto-approve"))
        (self.top / f"{stage}-{hosts[0]}").write_text("edited")
        done = self.call(self.user, "drift", *self.common, "-i", stage, "-l", hosts[0], "--workspace", stage)
        assert done.code == 2, done
        self.succeed(stage, hosts, (*self.random.choice([(), ("apply", "--auto-approve")]), "-e", "blind=1"))
        self.is_ok[stage][hosts[0]] = False

    def refuse(self, stage, hosts):
        """Apply a saved plan a second time."""
        self.start(("plan", "-o", "saved"), stage, hosts)
        assert [self.call(self.user, "apply", "saved").code == 0 for _ in range(2)] == [True, False]
        self.is_ok[stage] |= dict.fromkeys(hosts, True)

    def rename(self, stage, hosts):
        for user in USERS:
            (self.top / user / self.names[-1]).unlink()
        self.names.append(f"site{len(self.names)}.yml")
        moves = [{"from": f"stack:{old}", "to": f"stack:{self.names[-1]}"} for old in self.names[:-1]]
        self.write({self.names[-1]: PLAYBOOK.replace("MOVES", json.dumps(moves))})
        self.succeed(stage, hosts)

    def attempt_in_an_outage(self, stage, hosts):
        with postgres.stopped(self.url):
            self.attempt(stage, hosts)
        self.story.append("the database was down")

    def attempt_in_a_job(self, stage, hosts):
        """A job's disk is thrown away. After `kill -9`, there is no evidence for any host."""
        if self.attempt(stage, hosts) == "KILL":
            self.is_ok[stage] |= dict.fromkeys(hosts, False)
        shutil.rmtree(self.state_of(self.user))
        self.story.append("its disk is gone")

    def shows_completed(self, stage, row):
        is_owed = (stage, row["host"]) in self.misspelt and row["pending_handlers"] == ["Nobody"]
        return set(row["states"]) <= {"planned", "pending" if is_owed else "ok"}

    def check(self):
        """The last user asks first, and so sends what an outage or `kill -9` has kept back."""
        users = sorted(USERS, key=lambda user: user != self.user)
        for user, stage in zip(users, self.random.sample(STAGES, 2), strict=True):
            done = self.call(user, "status", *self.common, "-i", stage, "-l", "a,b", "--json")
            assert done.code == 0, done
            shown = [(row["host"], self.shows_completed(stage, row)) for row in json.loads(done.out)["rows"]]
            assert shown == [*self.is_ok[stage].items()], "\n".join([*self.story, f"{user} asks about {stage}"])


@pytest.mark.gate_cases("2")
@pytest.mark.parametrize("seed", seeds([*range(3), 80_045], fresh=40))
def test_ok_means_that_the_newest_attempt_has_completed(pyplay, seed):
    random = Random(seed)
    with postgres.server() if seed % 8 == 0 else nullcontext("") as url:
        team = Team(pyplay, random, url)
        actions = [*[team.attempt] * 6, *[team.succeed] * 2, team.preview, team.revert, team.refuse, team.rename]
        actions += [team.succeed_elsewhere, team.fail_and_succeed_elsewhere, team.overlook_drift]
        actions += [team.attempt_in_an_outage, team.attempt_in_a_job] * 3 if url else []
        for stage in STAGES:
            team.succeed(stage, HOSTS)
        for _ in range(STEPS):
            team.user = random.choice(USERS)
            random.choice(actions)(random.choice(STAGES), random.choice([HOSTS, HOSTS, HOSTS[:1], HOSTS[1:]]))
            team.check()
