"""No part of a secret reaches any output or stored file, however the file that holds it is edited.

An example is one file with random secrets, the *canaries*. It is written, and then its secrets are rotated, moved, cut
out or deleted beside other edits. Many examples share one project, so that each costs only its tasks.
"""

from __future__ import annotations

import json
import random
import re
import string
from dataclasses import dataclass, replace

import pytest
from seeds import fresh_seeds, seeds

from pyplay.base.source.vault import VaultSecret, encrypt

PART = 8  # characters of a canary that count as a leak
PER_PROJECT = 50
ONE_LINE = ("KEY=@", "KEY: '@' # keep", "KEY postgres://app:@@db/KEY", "@", "@ KEY")
PEM = ("@", "<KEY>\n@\n</KEY>", "KEY: |\n  @")
WHOLE_FILE = ("content", "template", "vaulted")


@dataclass(frozen=True)
class Setting:
    key: str
    form: str
    value: str
    is_secret: bool = False

    @property
    def text(self):
        return self.form.replace("KEY", self.key).replace("@", self.value, 1)

    @property
    def template(self):
        variable = f"{{{{ {self.key}{' | indent(2)' * ('|' in self.form)} }}}}"
        return replace(self, value=variable).text if self.is_secret else self.text


class Example:
    """A file's `old` and `new` settings. `first` has the commands that write the old ones."""

    def __init__(self, seed):
        self.dice = dice = random.Random(seed)
        self.name, self.canaries = f"file{seed}", []
        self.way = dice.choice((*WHOLE_FILE, "template", "lines", "block"))
        self.origin = random.Random(f"origin {seed}").choice(("vault", "vault", "set_fact", "register"))
        self.first = dice.choice((["run"], ["apply"], ["run", "apply"]))
        secrets = dice.choice((0, 1, 1, 2, 3))
        self.old = [*(self.plain() for _ in range(dice.randint(1, 3))), *(self.secret() for _ in range(secrets))]
        dice.shuffle(self.old)
        self.new = [edited for setting in self.old for edited in self.edited(setting)]
        if dice.random() < 0.3:
            dice.shuffle(self.new)
        if dice.random() < 0.1:
            self.new = []  # the task is deleted

    def key(self):
        return f"k{self.dice.randrange(10**9)}"

    def canary(self, length):
        self.canaries.append("".join(self.dice.choices(string.ascii_letters + string.digits, k=length)))
        return self.canaries[-1]

    def plain(self):
        return Setting(self.key(), "KEY=@", str(self.dice.randrange(10**6)))

    def secret(self):
        is_pem = self.way != "lines" and self.dice.random() < 0.4
        form = self.dice.choice(PEM if is_pem else ONE_LINE)
        return Setting(self.key(), form, self.value(is_pem=is_pem), is_secret=True)

    def value(self, *, is_pem):
        if not is_pem:
            return self.canary(10) + self.dice.choice(("", "-", " ", "=", ": ", '"')) + self.canary(10)
        lines = [f"{self.canary(30)}/{self.canary(33)}" for _ in range(self.dice.randint(1, 4))]
        return "\n".join(("-----BEGIN PRIVATE KEY-----", *lines, f"{self.canary(10)}==", "-----END PRIVATE KEY-----"))

    def edited(self, setting):
        other = replace(setting, value=self.plain().value, is_secret=False)
        if not setting.is_secret:
            return self.dice.choice(([setting], [other], [other], [], [setting, self.plain()]))
        rotated = replace(setting, value=self.value(is_pem="\n" in setting.value))
        moved, emptied = replace(setting, key=self.key()), replace(other, value="")
        return self.dice.choice(([setting], [rotated], [rotated], [moved], [self.secret()], [other], [emptied], []))

    @property
    def is_knowable(self):
        """Whether anything tells of the old secrets: the ledger, or a secret that the file gets."""
        return "apply" in self.first or self.way == "vaulted" or any(setting.is_secret for setting in self.new)

    def tasks(self, settings, pyplay):
        """Return the tasks that write `settings`, and write their source files."""
        path, source = f"{{{{ playbook_dir }}}}/out/{self.name}", f"sources/{self.name}"
        template = "".join(f"{setting.template}\n" for setting in settings)
        if self.way == "lines":
            if "apply" not in self.first:  # a plain run learns of a secret only when it comes to its task
                settings = sorted(settings, key=lambda setting: not setting.is_secret)
            lines = ({"path": path, "regexp": each.key, "line": each.template, "create": True} for each in settings)
            return [{"name": f"{self.name} {line['regexp']}", "lineinfile": line} for line in lines]
        if self.way == "vaulted":
            template = vaulted("".join(f"{setting.text}\n" for setting in settings))
        pyplay.write({source: template})
        task = {
            "content": {"copy": {"dest": path, "content": template}},
            "template": {"template": {"dest": path, "src": source}},
            "vaulted": {"copy": {"dest": path, "src": source}},
            "block": {"blockinfile": {"path": path, "block": template, "create": True}},
        }[self.way]
        return [{"name": self.name, **task}] if settings else []

    def check_diff(self, diff):
        """A change must be visible, and so must the old text that is known to be safe."""
        old, new = ([setting.text for setting in settings] for settings in (self.old, self.new))
        assert old == new or re.search(r"(?m)^[-+](?!-- before|\+\+ after)", diff), self.name
        has_new_places = any(each.is_secret and each.key not in str(self.old) for each in self.new)
        is_proven = "apply" in self.first and not has_new_places
        if self.way != "vaulted" and (is_proven or not self.canaries):
            gone = [each.text for each in self.old if not each.is_secret and each not in self.new]
            assert all(f"\n-{text}\n" in diff for text in gone), diff


