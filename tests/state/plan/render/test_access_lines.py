"""Cron jobs, sudo rules and public keys are shown whatever their file's mode, and nothing else of a private file is."""

import json
import random
import shlex
import string

import pytest

from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.render.access_lines import public_lines

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGU39tM+xU6Zq4W7NlZu4ExJqsCU/wRJSy2qyWLC8YgK ann@laptop"
CRON, SUDO, KEYS = "/etc/cron.d/app", "/etc/sudoers.d/app", "/home/ann/.ssh/authorized_keys"
JOB, RULE = "5 3 * * mon-fri root /bin/backup", "ann ALL=(ALL) NOPASSWD: /bin/backup"
LINES = {CRON: JOB, SUDO: RULE, KEYS: KEY}


def shown(file, line, clear_text=()):
    return public_lines([ResourceId("path", file)], clear_text).shown(line)


@pytest.mark.parametrize(
    ("file", "line"),
    [
        *LINES.items(),
        (CRON, "@reboot root mkdir -pv /run/app && find /tmp -print"),
        (CRON, "#*/5 * * * * root PGPASSWORD=$(cat /etc/pw) pg_dump --password-file /etc/pw --key=/etc/app.key"),
        ("/var/spool/cron/crontabs/ann", "0 0 1 1 * curl https://example.com/api/v2/reports"),
        ("/etc/sudoers", "%admins, ann ALL = (root) PASSWD: BACKUPS"),
        (SUDO, "User_Alias KEYADMINS=alice, bob"),
        (SUDO, "Defaults:ann !requiretty, passwd_timeout=1000"),
        (SUDO, "#includedir /etc/more"),
        (SUDO, "#1000 ALL=ALL"),
        (SUDO, "    /bin/ls, \\"),
        (KEYS, f'from="10.0.0.1",command="rsync --server \\"a b\\"",no-pty {KEY}'),
        ("/etc/ssh/keys/ann", KEY),
    ],
)
def test_a_job_a_rule_and_a_key_are_public(file, line):
    assert shown(file, line, clear_text=line) == line


@pytest.mark.parametrize(
    ("file", "line"),
    [
        (CRON, "PGPASSWORD=canary"),
        (CRON, 'PHRASE = "one two three four five six"'),
        (CRON, "# the old password was canary, see the wiki"),
        (CRON, "#2024 the old password was canary, see the wiki"),
        (SUDO, "# the password of ann is=canary"),
        (SUDO, "PASSWORD = canary"),
        (KEYS, "# canary"),
        (KEYS, "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQ"),
        ("/etc/cron.daily/backup", JOB),
        ("/etc/app.env", "export TOKEN=canary"),
    ],
)
def test_no_other_line_is_public(file, line):
    assert shown(file, line) == ""


@pytest.mark.parametrize(
    ("file", "line", "expected"),
    [
        (CRON, "@daily ann backup --all canary", "@daily ann backup --all ********"),
        (CRON, "@daily ann PW='a canary' backup --to=canary", "@daily ann PW=******** backup --to=********"),
        (CRON, "@daily ann cd /srv/shop && ./run >/dev/null 2>&1", "@daily ann cd /srv/shop && ./run >/dev/null 2>&1"),
        (CRON, "@daily ann backup --to=/srv/canary 'srv shop'", "@daily ann backup --to=******** ********"),
        (CRON, "@daily ann backup (known after apply) (hidden)", "@daily ann backup (known after apply) (hidden)"),
        (CRON, "@daily ann backup 'canary | canary", "@daily ann backup ********"),
        (CRON, "@daily ann login%canary", "@daily ann ********"),
        ("/var/spool/cron/ann", "@daily backup canary", "@daily backup ********"),
        ("/home/ann/crontab", "@daily backup canary", "@daily backup ********"),
        (SUDO, "ann ALL=/bin/mysql -pcanary, /bin/service a stop", "ann ALL=/bin/mysql ********, /bin/service a stop"),
        (KEYS, f'command="/bin/sync --to=canary" {KEY}', f'command="/bin/sync --to=********" {KEY}'),
        (KEYS, f'environment="PW=canary" {KEY}', f'environment="PW=********" {KEY}'),
        (KEYS, f'command="PW=canary sync" {KEY}', f'command="PW=******** sync" {KEY}'),
    ],
)
def test_only_the_arguments_that_the_project_has_are_shown(file, line, expected):
    assert shown(file, line, {"", "--all", "--to=", "PW=", "srv", "shop"}) == expected


