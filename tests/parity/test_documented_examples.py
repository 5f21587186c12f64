"""The documented examples of filters, tests and lookups give what they give under ansible-core on Python 3.13."""

import json
import os
import re
import sys
from pathlib import Path

import pytest
from documented_examples import examples_of, playbook
from starts import run_command

pytestmark = [pytest.mark.parity, pytest.mark.full]

RELEASES = ("ansible-15", "ansible-12", "ansible-10")
WITHOUT_NETWORK = ("unshare", "--map-root-user", "--net")
# Two runs of these give different values, so only their success is compared.
VARIES = re.compile(r"random|shuffle|now\(|strftime\b(?!\()|password_hash|\bvault\(|persist_until")
# The examples that differ for another reason than Python: the plugin, and a text in the example.
KNOWN = {
    # pyplay gives the documented value, and ansible-core 2.22 does not.
    "ansible.netcommon.type5_pw (filter)": "salt=",
    "community.general.ansible_type (test)": "'_AnsibleTaggedFloat': 'float'",
    # These list the variables that the tool itself defines, in its own order.
    "ansible.builtin.varnames (lookup)": "",
    "ansible.builtin.vars (lookup)": "varnames",
}
# In ansible 10, these predate the classes of ansible-core 2.19, and work only under pyplay.
OUTDATED = {"community.general.ansible_type (test)", "community.general.reveal_ansible_type (filter)"}


def examples_in(installed, release):
    """Return the examples of a release that no newer release has, or those of ansible-core's own plugins."""
    if release == "ansible-core":
        return list(
            examples_of("ansible.builtin", next(installed.glob("core/lib/*/site-packages/ansible/plugins")), [])
        )
    examples = []
    for plugins in sorted((installed / release).glob("ansible_collections/*/*/plugins")):
        if any((plugins / kind).exists() for kind in ("filter", "test", "lookup")):
            inner = plugins.relative_to(installed / release)
            newer = [installed / other / inner for other in RELEASES[: RELEASES.index(release)]]
            examples += examples_of(".".join(inner.parts[1:3]), plugins, newer)
    return examples


def results_of(command, directory, environ):
    done = run_command([*WITHOUT_NETWORK, *command, "site.yml"], cwd=directory, env=environ)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    return json.loads((directory / "results.json").read_text())


def agree(example, theirs, ours):
    """Whether pyplay gives ansible-core's value. Where ansible-core fails, no working playbook can differ."""
    if theirs.get("failed") or ours.get("failed"):
        return bool(theirs.get("failed"))
    if example.plugin in KNOWN and KNOWN[example.plugin] in str(example):
        return True
    return json.dumps(ours.get("msg")) == json.dumps(theirs.get("msg")) or bool(VARIES.search(str(example)))


@pytest.mark.parametrize("release", ["ansible-core", *RELEASES])
def test_examples_give_the_same_values(pyplay, release):
    installed = Path(os.environ.get("PYPLAY_EXAMPLE_PACKAGES") or pytest.skip("run `.ci/setup all` first"))
    examples = examples_in(installed, release)
    (pyplay.root / "site.yml").write_text(playbook(examples))
    environ = {
        **pyplay.environ,
        "ANSIBLE_COLLECTIONS_PATH": installed / release,
        "PYTHONPATH": installed / "libraries",
    }

    theirs = results_of([installed / "core/bin/ansible-playbook"], pyplay.root, environ)
    ours = results_of([sys.executable, "-m", "pyplay"], pyplay.root, environ)

    values = sum(not result.get("failed") for result in theirs)
    print(f"{len(examples)} examples, of which ansible-core evaluates {values}")  # noqa: T201  # shown with -s
    assert values > len(examples) / 2
    assert not [
        (example.plugin, example.template, their.get("msg"), our.get("msg"))
        for example, their, our in zip(examples, theirs, ours, strict=True)
        if not agree(example, their, our) and not (release == "ansible-10" and example.plugin in OUTDATED)
    ]