def vaulted(text):
    return encrypt(text.encode(), VaultSecret("default", b"pw"))


def write_project(pyplay, versions):
    """Write the playbook. The secrets come from the vault, or from files that tasks with `no_log` read."""
    tasks = [task for example, settings in versions for task in example.tasks(settings, pyplay)]
    secrets = {"vault": {}, "set_fact": {}, "register": {}}
    for example, settings in versions:
        secrets[example.origin] |= {each.key: each.value for each in settings if each.is_secret}
    pyplay.write({f"out/{key}": value for origin in ("set_fact", "register") for key, value in secrets[origin].items()})
    variables = {key: f"{{{{ {key}_read.content | b64decode }}}}" for key in secrets["register"]}
    facts = {key: f"{{{{ lookup('file', 'out/{key}') }}}}" for key in secrets["set_fact"]}
    reading = [{"slurp": {"src": f"{{{{ playbook_dir }}}}/out/{key}"}, "register": f"{key}_read"} for key in variables]
    first = [task | {"no_log": True} for task in (*reading, {"set_fact": {"unused": 0, **facts}})]
    play = {"hosts": "all", "gather_facts": False, "vars_files": ["vault.yml"], "vars": variables}
    vault = vaulted(json.dumps(secrets["vault"]))
    pyplay.write({"site.yml": json.dumps([play | {"tasks": first + tasks}]), "vault.yml": vault})


def parts_of(text):
    words = set(re.findall(r"[A-Za-z0-9]+", text))
    return {word[start : start + PART] for word in words for start in range(len(word) - PART + 1)}


def projects():
    yield pytest.param(range(20), "apply", id="0")
    yield pytest.param(range(20, 30), "run", id="20")
    fresh = fresh_seeds(300)
    for number, start in enumerate(range(0, len(fresh), PER_PROJECT)):
        last = "run" if number % 3 == 1 else "apply"
        yield pytest.param(fresh[start : start + PER_PROJECT], last, id=str(fresh[start]), marks=pytest.mark.generated)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(("numbers", "last"), list(projects()))
def test_no_part_of_a_canary_is_shown_or_stored(pyplay, numbers, last):
    examples = [Example(seed) for seed in numbers]
    owners = {part: each.name for each in examples if each.is_knowable for part in parts_of(" ".join(each.canaries))}

    def check(place, text):
        leaks = sorted({owners[part] for part in parts_of(text) & owners.keys()})
        assert not leaks, f"{place} shows canaries of {leaks}"

    def run(command, codes=(0,), **environ):
        done = pyplay(*command.split(), **environ)
        assert done.code in codes, done.out[-2000:] + done.err
        check(command, done.out + done.err)
        return done.out

    config = "[defaults]\ninventory=hosts\nvault_password_file=pw\nlog_path=log\n[pyplay]\nmax_prune=0\n"
    pyplay.write({"ansible.cfg": config, "hosts": "web ansible_connection=local", "pw": "pw", "out/keep": ""})
    for kind, command in (("run", "site.yml --diff"), ("apply", "apply site.yml --diff --auto-approve")):
        write_project(pyplay, [(example, example.old) for example in examples if kind in example.first])
        written = run(command)

    applied = {each: pyplay.root / "out" / each.name for each in examples if "apply" in each.first}
    texts = {path: path.read_text() for path in applied.values()}
    for example, path in applied.items():  # the same edits, made by hand
        path.write_text("".join(f"{each.text}\n" for each in example.new))
    for output_format in ("text", "markdown", "json"):
        assert "@@ -" in run(f"drift --format {output_format}", codes=(2,))
    for path, text in texts.items():
        path.write_text(text)

    write_project(pyplay, [(example, example.new) for example in examples])
    run("plan site.yml --prune --diff --format markdown -o saved.plan")
    diffs = {step["task"]: step["diff"] for step in json.loads(run("show saved.plan --json"))["groups"][0]["steps"]}
    for example in examples:
        if example.way in WHOLE_FILE and example.new:
            example.check_diff(diffs[example.name])
    run("site.yml --check --diff", ANSIBLE_STDOUT_CALLBACK="json")
    if last == "apply":
        written += run("apply saved.plan --diff -vvv", codes=(0, 2))  # it leaves what the regular run created
        assert set(re.findall(r" failed=(\d+) ", written)) == {"0"}
    else:
        written += run("site.yml --diff -vvv")
    assert "+++ after" in run("runs show --diff")
    recorded = re.findall(r"Recorded as run ([\w-]+)", written)
    for command in (f"undo {recorded[:2][-1]}", "destroy site.yml"):
        run(f"{command} --check --diff", codes=(0, 2))  # they leave what has changed since
    run("destroy site.yml --auto-approve")
    run("undo last --check --diff", codes=(0, 2, 5))
    for path in pyplay.root.rglob("*"):
        if path.is_file() and path.parent.name != "out":
            check(path, path.read_text("latin-1"))


