"""Secrets planted in vaults are in no output of a run, however they are escaped there."""

from __future__ import annotations

import base64
import datetime as dt
import json
import re
import shlex
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, quote_plus

import pytest
import yaml

from pyplay.base.source.vault import VaultSecret, encrypt

if TYPE_CHECKING:
    from command_line import CommandLine

TEXTS = {
    "markup": "<&a\"b'>zebra&amp;",
    "quotes": 'it\'s "zebra" \\ here',
    "long": "word " * 40 + "end of a long zebra text",
    "lines": "first zebra line\nsecond: zebra line\n",
    "accents": "gehëim-zebra",
    "blanks": "  zebra  with   blanks  ",
    "colon": "key: zebra # no comment",
    "control": "tab\tzebra\x07bell",
}
NUMBERS = {"port": 84431, "ratio": 2718.2818, "account": 12345678901234567890, "negative": -77123}
PLAY = """
    - hosts: all
      gather_facts: false
      vars_files: [secrets.yml]
      tasks:
        - name: "named {{ secret }}"
          debug: {msg: "<{{ secret }}>", verbosity: 0}
        - debug: {var: secret}
        - debug: {msg: {"{{ secret }}": ["{{ secret }}", {"deep": "{{ secret }}"}]}}
        - command: {argv: [printf, '%s', '{{ secret | string }}']}
          loop: [1, 2]
          loop_control: {label: "{{ secret }}"}
        - copy: {content: "a\\n{{ secret }}\\nb\\n", dest: "{{ playbook_dir }}/out"}
        - fail: {msg: "because {{ secret }}"}
          ignore_errors: true
        - assert: {that: ["secret == 1"], fail_msg: "not {{ secret }}"}
          ignore_errors: true
        - set_fact: {taken: "{{ secret }}"}
        - set_stats: {data: {told: "{{ secret }}"}}
"""
SINKS: dict[str, dict[str, str]] = {
    "default": {},
    "yaml": {"ANSIBLE_CALLBACK_RESULT_FORMAT": "yaml"},
    "json": {"ANSIBLE_STDOUT_CALLBACK": "json"},
    "jsonl": {"ANSIBLE_STDOUT_CALLBACK": "jsonl"},
    "minimal": {"ANSIBLE_STDOUT_CALLBACK": "minimal"},
    "oneline": {"ANSIBLE_STDOUT_CALLBACK": "oneline"},
    "files": {
        "ANSIBLE_CALLBACKS_ENABLED": "junit,tree,profile_tasks", "JUNIT_OUTPUT_DIR": "kept",
        "ANSIBLE_CALLBACK_TREE_DIR": "kept", "ANSIBLE_LOG_PATH": "kept.log",
    },
}  # fmt: skip


def encrypt_files(pyplay: CommandLine, *names: str) -> None:
    secret = VaultSecret("default", (pyplay.root / "pw").read_bytes().strip())
    for path in map(pyplay.root.joinpath, names):
        path.write_text(encrypt(path.read_bytes(), secret))


def shown(pyplay: CommandLine, value: Any, sink: str) -> str:
    """Run the play with `value` as the secret of an encrypted file. Return all output and written files."""
    written = f"secret: {value}" if isinstance(value, dt.date) else json.dumps({"secret": value})
    pyplay.write({"secrets.yml": written + "\n", "pw": "word\n", "site.yml": PLAY})
    encrypt_files(pyplay, "secrets.yml")
    done = pyplay(
        "-i", "h,", "-c", "local", "site.yml", "-vvv", "--diff", "--vault-password-file", "pw",
        ANSIBLE_SHOW_CUSTOM_STATS="1", **SINKS[sink],
    )  # fmt: skip
    assert done.code == 0, done.out + done.err
    files = [*(pyplay.root / "kept").glob("**/*"), pyplay.root / "kept.log"]
    return done.out + done.err + "".join(path.read_text() for path in files if path.is_file())


def parts(value: Any) -> list[str]:
    """The parts of a secret that must not appear."""
    return [word for word in str(value).split() if "zebra" in word] or [str(value)]


