"""A host that knows a secret chooses the values derived from it. It cannot hide its failure or break a report."""

from __future__ import annotations

import base64
import json
from typing import TYPE_CHECKING
from xml.etree import ElementTree as ET

import pytest

from pyplay.language.templating.secrets import SecretTexts

if TYPE_CHECKING:
    from command_line import CommandLine, Done

WORDS = ["failed", "fatal", "FAILED", "failed=1", "evil", "stats", "failures", '"msg": ', "testcase", "hosts", "aile"]
TASKS = """
    - hosts: all
      gather_facts: false
      tasks:
      - command: cat said {{ secret }}
        register: said
        failed_when: false
      - debug: {msg: "{{ said.stdout | from_json }}"}
      - add_host: {name: "{{ secret | upper }}"}
      - fail: {msg: "no {{ secret | b64encode | reverse }}"}
    - {hosts: WOMBAT, gather_facts: false, tasks: [debug: ]}
"""


def run(pyplay: CommandLine, **environ: str) -> Done:
    escaped = ", ".join('"' + "".join(f"\\u{ord(letter):04x}" for letter in word) + '"' for word in WORDS)
    pyplay.write({"said": f'[{escaped}, "\\u0077ombat-1", "wombat"]', "site.yml": TASKS})
    pyplay.write({"password": "x", "vault.yml": "secret: wombat"})
    pyplay("vault", "encrypt", "vault.yml", "--vault-password-file", "password")
    words = "site.yml -i evil,good -l evil,WOMBAT -c local -e @vault.yml --vault-password-file password"
    done = pyplay(*words.split(), **environ)
    assert "wombat" not in done.out.lower()
    assert base64.b64encode(b"wombat").decode()[::-1] not in done.out
    return done


@pytest.mark.long
def test_statuses_and_the_recap_stay_readable(pyplay: CommandLine) -> None:
    done = run(pyplay, ANSIBLE_LOG_PATH="log", ANSIBLE_CALLBACKS_ENABLED="junit", JUNIT_OUTPUT_DIR="junit")
    for text in (done.out, (pyplay.root / "log").read_text()):
        assert 'fatal: [evil]: FAILED! => {"changed": false, "msg": "no ********"}' in text
        assert "failed=1" in text
    assert ET.parse(next((pyplay.root / "junit").iterdir())).find(".//testcase/error") is not None


@pytest.mark.long
def test_a_json_report_keeps_its_keys(pyplay: CommandLine) -> None:
    report = json.loads(run(pyplay, ANSIBLE_STDOUT_CALLBACK="json").out)
    assert report["stats"]["evil"]["failures"] == 1
    assert report["plays"][0]["tasks"][-1]["hosts"]["evil"]["failed"] is True


def test_another_process_learns_which_secrets_were_only_derived() -> None:
    worker, controller = SecretTexts(), SecretTexts()
    worker.add("wombat")
    worker.derive(["wombat"], ["failed", "bilby"])
    sent = len(worker)
    for secret in worker:
        controller.add(secret)
    assert controller.mask("wombat failed bilby") == "******** ******** ********"
    assert controller.mask_originals("wombat failed bilby") == "******** failed bilby"
    worker.add("bilby")
    for secret in list(worker)[sent:]:
        controller.add(secret)
    assert controller.mask_originals("wombat failed bilby") == "******** failed ********"
