"""copy, template, fetch, script, assemble: with real modules over the local connection."""

from __future__ import annotations

import hashlib
import json
import os
import stat
import threading
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from bench import Bench

LONG = 3000
"""A job's time limit in seconds, and also its number of polls: the bench does not wait between polls."""


@pytest.fixture
def there(tmp_path: Path) -> Path:
    """The directory that represents the host."""
    path = tmp_path / "there"
    path.mkdir()
    return path


def test_content_is_written_once(bench: Bench, there: Path) -> None:
    text = f'copy: {{content: "a\\n", dest: {there}/f, mode: "0640"}}'
    found = bench.run_all(f"- {text}\n- {text}")
    assert [result.changed for result in found] == [True, False]
    assert (there / "f").read_text() == "a\n"
    assert stat.S_IMODE((there / "f").stat().st_mode) == 0o640
    assert found[0].result["checksum"] == hashlib.sha1(b"a\n").hexdigest()


@pytest.mark.parametrize(
    ("options", "said"),
    [
        ("dest: /x", "src (or content) is required"),
        ("src: a, content: b, dest: /x", "src and content are mutually exclusive"),
        ("content: b, dest: /tmp/", "can not use content with a dir as dest"),
        ("src: nowhere, dest: /x", "Could not find or access 'nowhere'\nSearched in:\n\t"),
        ("src: a", "dest is required"),
    ],
)
def test_copy_says_what_is_wrong(bench: Bench, options: str, said: str) -> None:
    assert said in bench.run(f"copy: {{{options}}}").result["msg"]


@pytest.mark.long
def test_structures_become_json_and_other_values_become_text(bench: Bench, there: Path) -> None:
    bench.run(f"copy: {{content: {{a: [1, é]}}, dest: {there}/f}}")
    assert (there / "f").read_text() == '{"a": [1, "\\u00e9"]}'
    bench.run(f"copy: {{content: true, dest: {there}/f}}")
    assert (there / "f").read_text() == "True"
    bench.run(f"copy: {{content: '{{\"a\":1}}', dest: {there}/f}}")
    assert (there / "f").read_text() == '{"a":1}'


def test_a_file_is_found_in_files_and_may_keep_its_mode(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "files").mkdir()
    source = tmp_path / "files" / "s.sh"
    source.write_text("x")
    source.chmod(0o750)
    result = bench.run(f"copy: {{src: s.sh, dest: {there}/, mode: preserve}}\ndiff: true")
    assert result.result["dest"] == f"{there}/s.sh"
    assert stat.S_IMODE((there / "s.sh").stat().st_mode) == 0o750
    (diff,) = result.result["diff"]
    assert (diff["after"], diff["after_header"]) == ("x", str(source))


@pytest.mark.long
def test_preserving_the_mode_of_content_gives_that_of_a_temporary_file(bench: Bench, there: Path) -> None:
    for _ in range(2):
        assert bench.run(f"copy: {{content: x, dest: {there}/f, mode: preserve}}").changed
        assert stat.S_IMODE((there / "f").stat().st_mode) == 0o600
        (there / "f").chmod(0o644)


def test_a_large_file_is_streamed(bench: Bench, tmp_path: Path, there: Path) -> None:
    data = bytes(range(256)) * 20_000
    (tmp_path / "big").write_bytes(data)
    assert bench.run(f"copy: {{src: big, dest: {there}/big}}").changed
    assert (there / "big").read_bytes() == data


@pytest.mark.parametrize(("slash", "base"), [("", "tree/"), ("/", "")])
def test_a_directory_is_copied_recursively(bench: Bench, tmp_path: Path, there: Path, slash: str, base: str) -> None:
    tree = tmp_path / "tree"
    (tree / "sub" / "empty").mkdir(parents=True)
    (tree / "a").write_text("A")
    (tree / "sub" / "b").write_text("B")
    (tree / "link").symlink_to("a")
    text = f"copy: {{src: tree{slash}, dest: {there}/, directory_mode: '0711', local_follow: false}}"
    found = bench.run_all(f"- {text}\n- {text}")
    assert [result.changed for result in found] == [True, False]
    assert (there / base / "sub" / "b").read_text() == "B"
    assert (there / base / "sub" / "empty").is_dir()
    assert (there / base / "link").readlink().name == "a"
    assert stat.S_IMODE((there / base / "sub").stat().st_mode) == 0o711


