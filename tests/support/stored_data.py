"""Make and open the data that a release of pyplay has stored.

    python tests/support/stored_data.py RELEASED_PYPLAY tests/compatibility/stored/VERSION.tar.gz

Plans and ledgers hold absolute paths and owners. So every command runs as root in a namespace of its own, in which the
data is mounted at `TOP`.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from textwrap import dedent

from provider_zips import packed

ARCHIVES = Path(__file__).parents[1] / "compatibility" / "stored"
TOP = "/media"
UNSHARE = ("unshare", "--map-root-user", "--mount", "--uts")
VAULT = ("--vault-password-file", "password")
_MACHINE_MARKS = "/etc/machine-id /var/lib/dbus/machine-id /etc/hostid /etc/ssh/ssh_host_*_key.pub"
_ENTER = f"""
mount --bind "$1" {TOP} && cd {TOP}/"$2" && hostname controller || exit 99
for mark in {_MACHINE_MARKS}; do [ ! -e "$mark" ] || mount --bind /dev/null "$mark" || exit 99; done
shift 2; umask 022; exec "$@"
"""

_PLAY = """
    - hosts: web
      gather_facts: false
      vars_files: [secrets.yml]
      vars: {top: /media/host}
      handlers:
        - {name: Reload, shell: "echo reloaded >> {{ top }}/reloads"}
      tasks:
        - {name: Directory, file: {path: "{{ top }}/app", state: directory, mode: "0755"}}
        - name: Configuration
          template: {src: app.conf.j2, dest: "{{ top }}/app/app.conf", mode: "0640"}
          notify: Reload
        - {name: Greeting, copy: {dest: "{{ top }}/motd", content: "managed\\n"}}
        - {name: Hosts, lineinfile: {path: "{{ top }}/hosts", line: "{{ item }}"}, loop: [one, two]}
        - {id: schema, pyplay.builtin.data: {input: "{{ port }}"}}
        - name: Cache
          copy: {dest: "{{ top }}/app/cache", content: ""}
          lifecycle: {replace_triggered_by: [schema]}
"""
_FIRST = """\
        - {name: Notes, copy: {dest: "{{ top }}/app/notes", content: "notes\\n"}}
"""
_SECOND = """\
        - {name: Marker, stat: {path: "{{ top }}/app/initialised"}, register: marker}
        - {name: Initialise, command: "touch {{ top }}/app/initialised", when: not marker.stat.exists}
        - {name: Token, command: echo token, register: token}
        - {name: Save, copy: {dest: "{{ top }}/app/token", content: "{{ token.stdout }} {{ lookup('env', 'COLOUR') }}"}}