@pytest.mark.long
@pytest.mark.gate_cases(
    "markup-default", "markup-yaml", "markup-json", "markup-jsonl", "accents-default", "control-files"
)
@pytest.mark.parametrize("sink", SINKS)
@pytest.mark.parametrize("name", TEXTS)
def test_no_text_of_a_vault_is_shown(pyplay: CommandLine, name: str, sink: str) -> None:
    everything = shown(pyplay, TEXTS[name], sink)
    for part in parts(TEXTS[name]):
        assert part not in everything
    assert "********" in everything


@pytest.mark.long
@pytest.mark.gate_cases("port-default", "port-yaml", "port-json", "port-jsonl", "account-default", "negative-files")
@pytest.mark.parametrize("sink", SINKS)
@pytest.mark.parametrize("name", NUMBERS)
def test_no_number_of_a_vault_is_shown(pyplay: CommandLine, name: str, sink: str) -> None:
    everything = shown(pyplay, NUMBERS[name], sink)
    assert str(NUMBERS[name]) not in everything
    assert "********" in everything


@pytest.mark.long
@pytest.mark.parametrize(
    ("date", "sink"), [(dt.date(1987, 2, 3), "yaml"), (dt.datetime(1987, 2, 3, 4, 5, 6, tzinfo=dt.UTC), "files")]
)
def test_no_date_of_a_vault_is_shown(pyplay: CommandLine, date: dt.date, sink: str) -> None:
    everything = shown(pyplay, date, sink)
    assert "1987-02" not in everything
    assert "1987, 2" not in everything


def test_numbers_and_dates_that_are_keys_in_a_vault_can_be_written_as_yaml(pyplay: CommandLine) -> None:
    pyplay.write({"group_vars/all": "table: [{5: a}, {2001-02-03: b}]", "pw": "word"})
    encrypt_files(pyplay, "group_vars/all")
    done = pyplay.play("- assert: {that: table | to_yaml | from_yaml == table}", ANSIBLE_VAULT_PASSWORD_FILE="pw")
    assert done.code == 0, done.out + done.err


READS = {
    "file": "secrets.yml",
    "directory": {"dir": "vars"},
    "name": {"file": "secrets.yml", "name": "below"},
    "not a mapping": "list.yml",
    "no YAML": "broken.yml",
}


@pytest.mark.long
@pytest.mark.gate_cases("file-default", "file-yaml", "file-json", "file-jsonl", "name-jsonl", "no YAML-files")
@pytest.mark.parametrize("sink", SINKS)
@pytest.mark.parametrize("kind", READS)
def test_include_vars_shows_nothing_of_encrypted_files(pyplay: CommandLine, kind: str, sink: str) -> None:
    read = {"include_vars": READS[kind], "register": "r", "ignore_errors": True}
    loop = {"include_vars": "{{ item }}", "loop": ["plain.yml", "secrets.yml"]}
    tasks: list[Any] = [read, loop, {"debug": {"msg": "{{ r | dict2items | map(attribute='key') | sort }}"}}]
    inside = "text: zebra text\nnumber: 84431\nshort: ze\nwhen: 2001-02-03\n"
    pyplay.write({
        "pw": "word\n", "secrets.yml": inside, "vars/secrets.yml": inside, "vars/a.yml": "plain: yes\n",
        "list.yml": "- zebra text\n- 84431", "broken.yml": f"{inside}]zebra text",
        "plain.yml": "{plain: 1}", "site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]),
    })  # fmt: skip
    files = ["secrets.yml", "vars/secrets.yml", "list.yml", "broken.yml"]
    encrypt_files(pyplay, *files)
    done = pyplay("-i", "h,", "-c", "local", "site.yml", "-vvv", "--vault-password-file", "pw", **SINKS[sink])
    written = [*(pyplay.root / "kept").glob("**/*"), pyplay.root / "kept.log"]
    everything = done.out + done.err + "".join(path.read_text() for path in written if path.is_file())
    for part in ("zebra", "84431", "short", "2001-02", "number"):
        assert part not in everything
    assert done.code == 0
    assert "ansible_included_var_files" in everything  # the registered result is complete