@pytest.mark.parametrize(("slash", "base"), [("", "tree/"), ("/", "")])
def test_existing_directories_with_files_keep_their_mode(
    bench: Bench, tmp_path: Path, there: Path, slash: str, base: str
) -> None:
    for name in "", "old", "old/empty":
        (tmp_path / "tree" / name).mkdir()
        (there / base / name).mkdir(exist_ok=True)
        (there / base / name).chmod(0o755)
    (tmp_path / "tree/old/new").mkdir()
    (tmp_path / "tree/old/new/a").touch()
    assert bench.run(f"copy: {{src: tree{slash}, dest: {there}, directory_mode: '0711'}}").changed
    modes = [stat.S_IMODE((there / base / name).stat().st_mode) for name in ("", "old", "old/empty", "old/new")]
    assert modes == [0o755, 0o755, 0o711, 0o711]


def test_without_force_a_subdirectory_that_has_all_files_gets_its_mode(
    bench: Bench, tmp_path: Path, there: Path
) -> None:
    for top in (tmp_path / "tree", there / "tree"):
        for name in ("", "complete", "partial"):
            (top / name).mkdir()
            (top / name).chmod(0o755)
            (top / name / "a").touch()
    (tmp_path / "tree/partial/b").touch()
    assert bench.run(f"copy: {{src: tree, dest: {there}, force: false, directory_mode: '0711'}}").changed
    modes = [stat.S_IMODE((there / "tree" / name).stat().st_mode) for name in ("", "complete", "partial")]
    assert modes == [0o755, 0o711, 0o755]


@pytest.mark.parametrize("src", ["tree", "tree/"])
def test_copying_an_empty_directory_does_nothing(bench: Bench, tmp_path: Path, there: Path, src: str) -> None:
    (tmp_path / "tree").mkdir()
    assert bench.run(f"copy: {{src: {src}, dest: {there}/new}}").result["changed"] is False
    assert not (there / "new").exists()


def test_a_kept_file_is_reported_by_the_dest_of_the_task(bench: Bench, tmp_path: Path, there: Path) -> None:
    for directory in (tmp_path, there):
        (directory / "f").touch()
    assert bench.run(f"copy: {{src: f, dest: {there}, force: false}}").result["dest"] == str(there)


def test_check_mode_finds_a_missing_script(bench: Bench) -> None:
    assert bench.run("script: nope.sh\ncheck_mode: true").failed


def test_deprecations_name_their_source(bench: Bench, there: Path) -> None:
    options = f"name: a, description: \"{{{{ 'x' | bool }}}}\", baseurl: b, reposdir: {there}, keepalive: true"
    deprecations = bench.run(f"yum_repository: {{{options}}}").result["deprecations"]
    assert [(entry["collection_name"], entry["deprecator"]) for entry in deprecations] == [
        ("ansible.builtin", {"resolved_name": "ansible.builtin.yum_repository", "type": "module"}),
        ("ansible.builtin", {"resolved_name": "ansible.builtin", "type": None}),
    ]
    assert deprecations[1]["version"] == "2.23"


def test_check_mode_predicts_and_touches_nothing(bench: Bench, there: Path) -> None:
    result = bench.run(f"copy: {{content: a, dest: {there}/f}}\ncheck_mode: true\ndiff: true")
    assert result.changed
    assert result.result["diff"][0]["after"] == "a"
    assert not (there / "f").exists()


def test_template_sees_its_own_variables(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates" / "t.j2").write_text(
        "# {{ ansible_managed }}\n{% if v %}\n{{ v }} {{ template_path }}\n{% endif %}\n"
    )
    result = bench.run(f"template: {{src: t.j2, dest: {there}/}}\nvars: {{v: 5}}")
    assert result.result["dest"] == f"{there}/t.j2"
    assert (there / "t.j2").read_text() == "# Ansible managed\n5 t.j2\n"


