"""What a task reads on the controller, after an earlier one may have written there."""

from __future__ import annotations

import json
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest
from random_projects.controller_reads import PLUGINS

pytestmark = pytest.mark.long

DATA = "{{ playbook_dir }}/data"
OUT = "{{ playbook_dir }}/out"


def out(expression):
    return {"copy": {"dest": "{{ playbook_dir }}/out", "content": f"{{{{ {expression} }}}}"}}


# Each reader has the text of `data/file`, in which WORD is replaced, and the tasks that bring that word to `out`.
READERS = {
    "file": ("WORD", [out("lookup('file', 'data/file')")]),
    "link": ("WORD", [out("lookup('file', 'link')")]),
    "csvfile": ("k\tWORD", [out("lookup('csvfile', 'k file=data/file')")]),
    "password": ("WORD-secret", [out("lookup('password', 'data/file')[:3]")]),
    "pipe": ("WORD", [out("lookup('pipe', 'cat data/file')")]),
    "template-lookup": ("WORD", [out("lookup('template', 'data/file')")]),
    "lookup-plugin": ("WORD", [out("lookup('text_of', 'data/file')")]),
    "filter-plugin": ("WORD", [out("['data/file'] | map('text_of') | first")]),
    "test-plugin": ("WORD", [out(repr(w)) | {"when": f"'data/file' is holding('{w}')"} for w in ("old", "new")]),
    "set_fact": ("WORD", [{"set_fact": {"word": "{{ lookup('text_of', 'data/file') }}"}}, out("word")]),
    "loop": ("WORD", [out("item") | {"with_text_of": "data/file"}]),
    "copy": ("WORD", [{"copy": {"src": "data/file", "dest": "{{ playbook_dir }}/out"}}]),
    "template": ("WORD", [{"template": {"src": "data/file", "dest": "{{ playbook_dir }}/out"}}]),
    "assemble": ("WORD", [{"assemble": {"src": "data", "regexp": "file", "dest": OUT, "remote_src": False}}]),
    "included-template": ("WORD", [{"template": {"src": "outer.j2", "dest": "{{ playbook_dir }}/out"}}]),
    "include_vars": ("word: WORD", [{"include_vars": "data/file"}, out("word")]),
    "include_tasks": ("- set_fact: word=WORD", [{"include_tasks": "data/file"}, out("word")]),
}
WRITERS = {
    "copy": {"copy": {"src": "wanted", "dest": f"{DATA}/file"}},
    "command": {"command": "cp wanted data/file"},
    "silent-command": {"command": "cp wanted data/file", "changed_when": False},
    "fetch": {"fetch": {"src": "{{ playbook_dir }}/wanted", "dest": "data/file", "flat": True}},
}