COMMANDS = [
    "{program} {}", "{program} -p{} db", "{program} --auth={} -v", "{program} -u ann:{} https://example.com/",
    "PW={} {program}", "A=1 PW=$(echo {} | rev) {program}", "PW=`echo {}` {program}", "echo {} | {program}",
    "{program} https://example.com/ping/{}", "cd /srv && {program} {} >> /var/log/out", "{program} <<< {}",
]  # fmt: skip
ALPHABETS = [string.ascii_lowercase, string.digits, string.hexdigits, string.ascii_letters + "+/=", "abcdefgh -"]
QUOTINGS = [shlex.quote, json.dumps, lambda text: "".join(char if char.isalnum() else "\\" + char for char in text)]


@pytest.mark.parametrize("command", COMMANDS)
def test_no_generated_password_is_shown(command):
    generator = random.Random(command)
    for _ in range(200):
        alphabet = generator.choice([*ALPHABETS, string.ascii_letters + string.punctuation + " "])
        password = "".join(generator.choices(alphabet, k=generator.randint(6, 30)))
        program = generator.choice(["redis-cli", "/usr/bin/lftp", "./backup.sh"])
        start = generator.choice(["5 3 * * * ", "@reboot "])
        file, start = generator.choice([(CRON, f"{start}root "), ("/var/spool/cron/crontabs/ann", start)])
        job = start + command.format(generator.choice(QUOTINGS)(password), program=program)
        # What is shown does not depend on the password, as long as the project does not have it.
        expected = shown(file, start + command.format("x", program=program))
        assert shown(file, job) == expected, job
        assert not any(password[at : at + 6] in shown(file, job) for at in range(len(password) - 5)), job
        assert expected.startswith(start)
        assert program in expected


def write(pyplay, *tasks):
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})


def output(pyplay, *words, code=0):
    done = pyplay(*words)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def task_for(module, path, line):
    text = f"# canary\n{line}\n"
    options = {
        "copy": {"content": text},
        "lineinfile": {"line": line, "create": True},
        "blockinfile": {"block": text, "create": True},
    }
    return {module: {"dest": str(path), "mode": "0600", **options[module]}}


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("module", ["copy", "lineinfile", "blockinfile"])
@pytest.mark.parametrize("file", LINES)
def test_a_plan_drift_and_removals_show_them(pyplay, module, file):
    path, line = pyplay.root / file[1:], LINES[file]
    edited = line.replace("backup", "restore").replace("laptop", "phone")
    path.parent.mkdir(parents=True)
    write(pyplay, task_for(module, path, line))
    texts = [output(pyplay, "plan", "site.yml"), output(pyplay, "apply", "site.yml", "--auto-approve")]
    assert f"+{line}\n" in texts[0]
    write(pyplay, {"file": {"path": str(path), "state": "absent"}})
    removals = [output(pyplay, "plan", "site.yml")]
    write(pyplay, {"ping": None})
    removals += [output(pyplay, "plan", "site.yml", "--prune"), output(pyplay, "undo", "last", "--check")]
    assert [f"-{line}\n" in text for text in removals] == [True] * 3
    path.write_text(path.read_text().replace(line, edited) + "TOKEN=canary\n")
    drift = output(pyplay, "drift", code=2)
    assert f"-{line}\n" in drift
    assert f"+{edited}\n" in drift or module == "lineinfile"  # which does not manage the other line
    assert "canary" not in "".join((*texts, *removals, drift))