"""
_FILES = {
    "host/motd": "original\n",
    "host/hosts": "localhost\n",
    "site/password": "only-for-tests\n",
    "site/ansible.cfg": """
        [defaults]
        inventory = hosts.yml
        vault_password_file = password
        [inventory]
        enable_plugins = one_host
    """,
    "site/hosts.yml": "plugin: one_host\n",
    "site/inventory_plugins/one_host.py": """
        from ansible.plugins.inventory import BaseInventoryPlugin

        class InventoryModule(BaseInventoryPlugin):
            NAME = "one_host"

            def parse(self, inventory, loader, path, cache=True):
                inventory.add_group("web")
                inventory.add_host("web1", group="web")
                inventory.set_variable("web1", "ansible_connection", "local")
    """,
    "site/secrets.yml": "password: open-sesame\n",
    "site/templates/app.conf.j2": "port={{ port }}\npassword={{ password }}\n",
    "site/site.yml": _PLAY + _FIRST,
    "trees/release/app.conf": "port=80\n",
    "trees/release/lib/code": "unpacked\n",
    "trees/origin/code": "committed\n",
    "trees/site.yml": """
        - hosts: localhost
          gather_facts: false
          tasks:
            - {name: Directory, file: {path: /media/host/release, state: directory}}
            - {name: Release, unarchive: {src: release.tar, dest: /media/host/release}}
            - {name: Setting, lineinfile: {path: /media/host/release/app.conf, regexp: ^port=, line: port=81}}
            - {name: Checkout, git: {repo: /media/trees/origin, dest: /media/host/checkout, version: main}}
            - {name: Banner, copy: {dest: /media/host/banner, content: "welcome\\n"}}
            - {name: Warning, lineinfile: {path: /media/host/banner, line: keep out}}
            - {name: Limits, copy: {dest: /media/host/limits, content: "files=1\\n"}}
            - {name: Raise, command: sed -i s/1/2/ /media/host/limits}
    """,
    "facts/ansible.cfg": "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache\nfact_caching_timeout = 0\n",
    "facts/site.yml": "- {hosts: localhost, gather_facts: false, tasks: [set_fact: {rack: [7, north], cacheable: true}]}\n",
    "stopped/hosts": "one\ntwo\n[all:vars]\nansible_connection=local\n",
    "stopped/password": "only-for-tests\n",
    "stopped/secrets.yml": "password: open-sesame\n",
    "stopped/steps.yml": """
        - shell: "echo {{ step }} >> {{ trace }}"
        - name: Items
          shell: "test {{ inventory_hostname }}-{{ step }}-{{ item }} != two-y-b -o -e mended && echo {{ item }} >> {{ trace }}"
          loop: [a, b, c]
    """,
    "stopped/site.yml": """
        - hosts: all
          gather_facts: false
          vars_files: [secrets.yml]
          vars: {trace: "/media/host/trace-{{ inventory_hostname }}"}
          handlers:
            - {name: Reload, shell: "echo reloaded >> {{ trace }}"}
          tasks:
            - {name: First, shell: "echo first | tee -a {{ trace }}", register: first, notify: Reload}
            - set_fact: {kept: "{{ password }}", day: 2026-01-02}
            - {include_tasks: steps.yml, loop: [x, y], loop_control: {loop_var: step}}
            - {name: Last, shell: "echo {{ first.stdout }} {{ kept }} {{ day }} {{ colour }} >> {{ trace }}"}
    """,
    "fleet/hosts": "dev ansible_connection=local\nprod ansible_connection=local\n",
    "fleet/app/site.yml": """
        - hosts: all
          gather_facts: false
          tasks:
            - copy: {dest: "/media/host/shop-{{ env }}", content: "{{ release }}"}
    """,
    "fleet/playset.yml": """
        playsets:
          - name: shop
            generators: [list: [{env: dev}, {env: prod}]]
            template:
              name: "shop-{{ env }}"
              labels: {env: "{{ env }}"}
              playbook: app/site.yml
              inventory: [hosts]
              hosts: "{{ env }}"
              vars: {release: r1}
            strategy:
              rolling: [{match: {env: dev}}, {match: {env: prod}, pause: true}]
    """,
    "upstream/web/tasks/main.yml": "- debug: {msg: web}\n",
    "upstream/web/meta/main.yml": "dependencies: []\n",
    "upstream/requirements.yml": """
        collections: [./acme-demo-1.0.0.tar.gz]
        roles: [{src: ./web, name: acme.web, version: 1.0.0}]
        providers: [{address: example.com/acme/demo, source: ./zips, platforms: all}]
    """,
    "upstream/newer.yml": "collections: [./acme-demo-1.1.0.tar.gz]\n",
    "client/pyplay.yml": "sources: [filesystem_mirror: /media/mirror]\n",
    "client/requirements.yml": """
        collections: [acme.demo]
        roles: [acme.web]
        providers: [{address: example.com/acme/demo}]
    """,
}
_SOURCES_OF_TREES = """
tar -cf release.tar -C release app.conf lib
cd origin
git init -q -b main --template=
git add .
git -c user.name=A -c user.email=a@example.com commit -qm Start
"""


@cache
def can_mount() -> bool:
    """Whether this machine allows the namespaces."""
    return bool(shutil.which("unshare")) and not subprocess.run([*UNSHARE, "test", "-d", TOP], check=False).returncode


@dataclass(frozen=True)
class StoredData:
    """A directory of projects, and the pyplay `command` that works on them."""

    root: Path
    command: tuple[str, ...]

    @classmethod
    def unpacked(cls, release: str, root: Path) -> StoredData:
        """Return what `release` has stored, unpacked into `root`, for this Python's pyplay."""
        subprocess.run(["tar", "-xpzf", ARCHIVES / f"{release}.tar.gz", "-C", root], check=True)
        return cls(root, (sys.executable, "-m", "pyplay"))

    def attempt(self, project: str, *words: str, **environ: str) -> subprocess.CompletedProcess[str]:
        """Run pyplay in the directory `project`."""
        return subprocess.run(
            [*UNSHARE, "sh", "-c", _ENTER, "sh", self.root, project, *self.command, *words],
            env={"HOME": f"{TOP}/home", "PATH": os.environ["PATH"], "LANG": "C.UTF-8", **environ},
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
        )  # fmt: skip

    def run(self, project: str, *words: str, code: int = 0, **environ: str) -> str:
        """Like `attempt`, but assert the exit code and return the output."""
        done = self.attempt(project, *words, **environ)
        assert done.returncode == code, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def read(self, name: str) -> str:
        return (self.root / name).read_text()

    def write(self, name: str, text: str) -> None:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(dedent(text))