ADDING = {  # tasks that add the variable KEY to the file FILE
    "argument": {"shell": "echo KEY={{ KEY }} >>FILE"},
    "environment": {"shell": 'echo "KEY=$VALUE" >>"$TO"', "environment": {"VALUE": "{{ KEY }}", "TO": "FILE"}},
    "stdin": {"shell": {"cmd": "cat >>FILE", "stdin": "{{ KEY }}"}},
    "disguised": {"shell": "echo {{ KEY }} | tr -d _ >>FILE"},  # what the file gets is no known secret
    "line": {"lineinfile": {"path": "FILE", "line": "KEY={{ KEY }}"}},
}
RUNS = {
    "same apply": (),
    "other playbook": ("apply", "other.yml", "--auto-approve"),
    "plain run": ("other.yml",),
    "recorded run": ("other.yml",),
}


@pytest.mark.gate_cases("7")
@pytest.mark.parametrize("seed", seeds(range(8), 24))
def test_no_canary_is_shown_that_a_command_or_a_plain_run_has_written(pyplay, seed):
    dice, run = random.Random(seed), list(RUNS)[seed % len(RUNS)]
    is_vaulted = seed % 8 < 4  # otherwise only `no_log` says that the values are secret
    canaries = {f"k{number}": "".join(dice.choices(string.ascii_letters, k=20)) for number in range(8)}
    files, adding = [], []
    for key in canaries:
        path = f"{pyplay.root}/out/{key}"
        files.append({"copy": {"dest": path, "content": "port=80\n"}})
        task = json.dumps(ADDING[dice.choice(list(ADDING))]).replace("KEY", key).replace("FILE", path)
        adding.append(json.loads(task) | {"no_log": not is_vaulted or dice.random() < 0.3})

    def write(name, tasks):
        values = ["values.yml"] if adding[0] in tasks else []
        pyplay.write(
            {name: json.dumps([{"hosts": "all", "gather_facts": False, "vars_files": values, "tasks": tasks}])}
        )

    def shown(*words, code=0, **environ):
        done = pyplay(*words, **environ)
        assert done.code == code, done.out + done.err
        assert parts_of(done.out + done.err).isdisjoint(parts_of(" ".join(canaries.values()))), done.out
        return done.out

    values = json.dumps({key: f"_{canary}" for key, canary in canaries.items()})
    config = "[defaults]\ninventory=hosts\nvault_password_file=pw\n"
    pyplay.write({"ansible.cfg": config, "hosts": "web ansible_connection=local", "pw": "pw", "out/keep": ""})
    pyplay.write({"values.yml": vaulted(values) if is_vaulted else values})
    write("site.yml", files + adding if run == "same apply" else files)
    write("other.yml", adding)
    shown("apply", "site.yml", "--auto-approve")
    if RUNS[run]:
        shown(*RUNS[run], PYPLAY_LEDGER="always" if run == "recorded run" else "apply")
    for key, canary in canaries.items():
        text = (pyplay.root / "out" / key).read_text()
        assert canary in text
        pyplay.write({f"out/{key}": text + dice.choice(("debug=on\n", "\n"))})
    write("site.yml", files)  # from here on, no command opens the values
    assert "port=80" in shown("drift", code=2)
    shown("drift", "--json", code=2)
    shown("plan", "site.yml", "--diff")
    shown("site.yml", "--check", "--diff")