def write(pyplay, tasks, files):
    site = [{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]
    pyplay.write({"site.yml": json.dumps(site), "outer.j2": "{% include 'data/file' %}", "data/other": ""})
    pyplay.write(PLUGINS | files)
    (pyplay.root / "link").symlink_to("data/file")


def succeed(pyplay, *command):
    done = pyplay(*command)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


@pytest.mark.gate_cases("file-copy-True", "include_tasks-fetch-False")
@pytest.mark.parametrize("exists", [True, False])
@pytest.mark.parametrize("writer", WRITERS)
@pytest.mark.parametrize("reader", READERS)
def test_an_apply_reads_what_an_earlier_task_has_written(pyplay, reader, writer, exists):
    text, tasks = READERS[reader]
    old = {"data/file": text.replace("WORD", "old"), "out": "old"} if exists else {}
    write(pyplay, [WRITERS[writer], *tasks], {"wanted": text.replace("WORD", "new"), **old})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert (pyplay.root / "out").read_text() == "new"


@pytest.mark.gate_cases("file", "link", "csvfile", "password", "include_tasks")
@pytest.mark.parametrize("reader", READERS)
def test_a_converged_reader_is_not_listed_after_a_command(pyplay, reader):
    text, tasks = READERS[reader]
    text = text.replace("WORD", "old")
    write(pyplay, [{"command": "true"}, WRITERS["copy"], *tasks], {"wanted": text, "data/file": text, "out": "old"})
    shown = succeed(pyplay, "plan", "site.yml")
    assert "[copy" not in shown
    assert "[template" not in shown
    assert "/out" not in shown


@pytest.mark.parametrize("reader", ["file", "lookup-plugin", "filter-plugin"])
def test_a_preview_shows_the_present_value(pyplay, reader):
    write(pyplay, [{"command": "true"}, *READERS[reader][1]], {"data/file": "present", "out": "old"})
    assert "+present" in succeed(pyplay, "plan", "site.yml")


@pytest.mark.gate_cases("assemble", "copy", "csvfile", "file", "filter-plugin", "template-lookup")
@pytest.mark.parametrize("reader", sorted(READERS.keys() - {"test-plugin"}))
def test_no_preview_shows_a_value_that_the_plan_replaces(pyplay, reader):
    text, tasks = READERS[reader]
    files = {"wanted": text.replace("WORD", "new"), "data/file": text.replace("WORD", "old")}
    write(pyplay, [WRITERS["copy"], *tasks], files)
    assert "+old" not in succeed(pyplay, "plan", "site.yml")


def test_a_removal_is_not_previewed_with_names_that_the_plan_replaces(pyplay):
    remove = {"file": {"path": f"{DATA}/{{{{ item }}}}", "state": "absent"}, "loop": "{{ names }}"}
    files = {"wanted": "names: [new]", "data/file": "names: [other]"}
    write(pyplay, [WRITERS["copy"], {"include_vars": "data/file"}, remove], files)
    shown = succeed(pyplay, "plan", "site.yml")
    assert "data/other" not in shown
    assert "the task removes every item in its loop at apply time" in shown


def test_a_change_is_listed_along_a_chain_of_files(pyplay):
    middle = {"copy": {"dest": f"{DATA}/middle", "content": "{{ lookup('file', 'data/file') }}"}}
    files = {"wanted": "new", **dict.fromkeys(("data/file", "data/middle", "out"), "old")}
    write(pyplay, [WRITERS["copy"], middle, out("lookup('file', 'data/middle')")], files)
    assert "/out" in succeed(pyplay, "plan", "site.yml")


@pytest.mark.parametrize("writer", ["copy", "command"])
def test_a_new_file_is_found(pyplay, writer):
    tasks = [
        out("query('fileglob', 'data/*') | length ~ ('data/file' is exists)"),
        {"copy": {"src": "{{ item }}", "dest": "{{ playbook_dir }}/first"}, "with_first_found": ["data/file", "out"]},
        {"copy": {"src": "data/", "dest": "{{ playbook_dir }}/tree"}},
    ]
    write(pyplay, [WRITERS[writer], *tasks], {"wanted": "new", "out": "old", "tree/other": ""})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert [(pyplay.root / name).read_text() for name in ("out", "first", "tree/file")] == ["2True", "new", "new"]


def test_an_edit_after_the_plan_is_not_taken_for_the_work_of_a_command(pyplay):
    write(pyplay, [{"command": "true"}, *READERS["include_vars"][1]], {"data/file": "word: old"})
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    pyplay.write({"data/file": "word: new"})
    succeed(pyplay, "apply", "x.plan")
    assert (pyplay.root / "out").read_text() == "old"


def test_a_plugin_in_a_connection_variable_does_not_hide_the_hosts_tasks(pyplay):
    task = out("'shown'") | {"vars": {"ansible_connection": "{{ lookup('text_of', 'data/file') }}"}}
    write(pyplay, [{"command": "true"}, task], {"data/file": "local"})
    assert "+shown" in succeed(pyplay, "plan", "site.yml")


def test_a_lookup_reads_what_a_rescue_has_written(pyplay):
    block = {
        "block": [{"copy": {"dest": f"{DATA}/other", "content": "x", "validate": "false %s"}}],
        "rescue": [WRITERS["copy"]],
    }
    write(pyplay, [block, *READERS["file"][1]], {"wanted": "new", "data/file": "old"})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert (pyplay.root / "out").read_text() == "new"


@pytest.mark.gate_cases("play0-copy", "play1-command")
@pytest.mark.parametrize("writer", ["copy", "command"])
@pytest.mark.parametrize(
    "play", [{"tasks": [out("hostvars.localhost.word")]}, {"vars_files": ["data/file"], "tasks": [out("word")]}]
)
def test_a_later_play_gets_the_new_variables(pyplay, writer, play):
    first = {"hosts": "localhost", "gather_facts": False, "tasks": [WRITERS[writer]]}
    first["tasks"] += [] if "vars_files" in play else [{"include_vars": "data/file"}]
    site = json.dumps([first, {"hosts": "a", "gather_facts": False, **play}])
    write(pyplay, [], {"site.yml": site, "wanted": "word: new", "data/file": "word: old"})
    succeed(pyplay, "apply", "site.yml", "--auto-approve", "-i", "a,", "-c", "local")
    assert (pyplay.root / "out").read_text() == "new"


@pytest.mark.parametrize("is_there", [True, False])
def test_an_archive_that_a_command_builds_is_unpacked(pyplay, is_there):
    unpack = {"unarchive": {"src": "made.tar", "dest": DATA}}
    write(pyplay, [{"command": "tar cf made.tar wanted"}, unpack], {"wanted": "old"})
    if is_there:
        succeed(pyplay, "site.yml")
    pyplay.write({"wanted": "newer"})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert (pyplay.root / "data/wanted").read_text() == "newer"


@pytest.mark.parametrize("writer", ["copy", "command"])
def test_the_condition_of_a_meta_task_is_read_again(pyplay, writer):
    ending = {"meta": "end_host", "when": "'data/file' is holding('new')"}
    write(pyplay, [WRITERS[writer], ending, out("'reached'")], {"wanted": "new", "data/file": "old"})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert not (pyplay.root / "out").exists()


@pytest.mark.parametrize("writer", ["copy", "command"])
def test_a_plugin_that_opens_nothing_is_called_again(pyplay, writer):
    plugin = """
        import os

        class FilterModule:
            def filters(self):
                return {"size": lambda name: os.path.getsize("data/" + name)}
    """
    tasks = [WRITERS[writer], out("'file' | size") | {"when": "'file' | size > 3"}]
    write(pyplay, tasks, {"wanted": "newer", "data/file": "old", "filter_plugins/size.py": plugin})
    assert "not shown as a change in the plan" in succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert (pyplay.root / "out").read_text() == "5"


@pytest.mark.parametrize("path", [f"{DATA}/file", DATA])
def test_the_removal_of_what_a_fetch_brings_is_listed(pyplay, path):
    write(pyplay, [WRITERS["fetch"], {"name": "Remove", "file": {"path": path, "state": "absent"}}], {"wanted": "new"})
    assert "[Remove" in succeed(pyplay, "plan", "site.yml")


def test_a_task_that_undoes_a_fetch_is_listed(pyplay):
    restore = {"name": "Restore", "copy": {"dest": f"{DATA}/file", "content": "old"}}
    write(pyplay, [WRITERS["fetch"], restore], {"wanted": "new", "data/file": "old"})
    assert "[Restore" in succeed(pyplay, "plan", "site.yml")


@pytest.mark.parametrize("reader", ["pipe", "filter-plugin"])
def test_a_handler_reads_again_at_its_second_flush(pyplay, reader):
    word = READERS[reader][1][0]["copy"]["content"]
    notify = {"debug": {}, "changed_when": True, "notify": "Read"}
    tasks = [notify, {"meta": "flush_handlers"}, WRITERS["copy"], notify, {"meta": "flush_handlers"}, out("word")]
    write(pyplay, [], {"data/file": "old", "wanted": "new"})
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play | {"handlers": [{"name": "Read", "set_fact": {"word": word}}]}])})
    succeed(pyplay, "apply", "site.yml", "--auto-approve")
    assert (pyplay.root / "out").read_text() == "new"


