"""A plan shows no value with the name of a secret, unless the project has it in clear text."""

import json
import subprocess

import pytest

from pyplay.base.source.clear_text import ClearText
from pyplay.language.templating.secrecy.named import NamedSecrets
from pyplay.language.templating.secrets import SecretTexts
from pyplay.report.old_text import Writer
from pyplay.report.secret_files import SecretFiles

CANARY = "hV7canary9xW"


def secrets_of(name, value):
    secrets = SecretTexts()
    NamedSecrets(secrets, {"changeme", "postgres"}).add(name, value)
    return secrets


@pytest.mark.parametrize(
    "name",
    [
        "password", "db_password", "PGPASSWORD", "MYSQL_PWD", "dbPassword", "db_pass", "api_token", "client_secret",
        "AWS_SECRET_ACCESS_KEY", "secret_key_base", "PASSWORD_PROD", "password2", "api_keys", "encryption_key",
    ],
)  # fmt: skip
@pytest.mark.parametrize("value", [CANARY, "/Zk3qT9+Xw==", "plum-otter-violin", "Lantern2026!", "open the door"])
def test_a_value_with_the_name_of_a_secret_is_one(name, value):
    assert list(secrets_of(name, value)) == [value]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("db", {"user": "shop-owner", "password": CANARY}),
        ("users", [{"name": "Annabel", "login": {"token": CANARY}}]),
        ("passwords", {"ann": CANARY}),
        ("tokens", [CANARY]),
        ("env", [{"name": "DB_PASSWORD", "value": CANARY}, {"name": "REGION", "value": "eu-West-1"}]),
        ("token_result", {"changed": True, "stdout": CANARY, "cmd": ["make-Token"], "stderr": "Making one."}),
        ("answer", {"changed": False, "json": {"access_token": CANARY, "token_type": "Bearer-1"}}),
    ],
)
def test_a_nested_value_is_one_and_its_neighbours_are_not(name, value):
    assert list(secrets_of(name, value)) == [CANARY]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("version", "1.4.2-RC1"), ("PWD", "/home/Ann"), ("passenger_version", "6.0.RC1"), ("bypass", CANARY),
        ("password_file", "/etc/App"), ("secret_name", "Prod-DB-1"), ("update_password", "always"),
        ("token_ttl", "3600"), ("token_ttl", 2592000), ("token_lifetime", "30min"), ("password_policy", "strict"),
        ("password_encryption", "sha512"), ("token_url", "https://login.example.com/oauth2/token"),
        ("ssh_password_authentication", "no"), ("use_token", True), ("use_token", "false"), ("token", 4711),
        ("proxy_pass", "http://10.0.0.1:8080/"), ("fastcgi_pass", "unix:/run/php.sock"), ("uwsgi_pass", "app:9000"),
        ("ssl_private_key", "/etc/ssl/web1.key"), ("db_password", "postgres"), ("db_password", ""), ("token", None),
    ],
)  # fmt: skip
def test_a_setting_is_none(name, value):
    assert not secrets_of(name, value)


def test_a_supplied_password_is_one_although_the_project_has_the_word():
    secrets = SecretTexts()
    NamedSecrets(secrets, {"postgres"}).add("DB_PASSWORD", "postgres", is_supplied=True)
    assert list(secrets) == ["postgres"]


def test_a_value_is_one_although_the_project_has_each_of_its_words():
    assert list(secrets_of("db_password", "postgres-changeme")) == ["postgres-changeme"]


def test_a_short_word_is_masked_only_as_a_word():
    assert secrets_of("password", "test").mask("pw=test state=latest") == "pw=******** state=latest"


def test_the_clear_text_is_that_of_the_sources_that_git_does_not_ignore(tmp_path):
    files = {
        "site.yml": 'content: "one\\ntwo \\"three\\""', "roles/a/files/job": "four", ".gitignore": "vars/\n",
        "vars/local.yml": "five", "ci.yml": "six", "build/out.yml": "seven", "plan.md": "eight",
    }  # fmt: skip
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    clear_text = ClearText(lambda: [str(tmp_path)], [str(tmp_path / "ci.yml")])
    texts = ["one", 'two "three"', "four", "five", "six", "seven", "eight", "our", "fou", "one four"]
    assert [text for text in texts if text in clear_text] == texts[:3]


@pytest.mark.parametrize(
    ("line", "is_shown"),
    [
        (f"password = {CANARY}", False), (f'  "api_token": "a {CANARY}",', False),
        (f"define('DB_PASSWORD', '{CANARY}');", False), (f"<password>{CANARY}</password>", False),
        (f"Environment=SECRET={CANARY}", False), ("requirepass Xq7fromTheJob", False),
        ("passwd: files systemd", True), ("password requisite pam_deny.so", True), ("password=${DB_PASSWORD}", True),
        ("token_ttl=86400", True), ("password_file=/etc/App", True), ("PasswordAuthentication yes", True),
    ],
)  # fmt: skip
def test_old_text_has_no_secret_that_the_run_does_not_use(monkeypatch, line, is_shown):
    monkeypatch.setenv("REDIS_PASSWORD", "Xq7fromTheJob")
    diff = {"before": f"port=80\n{line}\n", "after": "port=81\n"}
    secrets = SecretTexts()
    assert SecretFiles(secrets).shown(diff, Writer("copy")) == diff  # in a regular run
    secrets.named = NamedSecrets(secrets, ())
    before = SecretFiles(secrets).shown(diff, Writer("copy"))["before"]
    assert before == diff["before"] if is_shown else "(hidden)" in before
    assert before.startswith("port=80\n")
    assert CANARY not in before