def test_an_ad_hoc_include_vars_of_an_encrypted_file_shows_nothing(pyplay: CommandLine) -> None:
    pyplay.write({"secrets.yml": "text: zebra text\n", "pw": "word\n"})
    encrypt_files(pyplay, "secrets.yml")
    ask = ("adhoc", "-i", "h,", "-c", "local", "h", "-m", "include_vars", "-a", "secrets.yml")
    done = pyplay(*ask, "--vault-password-file", "pw")
    assert done.code == 0
    assert "no_log" in done.out
    assert "zebra" not in done.out


def test_no_line_of_an_encrypted_file_is_shown_with_an_error(pyplay: CommandLine) -> None:
    pyplay.write({"tasks.yml": "- name: one\n  fail:\n", "pw": "word\n",
                  "site.yml": "- hosts: all\n  gather_facts: false\n  tasks: [{include_tasks: tasks.yml}]\n"})  # fmt: skip
    encrypt_files(pyplay, "tasks.yml")
    body = (pyplay.root / "tasks.yml").read_text().splitlines()
    done = pyplay("-i", "h,", "-c", "local", "site.yml", "--vault-password-file", "pw")
    assert "tasks.yml:1" in done.out + done.err
    assert not any(line in done.out + done.err for line in body)


SPELT = (
    'it\'s "zebra" \\ <&> gehëim, long enough to be folded by whoever writes YAML, since it takes more than one line'
)
TOKEN = "zebra-Token+with/42"
SPELLINGS: dict[str, str] = {
    "as it is": SPELT,
    "JSON": json.dumps(SPELT),
    "JSON in JSON": json.dumps(json.dumps({"a": SPELT}, ensure_ascii=False)),
    "YAML, single quotes": yaml.safe_dump({"a": SPELT}, default_style="'"),
    "YAML, double quotes": yaml.safe_dump({"a": SPELT}, default_style='"', allow_unicode=True),
    "YAML, folded": yaml.safe_dump({"a": SPELT.replace("'", "")}, width=40, allow_unicode=True),
    "shell": shlex.quote(SPELT),
    "URL": quote(SPELT),
    "form": quote_plus(SPELT),
    "Python": repr(SPELT),
    "base64": base64.b64encode(SPELT.encode()).decode(),
    **{
        f"base64, {skipped} bytes before": base64.b64encode(b"x" * skipped + TOKEN.encode() + b"!").decode()
        for skipped in range(3)
    },
    "base64 for URLs": base64.urlsafe_b64encode(b"me:" + TOKEN.encode()).decode(),
}
"""The forms in which a program may print a secret that it received."""


def seen(spelling: str, everything: str) -> list[str]:
    """The words of the secrets that can be read in `everything`."""
    if spelling.startswith("base64"):
        inner = SPELLINGS[spelling][12:-4].rstrip("=")
        return [inner] if inner in everything else []
    return [word for word in ("zebra", "folded", "writes", "takes more", "geh") if word in everything]


@pytest.mark.long
@pytest.mark.parametrize("sink", SINKS)
def test_no_spelling_of_a_secret_is_shown(pyplay: CommandLine, sink: str) -> None:
    told = "\n".join(SPELLINGS.values())
    tasks = [
        {"debug": {"msg": "{{ spelt }} {{ other }} {{ token }}"}},
        {"command": "cat spelt.txt", "register": "r"},
        {"debug": {"msg": "{{ r.stdout }}"}},
        {"copy": {"src": "spelt.txt", "dest": "{{ playbook_dir }}/out"}},
        {"fail": {"msg": "{{ r.stdout }}"}, "ignore_errors": True},
    ]
    pyplay.write({
        "secrets.yml": json.dumps({"spelt": SPELT, "other": SPELT.replace("'", ""), "token": TOKEN}) + "\n",
        "pw": "word\n", "spelt.txt": told,
        "site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "vars_files": ["secrets.yml"], "tasks": tasks}]),
    })  # fmt: skip
    encrypt_files(pyplay, "secrets.yml")
    done = pyplay("-i", "h,", "-c", "local", "site.yml", "-vvv", "--diff", "--vault-password-file", "pw", **SINKS[sink])
    assert done.code == 0, done.out + done.err
    files = [*(pyplay.root / "kept").glob("**/*"), pyplay.root / "kept.log"]
    everything = done.out + done.err + "".join(path.read_text() for path in files if path.is_file())
    assert {name: found for name in SPELLINGS if (found := seen(name, everything))} == {}