def _fill(data: StoredData) -> None:
    for name, text in _FILES.items():
        data.write(name, text)
    (data.root / "home").mkdir()

    data.run("site", "vault", "encrypt", "secrets.yml")
    data.run("site", "apply", "site.yml", "-e", "port=80", "--auto-approve")
    data.write("site/backup.jsonl", data.run("site", "ledger", "pull"))
    data.write("site/site.yml", _PLAY + _SECOND)
    data.run("site", "plan", "site.yml", "-e", "port=81", "--prune", "-o", "change.plan", COLOUR="green")
    data.write("site/change.json", data.run("site", "show", "change.plan", "--json"))

    subprocess.run(["sh", "-ec", _SOURCES_OF_TREES], cwd=data.root / "trees", check=True)
    data.run("trees", "apply", "site.yml", "--auto-approve")
    data.write("trees/backup.jsonl", data.run("trees", "ledger", "pull"))

    data.run("stopped", "vault", "encrypt", "secrets.yml", *VAULT)
    data.run("stopped", "site.yml", "-i", "hosts", "-e", "colour=green", *VAULT, code=2)

    data.run("facts", "site.yml")
    data.run("fleet", "playset", "sync", code=3)

    data.write("upstream/demo/README.md", "A collection.\n")
    for version in "1.0.0", "1.1.0":
        galaxy = f"{{namespace: acme, name: demo, version: {version}, readme: README.md, authors: [acme]}}\n"
        data.write("upstream/demo/galaxy.yml", galaxy)
        data.run("upstream", "install", "build", "demo")
    (data.root / "upstream/zips").mkdir()
    (data.root / "upstream/zips/terraform-provider-demo_1.0.0_linux_amd64.zip").write_bytes(packed("demo", "1.0.0"))
    data.run("upstream", "mirror", "build", "../mirror", "-r", "requirements.yml")
    data.run("client", "install", "-r", "requirements.yml", "-p", "installed")
    data.run("upstream", "mirror", "build", "../mirror", "-r", "newer.yml")


def _owned_by_root(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    member.uid, member.gid, member.uname, member.gname = 0, 0, "root", "root"
    return None if "__pycache__" in member.name else member


def make(program: str, archive: str) -> None:
    """Let `program` store one of everything, and pack the result into the new file `archive`."""
    with tempfile.TemporaryDirectory() as directory:
        _fill(StoredData(Path(directory), (program,)))
        with tarfile.open(archive, "x:gz") as tar:
            tar.add(directory, ".", filter=_owned_by_root)


if __name__ == "__main__":
    make(*sys.argv[1:])
