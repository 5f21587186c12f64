"""A worker gets many files in few messages, gets them fresh, and gets no others."""

from __future__ import annotations

import os

import pytest
from clusters import play, redis_client

from pyplay.base.source.vault import VaultSecret, encrypt

pytestmark = pytest.mark.long
MANY = range(150)
THINGS = "collections/ansible_collections/own/things/plugins"


@pytest.mark.full
def test_round_trips_do_not_grow_with_files_items_or_hosts(run, cluster):
    imports = "".join(f"import ansible_collections.own.things.plugins.module_utils.u{n}\n" for n in MANY)
    files = {
        f"{THINGS}/modules/m.py": f"{imports}import ansible.module_utils.basic\nprint('{{}}')",
        f"{THINGS}/filter/f.py": f"{imports}class FilterModule:\n    def filters(self): return {{'f': str}}",
        "page.j2": "".join(f"{{% include 'tree/n{n}.yml' %}}" for n in MANY),
        "many.ini": f"[many]\nn[0:{MANY[-1]}]",
    }
    for n in MANY:
        files |= {f"{THINGS}/module_utils/u{n}.py": f"N = {n}", f"{THINGS}/modules/m{n}.py": ""}
        files |= {f"tree/n{n}.yml": f"v{n}: x{os.urandom(500).hex()}\n", f"deep/{n}/a.yml": f"d{n}: 1"}
    tasks = [
        {"own.things.m": {}},
        {"debug": {"msg": "{{ 1 | own.things.f }}"}},
        {"copy": {"src": "{{ 'tree' }}", "dest": f"{run.root}/copied"}},
        {"template": {"src": "page.j2", "dest": f"{run.root}/page"}},
        {"assemble": {"src": "tree", "dest": f"{run.root}/joined", "remote_src": False}},
        {"include_vars": {"dir": "deep"}},
        {"include_vars": "{{ item }}", "with_fileglob": ["tree/*"]},
        {"debug": {"var": "item"}, "with_file": [f"tree/n{n}.yml" for n in MANY]},
        {"debug": {"var": "item"}, "with_first_found": [*map(str, MANY), "page.j2"]},
    ]
    each = {"set_fact": {"own": "{{ lookup('file', 'tree/' ~ inventory_hostname ~ '.yml') }}"}}
    run.write({**files, "one.yml": play(*tasks, hosts="demo1"), "many.yml": play(each, hosts="many")})
    with redis_client(cluster) as client:
        client.config_resetstat()
        done = run("one.yml", "many.yml", "-i", run.environ["ANSIBLE_INVENTORY"], "-i", "many.ini", "-f", "200")
        trips = client.info("commandstats")["cmdstat_lpush"]["calls"] // 2
    assert done.code == 0, done.out + done.err
    assert trips < len(MANY)
    assert (run.root / "copied/tree/n7.yml").read_text() == files["tree/n7.yml"]
    assert (run.root / "page").read_text() == "".join(files[f"tree/n{n}.yml"].strip() for n in MANY)


def test_reading_ahead_sends_nothing_that_the_tasks_leave_alone_and_nothing_stale(run, cluster):
    foreign, out = f"foreign: x{os.urandom(8).hex()}", run.root / "out"
    copy = {"copy": {"src": "{{ 'tree/' }}", "dest": str(out), "local_follow": False}}
    tasks = [
        copy,
        {"shell": f"cd {run.root}/tree; echo new | tee a b"},
        copy,
        {"copy": {"src": "conf/{{ item }}.yml", "dest": str(out)}, "loop": ["east", "west"], "when": "item == 'east'"},
        {"copy": {"src": f"{run.root}/conf/west.yml", "dest": str(out), "remote_src": True}},
        {"include_vars": {"dir": "conf", "files_matching": "east"}},
        {"template": {"src": "page.j2", "dest": str(out)}},
        {"debug": {"msg": "{{ query('fileglob', 'conf/*') + query('first_found', 'conf/west.yml') }}"}},
        {"debug": {"msg": "{{ lookup('pipe', 'echo ' ~ item ~ ' >> log') }}"}, "loop": [1, 2]},
    ]
    files = {"conf/east.yml": "a: 1", "conf/west.yml": foreign, "tree/a": "old\n"}
    page = "{% if a == 2 %}{% include 'conf/west.yml' %}{% endif %}"
    run.write({"site.yml": play(*tasks, hosts="demo1"), "page.j2": page, **files})
    (run.root / "tree/link").symlink_to("../conf/west.yml")
    done = run("site.yml")
    assert done.code == 0, done.out + done.err
    assert [path.read_text() for path in (out / "a", out / "b", run.root / "log")] == ["new\n", "new\n", "1\n2\n"]
    stored = [path.read_bytes() for path in cluster.directory.glob("pyplay-worker-*/*")]
    assert b"a: 1" in stored
    assert foreign.encode() not in stored


@pytest.mark.full
def test_the_whole_worker_has_the_environment_and_collections_of_the_run_but_no_vault_password(run):
    plugin = """
        import os
        from concurrent.futures import ThreadPoolExecutor

        def expand(text):
            return ThreadPoolExecutor().submit(os.path.expandvars, text).result()

        class FilterModule:
            def filters(self):
                return {"expand": expand}
    """
    task = {"debug": {"msg": "{{ '$STAGE $WORD' | own.things.expand }} {{ lookup('file', 'vaulted') | length }}"}}
    files = {f"site/{THINGS}/filter/expand.py": plugin, "password": "sesame", "site.yml": play(task, hosts="demo1")}
    run.write({**files, "vaulted": encrypt(b"a hidden text", VaultSecret("", b"sesame"))})
    environment = {"STAGE": "production", "WORD": "sesame", "PYTHONPATH": f"{run.root}/site/collections"}
    done = run("site.yml", "--vault-password-file", "password", **environment)
    assert "production $WORD 13" in done.out, done.out + done.err
