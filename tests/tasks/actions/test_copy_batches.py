"""A tree that is sent in batches ends up, and is reported, as with one call for each file."""

import os
import shutil

import pytest
from profiled import calls_of

from pyplay.tasks.actions import copy, copy_batches
from pyplay.tasks.remote import TaskRemote


@pytest.fixture
def tree(tmp_path, monkeypatch):
    monkeypatch.setattr(copy_batches, "BATCH_ENTRIES", 4)
    monkeypatch.setattr(copy_batches, "MAX_FILE_BYTES", 100)
    top = tmp_path / "tree"
    (top / "sub" / "empty").mkdir(parents=True)
    for name in ("same", "differs", "mode", "new", "link", "sub/new", "sub/é $HOME_NOT", "tidied"):
        (top / name).write_text(f"{name}\n")
    (top / "large").write_bytes(b"\xff" * 200)
    (top / "nothing").touch(0o700)
    (top / "dangling").symlink_to("nowhere")
    return top


def prepare(there, *, blocked):
    shutil.rmtree(there, ignore_errors=True)
    (there / "sub").mkdir(parents=True, mode=0o700)
    for name, text, mode in (("same", "same\n", 0o644), ("differs", "old", 0o640), ("mode", "mode\n", 0o600)):
        (there / name).write_text(text)
        (there / name).chmod(mode)
    (there / "link").symlink_to("same")
    (there / ".tidied.pyplay-0123").touch()
    if blocked:
        (there / "new" / "new").mkdir(parents=True)


def state_of(top):
    return sorted(
        (
            "backup" if path.name.endswith("~") else str(path),
            os.lstat(path).st_mode,
            path.read_bytes() if path.is_file() else b"",
        )
        for path in top.rglob("*")
    )


@pytest.mark.long
@pytest.mark.gate_cases("--False", "mode: '0644', backup: true-diff: true-False", "--True")
@pytest.mark.parametrize(
    ("options", "keywords", "blocked"),
    [
        ("", "", False),
        ("mode: preserve, directory_mode: '0750'", "", False),
        ("mode: 'u=rw,go=r', force: false", "", False),
        ("mode: '0644', backup: true", "diff: true", False),
        ("mode: '0644'", "check_mode: true", False),
        ("mode: wrong", "", False),
        ("", "", True),
    ],
)
def test_batches_do_what_single_calls_do(bench, tree, monkeypatch, options, keywords, blocked):
    there, outcomes = tree.with_name("there"), []
    task = f"- copy: {{src: {tree}/, dest: {there}, {options}}}\n  {keywords}\n"
    for many in (2, 1000):
        monkeypatch.setattr(copy, "_MANY_FILES", many)
        prepare(there, blocked=blocked)
        outcomes.append(([ended.result for ended in bench.run_all(task * 2)], state_of(there)))
    assert outcomes[0] == outcomes[1]
    assert outcomes[0][0][0]["failed" if blocked or "wrong" in options else "changed"]


def test_plain_files_need_no_call_of_their_own(bench, tree):
    with calls_of(TaskRemote.module, lambda arguments: arguments["args"]) as calls:
        assert bench.run(f"copy: {{src: {tree}/, dest: {tree.with_name('there')}}}").changed
    assert [args["dest"].rpartition("/")[2] for args in calls if "checksum" in args] == ["large", "é $HOME_NOT"]


@pytest.mark.parametrize(("src", "outside"), [("tree/", "precious"), ("flat/", "new")])
@pytest.mark.parametrize("files", [1, 5])
def test_only_a_copy_without_subdirectories_follows_links_on_the_host(bench, tmp_path, src, outside, files):
    for top in ("tree/sub", "flat", "there"):
        (tmp_path / top).mkdir(parents=True)
    for number in range(files):
        (tmp_path / src / f"f{number}").write_text("new")
    (tmp_path / "outside").write_text("precious")
    (tmp_path / "there/f0").symlink_to("../outside")
    bench.run_all(f"- copy: {{src: {tmp_path}/{src}, dest: {tmp_path}/there, follow: true}}")
    assert [(tmp_path / name).read_text() for name in ("there/f0", "outside")] == ["new", outside]


@pytest.mark.long
def test_a_relative_source_that_ends_in_a_dot_means_its_contents(pyplay):
    pyplay.write({"files/t/x": ""})
    pyplay.play("""
        - copy: {src: t/., dest: relative}
        - copy: {src: ., dest: all}
        - copy: {src: "{{ playbook_dir }}/files/t/.", dest: absolute}
    """)
    found = {str(path.relative_to(pyplay.root)) for path in pyplay.root.rglob("x")}
    assert found == {"files/t/x", "relative/x", "all/t/x", "absolute/t/x"}