@pytest.mark.parametrize(
    ("options", "source", "expected"),
    [
        pytest.param(
            "variable_start_string: '[[', variable_end_string: ']]'", "[[ v ]] {{ v }}", b"5 {{ v }}", id="delimiters"
        ),
        pytest.param("trim_blocks: false", "{% if v %}\nx\n{% endif %}\n", b"\nx\n", id="trim_blocks"),
        pytest.param("lstrip_blocks: true", "  {% if v %}\nx\n  {% endif %}\n", b"x\n", id="lstrip_blocks"),
        pytest.param("trim_blocks: true", "a\r\nb\n", b"a\r\nb\n", id="no tags, own line endings"),
        pytest.param("newline_sequence: '\\r\\n'", "a\n{{ v }}\n", b"a\r\n5\r\n", id="newline_sequence"),
        pytest.param("newline_sequence: '\\r\\n'", "{{ v }}\n\n\n", b"5" + b"\r\n" * 4, id="CR ends the count"),
        pytest.param("", "{{ v }}\r\n\r\n", b"5\n", id="CR ends the count in the source"),
        pytest.param("output_encoding: latin-1", "é", b"\xe9", id="output_encoding"),
    ],
)
def test_options_of_template_shape_the_written_file(
    bench: Bench, tmp_path: Path, there: Path, options: str, source: str, expected: bytes
) -> None:
    (tmp_path / "t.j2").write_text(source)
    result = bench.run(f"template: {{src: t.j2, dest: {there}/f, {options}}}\nvars: {{v: 5}}")
    assert not result.failed, result.result["msg"]
    assert (there / "f").read_bytes() == expected


def test_an_error_in_a_template_names_its_file_and_line(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "t.j2").write_text("a\n{{ nowhere }}\n")
    said = bench.run(f"template: {{src: t.j2, dest: {there}/f}}").result["msg"]
    assert "'nowhere' is undefined" in said
    assert "t.j2:2" in said


def test_fetch_downloads_only_changed_files(bench: Bench, tmp_path: Path, there: Path) -> None:
    (there / "f").write_text("content")
    text = f"fetch: {{src: {there}/f, dest: got/}}"
    found = bench.run_all(f"- {text}\n- {text}")
    assert [result.changed for result in found] == [True, False]
    place = tmp_path / "got" / "h1" / str(there / "f").lstrip("/")
    assert place.read_text() == "content"
    assert found[0].result["md5sum"] == hashlib.md5(b"content").hexdigest()
    assert found[1].result["dest"] == str(place)


@pytest.mark.long
def test_fetch_flat_and_missing(bench: Bench, tmp_path: Path, there: Path) -> None:
    (there / "f").write_bytes(b"")
    bench.run(f"fetch: {{src: {there}/f, dest: flat/, flat: true}}")
    assert (tmp_path / "flat" / "f").read_bytes() == b""
    assert bench.run(f"fetch: {{src: {there}/gone, dest: x/}}").failed
    result = bench.run(f"fetch: {{src: {there}/gone, dest: x/, fail_on_missing: false}}")
    assert not result.failed
    assert not (tmp_path / "x").exists()