DERIVED = {
    "upper": "{{ secret | upper }}",
    "reversed": "{{ secret | reverse }}",
    "a slice": "{{ secret[3:-2] }}",
    "a slice of a part": "{{ (secret ~ '!')[6:] | upper }}",
    "a method": "{{ secret.title() }}",
    "split": "{{ secret.split('-') }}",
    "a split filter": "{{ secret | split('-') }}",
    "with a user's name": "{{ ('admin:' ~ secret) | b64encode }}",
    "hash": "{{ secret | hash('sha256') }}",
    "checksum of text with it": "{{ ('<' ~ secret ~ '>') | checksum }}",
    "twice": "{{ secret | b64encode | b64encode }}",
    "regex": "{{ secret | regex_replace('-', '_') }}",
    "regex_search": "{{ secret | regex_search('[a-z]+$') }}",
    "document": "{{ (document | from_json).key }}",
    "document in YAML": "{{ (document | from_yaml).nested[0] }}",
    "a number in a document": "{{ (document | from_json).port }}",
    "first": "{{ secret | truncate(9) }}",
    "letters": "{{ secret | list }}",
    "letters in a text": "<{{ ('a' ~ secret) | list }}>",
    "letters joined": "{{ secret | list | join(' ') }}",
    "letters in JSON": "{{ secret | list | to_json }}",
    "letters changed": "{{ secret | map('upper') | list }}",
    "letters in batches": "{{ secret | batch(3) }}",
    "letters sorted": "{{ secret | sort }}",
    "a command": "{{ lookup('pipe', 'echo ' ~ secret ~ ' | tr a-z b-za') }}",
    "a command's lines": "{{ query('lines', 'echo ' ~ secret ~ ' | tr a-z c-zab') }}",
    "an encrypted table": "{{ lookup('csvfile', 'db', file='table.csv', delimiter=',') }}",
    "an encrypted template": "{{ lookup('template', 'secret.j2') }}",
    "over set_fact": "{{ kept | upper }}",
}


@pytest.mark.long
def test_values_that_templates_derive_from_a_secret_are_not_shown(pyplay: CommandLine) -> None:
    secret, document = "quokka-zebra-numbat", {"key": "wombat", "nested": ["bilby"], "port": 71234}
    tasks: list[Any] = [{"set_fact": {"kept": "{{ secret }}"}}]
    tasks += [{"debug": {"msg": "x"}, "vars": {"made": made}, "loop": ["{{ made }}"]} for made in DERIVED.values()]
    tasks += [{"debug": {"msg": "{{ secret | length }} {{ 'present' if secret else 'absent' }} {{ 'plain' | upper }}"}}]
    pyplay.write({
        "secrets.yml": json.dumps({"secret": secret, "document": json.dumps(document)}) + "\n", "pw": "word\n",
        "table.csv": "db,echidna\n", "secret.j2": "platypus {{ 1 + 1 }}",
        "site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "vars_files": ["secrets.yml"], "tasks": tasks}]),
    })  # fmt: skip
    encrypt_files(pyplay, "secrets.yml", "table.csv", "secret.j2")
    done = pyplay("-i", "h,", "-c", "local", "site.yml", "-v", "--vault-password-file", "pw")
    assert done.code == 0, done.out + done.err
    shown = [line for line in done.out.splitlines() if "(item=" in line]
    assert len(shown) == len(DERIVED)
    assert {name: line for name, line in zip(DERIVED, shown, strict=True) if "********" not in line} == {}
    assert "19 present PLAIN" in done.out