def test_a_strict_apply_stops_at_a_template_that_a_command_has_rewritten(pyplay):
    write(pyplay, [WRITERS["command"], *READERS["template"][1]], {"data/file": "old", "wanted": "new"})
    done = pyplay("apply", "site.yml", "--auto-approve", "--strict")
    assert (done.code, (pyplay.root / "out").exists()) == (6, False)


def test_a_converged_fetch_is_no_work_but_the_apply_looks_again(pyplay):
    write(pyplay, [WRITERS["fetch"], *READERS["copy"][1]], dict.fromkeys(("wanted", "data/file", "out"), "old"))
    assert "Nothing to do" in succeed(pyplay, "plan", "site.yml", "--exit-code", "-o", "x.plan")
    pyplay.write({"wanted": "new"})
    succeed(pyplay, "apply", "x.plan", "--strict")
    assert (pyplay.root / "out").read_text() == "new"


def test_a_request_uploads_the_file_that_was_planned(pyplay):
    received = []

    class Receiver(BaseHTTPRequestHandler):
        def do_PUT(self):
            received.append(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(200)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Receiver) as server:
        request = {"url": f"http://127.0.0.1:{server.server_port}", "method": "PUT", "use_proxy": False}
        write(pyplay, [{"uri": {**request, "src": "data/file"}}], {"data/file": "planned"})
        succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
        pyplay.write({"data/file": "edited"})
        Thread(target=server.handle_request, daemon=True).start()
        succeed(pyplay, "apply", "x.plan")
    assert received == [b"planned"]