@pytest.mark.long
def test_they_are_shown_for_undecided_tasks_and_are_never_folded(pyplay):
    for file in (CRON, SUDO):
        (pyplay.root / file[1:]).parent.mkdir(parents=True)
    in_unknown_loop = {"loop": "{{ answer.stdout_lines }}"}
    write(
        pyplay,
        {"copy": {"dest": f".{CRON}{{{{ item }}}}", "content": f"{JOB}\n" * 9, "mode": "0644"}, "loop": [*range(12)]},
        {"command": "date", "register": "answer"},
        task_for("blockinfile", pyplay.root / SUDO[1:], RULE) | in_unknown_loop,
        {"cron": {"name": "report", "job": "/bin/report"}} | in_unknown_loop,
        {"cron": {"name": "TOKEN", "job": "canary", "env": True}} | in_unknown_loop,
    )
    plan = output(pyplay, "plan", "site.yml")
    assert (plan.count(JOB), RULE in plan, "/bin/report" in plan, "canary" in plan) == (12 * 9, True, True, False)


@pytest.mark.long
@pytest.mark.gate_cases("canary-keywords2")
@pytest.mark.parametrize(
    ("job", "keywords"),
    [("{{ 'canary' | register_secret }}", {}), ("canary", {"no_log": True}), ("canary", {"diff": False})],
)
def test_a_secret_stays_hidden_when_it_comes_and_when_it_goes(pyplay, job, keywords):
    path = pyplay.root / CRON[1:]
    path.parent.mkdir(parents=True)
    path.touch(0o600)
    cron = {"cron_file": str(path), "user": "root"}
    ordinary = {"cron": cron | {"name": "public", "job": "/bin/public"}}
    write(pyplay, {"cron": cron | {"name": "secret", "job": f"/bin/report {job}"}, **keywords}, ordinary)
    text = output(pyplay, "apply", "site.yml", "--auto-approve")
    removal = output(pyplay, "undo", "last", "--check")
    write(pyplay, {"cron": cron | {"name": "secret", "state": "absent"}})
    text += output(pyplay, "plan", "site.yml", "--json")
    assert ("+* * * * * root /bin/public" in text, "-* * * * * root /bin/public" in removal) == (True, True)
    assert "canary" not in text + removal


@pytest.mark.long
def test_an_old_job_is_shown_although_its_file_gets_a_secret(pyplay):
    path = pyplay.root / CRON[1:]
    path.parent.mkdir(parents=True)
    path.write_text("1 1 * * * ann /bin/old canary1\n")
    write(pyplay, task_for("copy", path, f"{JOB} --all -p{{{{ db_password }}}}"))
    plan = output(pyplay, "plan", "site.yml", "-e", "db_password=canary2")
    assert "-1 1 * * * ann /bin/old ********\n" in plan
    assert f"+{JOB} --all -p********\n" in plan


@pytest.mark.long
@pytest.mark.full
def test_drift_and_an_undo_show_an_edited_job_although_its_file_has_a_secret(pyplay):
    path = pyplay.root / CRON[1:]
    path.parent.mkdir(parents=True)
    write(pyplay, task_for("copy", path, f"{JOB} -p{{{{ db_password }}}}"))
    apply = "apply", "site.yml", "--auto-approve", "-e", "db_password=canary2"
    output(pyplay, *apply)
    path.write_text(path.read_text() + "1 1 * * * root /bin/other canary1\n")
    drift = output(pyplay, "drift", code=2)
    output(pyplay, *apply)
    undo = output(pyplay, "undo", "last", "--auto-approve")
    for text in drift, undo:
        assert "+1 1 * * * root /bin/other ********\n" in text
        assert "canary" not in text


@pytest.mark.long
def test_the_removal_of_a_rule_that_existed_before_shows_it(pyplay):
    file = "{{ playbook_dir }}/sudoers.d/"
    write(
        pyplay,
        {
            "name": "Rule",
            "copy": {"dest": file + "ann", "content": "{{ rule }}\n", "mode": "0440"},
            "vars": {"rule": RULE},
        },
    )
    (pyplay.root / "sudoers.d").mkdir(exist_ok=True)
    output(pyplay, "site.yml")
    output(pyplay, "apply", "site.yml", "--auto-approve")
    write(pyplay)
    assert f"-{RULE}" in output(pyplay, "plan", "site.yml", "--prune-existing=Rule")