SHORT = """\
- hosts: all
  gather_facts: false
  vars_files: [secrets.yml]
  vars:
    alias: "{{ vault_tls }}"
    nested: {wrapped: "{{ vault_tls }}", public: true}
    other: {tls: false}
    inline: !vault INLINE
  tasks:
  - debug: {var: vault_tls}
  - debug: {var: alias}
  - debug: {var: inline}
  - debug: {var: pin}
  - debug: {var: grouped}
  - debug: {var: extra}
  - include_vars: more.yml
  - debug: {var: more}
  - include_role: {name: r}
  - debug: {var: "hostvars[inventory_hostname].grouped"}
  - debug: {var: db}
  - debug: {var: db.tls}
  - debug: {var: nested.wrapped}
  - debug: {var: digits}
  - debug: {var: (document | from_json).inside}
  - debug: {msg: "{{ vault_tls }}"}
  - debug: {msg: "it is {{ db.tls | lower }}"}
  - debug: {msg: "it is {{ db }}"}
  - debug: {msg: "{{ db | to_json }}"}
  - set_fact: {copied: "{{ pin }}"}
  - debug: {var: copied}
  - debug: {msg: item}
    loop: "{{ db | dict2items }}"
  - assert: {that: [vault_tls is sameas true, copied == 731, db.code == 'q7z', inline == 'k9'], quiet: true}
  - debug: {msg: [PUBLIC, "{{ nested.public }}", "{{ other }}", "{{ 700 + 31 }}"]}
"""


@pytest.mark.long
def test_booleans_and_short_values_are_masked_under_their_names(pyplay: CommandLine) -> None:
    secrets = {"vault_tls": True, "pin": 731, "db": {"tls": True, "code": "q7z"}, "digits": [731, 2]}
    pyplay.write({
        "secrets.yml": json.dumps(secrets | {"document": '{"inside": true}'}), "group_vars/all": "grouped: true\n",
        "pw": "word\n", "inline": "k9",
        "more.yml": "more: true", "extra.yml": "extra: true", "roles/r/vars/main.yml": "own: true",
        "roles/r/defaults/main.yml": "preset: true", "roles/r/tasks/main.yml": "[debug: {var: own}, debug: {var: preset}]",
        "inv": "h ansible_connection=local\n",
    })  # fmt: skip
    files = "secrets.yml group_vars/all inline more.yml extra.yml roles/r/vars/main.yml roles/r/defaults/main.yml"
    encrypt_files(pyplay, *files.split())
    pyplay.write({"site.yml": SHORT.replace("INLINE", json.dumps((pyplay.root / "inline").read_text()))})
    done = pyplay("-i", "inv", "site.yml", "-v", "-e", "@extra.yml", "--vault-password-file", "pw")
    assert done.code == 0, done.out + done.err
    hidden, _, public = done.out.replace("no_log: true", "").partition("PUBLIC")
    assert [line for line in hidden.splitlines() if re.search(r"(?i)\b(true|731|q7z|k9)\b", line)] == []
    assert re.findall(r"true|false|731", public) == ["true", "false", "731"]


@pytest.mark.long
@pytest.mark.parametrize("words", [("plan",), ("--check", "--diff")])
def test_the_rendered_lines_of_an_encrypted_template_are_masked(pyplay, words):
    play = "- {hosts: localhost, gather_facts: false, tasks: [template: {src: s.j2, dest: made}]}"
    pyplay.write({"pw": "x", "s.j2": "first\nkey=hunter22 for {{ inventory_hostname }}\n", "site.yml": play})
    pyplay("vault", "encrypt", "--vault-password-file=pw", "s.j2")
    done = pyplay(*words, "--vault-password-file=pw", "site.yml")
    assert (done.code, "+********" in done.out, "hunter22" in done.out) == (0, True, False), done