@pytest.mark.long
def test_fetch_reads_a_large_file_off_the_event_loop(
    bench: Bench, there: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    threads: list[threading.Thread] = []
    new = hashlib.new

    def spy(name: str, **options: Any) -> Any:
        threads.append(threading.current_thread())
        return new(name, **options)

    monkeypatch.setattr(hashlib, "new", spy)
    (there / "f").write_bytes(bytes(2 << 20))
    assert [bench.run(f"fetch: {{src: {there}/f, dest: got/}}").changed for _ in range(2)] == [True, False]
    assert len(threads) == 3
    assert threading.main_thread() not in threads


def test_script_runs_and_leaves_nothing(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "s.sh").write_text('#!/bin/sh\necho "$0|$1|$2|$A"; cat; exit $3\n')
    result = bench.run("script: s.sh 'a b' c 4\nenvironment: {A: env}")
    assert (result.result["rc"], result.failed, result.changed) == (4, True, True)
    name, *rest = result.result["stdout"].rstrip("\n").split("|")
    assert rest == ["a b", "c", "env"]
    assert not Path(name).parent.exists()


def test_raw_ignores_the_environment_and_says_so(bench: Bench) -> None:
    result = bench.run('raw: echo "<$WOMBAT>"\nenvironment: {WOMBAT: x}').result
    assert result["stdout"] == "<>\n"
    assert "environment" in result["warnings"][0]


@pytest.mark.needs("ps")
def test_the_environment_is_on_no_command_line(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "s.sh").write_text('#!/bin/sh\nprintf "%s|" "$A"; ps -ww -o args= -p $PPID\n')
    value = " wombat\n\n'\\n $HOME é\n"
    result = bench.run(f"script: s.sh\nenvironment: {json.dumps({'A': value})}").result
    seen, command_line = result["stdout"].split("|", 1)
    assert seen == value
    assert "s.sh" in command_line
    assert "wombat" not in command_line


def test_files_that_a_script_writes_are_readable_by_others(bench: Bench, there: Path, tmp_path: Path) -> None:
    (tmp_path / "s.sh").write_text("#!/bin/sh\numask; touch made\n")
    mask = os.umask(0o027)
    try:
        result = bench.run(f"script: s.sh\nargs: {{chdir: {there}}}").result
    finally:
        os.umask(mask)
    assert int(result["stdout"], 8) == 0o027
    assert (there / "made").stat().st_mode & 0o777 == 0o640


def test_where_a_script_cannot_run(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "s.sh").write_text("#!/bin/sh\n")
    relative = bench.run("script: s.sh\nargs: {chdir: some/where}").result
    assert relative["msg"] == "option 'chdir' must be an absolute path on the host, not some/where"
    gone = bench.run("script: s.sh\nargs: {chdir: /nowhere}").result
    assert (gone["failed"], gone["rc"]) == (True, 2)


def test_raw_with_a_shell_that_is_missing(bench: Bench) -> None:
    result = bench.run("raw: echo\nargs: {executable: /no/shell}").result
    assert (result["failed"], result["changed"], result["rc"]) == (True, True, 127)
    assert "/no/shell" in result["stderr"]


def test_a_script_is_part_of_a_shell_line(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "s.sh").write_text("#!/bin/sh\necho ran; cat\n")
    (tmp_path / "answers").write_text("yes\n")
    assert bench.run("script: s.sh | tr a-z A-Z").result["stdout_lines"] == ["RAN"]
    assert bench.run(f"script: s.sh < {tmp_path}/answers").result["stdout_lines"] == ["ran", "yes"]


@pytest.mark.long
def test_script_obeys_executable_chdir_and_creates(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "s").write_text("pwd")
    assert bench.run(f"script: {{cmd: s, executable: sh, chdir: {tmp_path}}}").result["stdout_lines"] == [str(tmp_path)]
    assert bench.run(f"script: {{cmd: s, creates: {tmp_path}}}").skipped
    assert bench.run(f"script: {{cmd: s, removes: {tmp_path}/gone}}").skipped
    assert bench.run("script: s\ncheck_mode: true").skipped


def test_assemble_puts_local_fragments_together(bench: Bench, tmp_path: Path, there: Path) -> None:
    parts = tmp_path / "parts"
    parts.mkdir()
    for name, text in {"2": "two", "1": "one\n", ".hid": "hidden\n"}.items():
        (parts / name).write_text(text)
    result = bench.run(
        f"assemble: {{src: parts, dest: {there}/f, remote_src: false, delimiter: '--', ignore_hidden: true}}"
    )
    assert result.changed
    assert (there / "f").read_text() == "one\n--\ntwo"


@pytest.mark.parametrize("remote", [True, False])
@pytest.mark.parametrize(
    ("delimiter", "joined"),
    [
        (r"\t\xe9\\né\n", b"\n\t\xe9\\n\xc3\xa9\na\n\t\xe9\\n\xc3\xa9\nb"),
        ("", b"\na\nb"),
        ("x\\", None),
    ],
)
def test_assemble_joins_on_the_host_and_the_controller(
    bench: Bench, there: Path, *, remote: bool, delimiter: str, joined: bytes | None
) -> None:
    (there / "parts").mkdir()
    for name, text in {"1": "", "2": "a", "3": "b"}.items():
        (there / "parts" / name).write_text(text)
    found = bench.run(
        f"assemble: {{src: {there}/parts, dest: {there}/f, remote_src: {remote}, delimiter: '{delimiter}'}}"
    )
    if joined is None:
        assert "incomplete escape" in found.result["msg"]
    else:
        after_e = b"\xa9\n" if remote else b"\xa9\n\n"  # ansible-core's controller always adds a newline
        assert (there / "f").read_bytes() == joined.replace(b"\xa9\n", after_e)


@pytest.mark.long
def test_a_task_in_the_background(bench: Bench, tmp_path: Path) -> None:
    bench.variables["ansible_async_dir"] = str(tmp_path / "jobs")
    result = bench.run(f"command: echo hi\nasync: {LONG}\npoll: 1")
    assert (result.result["stdout"], result.result["finished"], result.result["started"]) == ("hi", True, True)
    assert list((tmp_path / "jobs").iterdir()) == []
    result = bench.run("command: echo hi\nasync: 20\npoll: 0")
    assert (result.result["finished"], result.changed) == (False, True)
    assert result.result["results_file"].startswith(str(tmp_path / "jobs"))
    assert "does not support async" in bench.run("debug:\nasync: 5").result["msg"]


@pytest.mark.long
def test_a_background_job_knows_about_check_mode(bench: Bench, tmp_path: Path) -> None:
    bench.variables["ansible_async_dir"] = str(tmp_path / "jobs")
    touched = tmp_path / "touched"
    result = bench.run(f"file: {{path: {touched}, state: touch}}\nasync: {LONG}\npoll: 1\ncheck_mode: true")
    assert (result.changed, result.result["finished"], touched.exists()) == (True, True, False)
    assert bench.run(f"tempfile:\nasync: {LONG}\npoll: 1\ncheck_mode: true").skipped


def test_wait_for_connection(bench: Bench) -> None:
    started = time.monotonic()
    result = bench.run("wait_for_connection:").result
    assert not result.get("failed")
    assert 0 <= result["elapsed"] <= time.monotonic() - started


@pytest.mark.long
def test_a_program_or_directory_that_is_missing_fails_with_rc(bench: Bench) -> None:
    result = bench.run("command: no-such-program-here").result
    assert (result["failed"], result["rc"], result["cmd"]) == (True, 2, ["no-such-program-here"])
    result = bench.run("command: pwd\nargs: {chdir: /no/such/place}").result
    assert (result["failed"], "rc" in result) == (True, False)


def test_a_users_ansible_managed_wins(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "t.j2").write_text("{{ ansible_managed }} {{ template_path }}\n")
    variables = "vars: {ansible_managed: mine, template_path: mine}"
    bench.run(f"template: {{src: t.j2, dest: {there}/f}}\n{variables}")
    assert (there / "f").read_text() == "mine t.j2\n"


def test_binary_bytes_pass_through_a_template(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "t.j2").write_text("{{ 'Y2Fm6Q==' | b64decode }}\n")
    bench.run(f"template: {{src: t.j2, dest: {there}/f}}")
    assert (there / "f").read_bytes() == b"caf\xe9\n"


def test_the_diff_of_local_fragments_is_one_mapping(bench: Bench, tmp_path: Path, there: Path) -> None:
    (tmp_path / "parts").mkdir()
    (tmp_path / "parts" / "a").write_text("one\n")
    found = bench.run(f"assemble: {{src: parts, dest: {there}/f, remote_src: false}}\ndiff: true")
    assert (found.result["diff"]["before"], found.result["diff"]["after"]) == ("", "one\n")


@pytest.mark.long
def test_async_status_uses_the_job_directory_from_the_variable(bench: Bench, tmp_path: Path) -> None:
    jobs = tmp_path / "jobs"
    jobs.mkdir()
    (jobs / "j1").write_text('{"finished": true, "rc": 0}')
    assert bench.run("async_status: {jid: j1}").result["msg"] == "could not find job"
    assert bench.run("async_status: {jid: j1, mode: cleanup}").result["erased"].endswith("/.ansible_async/j1")
    bench.variables["ansible_async_dir"] = str(jobs)
    result = bench.run("async_status: {jid: j1}").result
    assert (result["failed"], result["rc"], result["results_file"]) == (False, 0, str(jobs / "j1"))


def test_shell_refuses_to_turn_off_variable_expansion(bench: Bench) -> None:
    found = bench.run("shell: echo hi\nargs: {expand_argument_vars: false}")
    assert found.failed
    assert "expand_argument_vars" in found.result["msg"]


@pytest.mark.parametrize("count", [1, 5])
def test_a_tree_goes_through_links_to_directories_without_follow(bench: Bench, there: Path, count: int) -> None:
    for name in ("site/css", "release", "shared"):
        (there / name).mkdir(parents=True)
    for number in range(count):
        (there / f"site/css/{number}").touch()
    (there / "current").symlink_to("release")
    (there / "release/css").symlink_to("../shared")
    text = f"- copy: {{src: {there}/site/, dest: {there}/current/, follow: false}}\n"
    assert [(each.failed, each.changed) for each in bench.run_all(text * 2)] == [(False, True), (False, False)]
    assert len(list((there / "shared").iterdir())) == count


def test_a_tree_with_one_file_reports_that_file(bench: Bench, there: Path) -> None:
    (there / "tree/a/b").mkdir(parents=True)
    (there / "tree/a/b/f").touch()
    (copied,) = bench.run_all(f"- copy: {{src: {there}/tree, dest: {there}/out/}}")
    assert (copied.result["dest"], copied.result["state"]) == (f"{there}/out/tree/a/b/f", "file")