def output(pyplay, *words, code=0):
    done = pyplay(*words)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def play(*tasks, **keywords):
    return json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, **keywords}])


@pytest.mark.long
def test_no_output_has_a_supplied_secret_and_the_host_gets_each(pyplay):
    values = [
        "lookup('env', 'CI_TOKEN')", "db_password", "api_token", "nested.db.password", "file_secret", "piped_token",
        "parsed.password", "late.db_password | b64encode", "local_password", "script_token",
    ]  # fmt: skip
    text = "".join(f"{{{{ {value} }}}}\n" for value in (*values, "version", "demo_password"))
    variables = {
        "db_password": "{{ lookup('env', 'SOME_NAME') }}",
        "piped_token": "{{ lookup('pipe', 'echo Xcanary$((3 + 3))') }}",
        "parsed": "{{ {'password': lookup('pipe', 'echo Xcanary$((3 + 4))')} }}",
        "late": {"db_password": "{{ lookup('pipe', 'echo Xcanary$((4 + 4))') }}"},
        "demo_password": "Public-Demo1",
    }
    tasks = [{"copy": {"dest": "{{ playbook_dir }}/out", "content": text}}, {"command": {"argv": ["true", text]}}]
    hosts = {"all": {"hosts": ["web1"], "vars": {"ansible_connection": "local", "script_token": "Xcanary'$((5+5))'"}}}
    pyplay.write({
        "site.yml": play(*tasks, vars=variables),
        "hosts.sh": f"#!/bin/sh\necho '{json.dumps(hosts | {'_meta': {'hostvars': {}}})}'\n",
        "ci.yml": "file_secret: Xcanary5",
        "group_vars/all.yml": "local_password: Xcanary9",
        ".gitignore": "group_vars/\n",
    })  # fmt: skip
    (pyplay.root / "hosts.sh").chmod(0o755)
    subprocess.run(["git", "init", "-q", pyplay.root], check=True)
    pyplay.environ.update(CI_TOKEN="Xcanary1", SOME_NAME="Xcanary2")  # canaries
    extra = ["api_token=Xcanary3 version=1.4.2", '{"nested": {"db": {"password": "Xcanary4"}}}', "@ci.yml"]
    options = ["site.yml", "-i", "hosts.sh", *(word for each in extra for word in ("-e", each))]
    plans = [output(pyplay, "plan", *options, "-v"), output(pyplay, "plan", *options, "-o", "saved")]
    plans += [output(pyplay, "show", "saved", "--format", name, "--diff") for name in ("markdown", "json")]
    applied = output(pyplay, "apply", "saved", "-v", "--diff")
    written = (pyplay.root / "out").read_text()
    assert written.split()[:-2] == [f"Xcanary{number}" if number != 8 else "WGNhbmFyeTg=" for number in range(1, 11)]
    assert all("1.4.2" in plan and "Public-Demo1" in plan for plan in plans)
    (pyplay.root / "out").write_text(written + "edited\n")
    del pyplay.environ["CI_TOKEN"]
    pyplay.write({"site.yml": play({"copy": {"dest": "{{ playbook_dir }}/out", "content": "none\n"}})})
    later = [output(pyplay, "drift", "-i", "hosts.sh", code=2), output(pyplay, "plan", "site.yml", "-i", "hosts.sh")]
    for each in (*plans, applied, *later):
        assert "canary" not in each
        assert "WGNhbmFye" not in each
    stored = [path for path in (pyplay.root / ".pyplay").rglob("*") if path.is_file()]
    assert [path for path in stored if b"Xcanary" in path.read_bytes()] == []


@pytest.mark.long
def test_a_regular_run_still_prints_such_a_value(pyplay):
    pyplay.write({"site.yml": play({"debug": {"var": "db_password"}})})
    assert CANARY in output(pyplay, "site.yml", "-i", "web1,", "-e", f"db_password={CANARY}")


@pytest.mark.long
def test_old_text_has_no_value_of_the_vault_that_the_release_stops_using(pyplay):
    task = {"copy": {"dest": "{{ playbook_dir }}/out", "content": "port 81\n"}}
    pyplay.write({
        "site.yml": play(task, connection="local"), "group_vars/all.yml": f"login: {CANARY}", "pw": "a long password",
        "out": f"port 80\nauth {CANARY}\n",
    })  # fmt: skip
    output(pyplay, "vault", "encrypt", "group_vars/all.yml", "--vault-password-file", "pw")
    plan = output(pyplay, "plan", "site.yml", "-i", "web1,", "--vault-password-file", "pw")
    assert ("-port 80\n" in plan, "-auth (hidden)\n" in plan) == (True, True)
