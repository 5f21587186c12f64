"""Programs started with `posix_spawn` behave like those started with `subprocess`."""

from __future__ import annotations

import errno
import os
import signal
from functools import partial
from typing import TYPE_CHECKING, Any

import pytest
from profiled import calls_of
from waiting import shell_wait

from pyplay.remote.module_utils import commands, process, spawn

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path


@pytest.fixture(params=["posix_spawn", "subprocess"])
def run(request: pytest.FixtureRequest) -> Iterator[Callable[..., tuple[Any, Any, Any]]]:
    """Yield a function that runs a program, once for each way to start it."""
    if request.param == "subprocess":
        yield partial(process.run, started=lambda _: None)  # only `subprocess` has the object that `started` gets
        return
    if not spawn._can_use_posix_spawn():
        pytest.skip("no such C library")
    with calls_of(spawn.start_with_subprocess) as calls:
        yield process.run
    assert not calls


def script(folder: Path, text: str, mode: int = 0o755, name: str = "tool") -> Path:
    """Write a program."""
    path = folder / name
    path.write_text(text)
    path.chmod(mode)
    return path


@pytest.mark.parametrize(
    ("argv", "expected"),
    [
        (["echo", "a b", "ü"], (0, "a b ü\n", "")),
        ("echo out; echo err >&2; exit 3", (3, "out\n", "err\n")),
        ("kill -9 $$", (-9, "", "")),
        ("trap - PIPE; kill -PIPE $$", (-signal.SIGPIPE, "", "")),
        (["sh", "-c", "cat; echo $LC_ALL"], (0, "C.UTF-8\n", "")),
        (["printf", r"\377"], (0, r"\xff", "")),
    ],
)
def test_exit_status_and_output(run: Callable[..., Any], argv: Any, expected: tuple[int, str, str]) -> None:
    assert run(argv) == expected


def test_input_and_output_may_be_large(run: Callable[..., Any]) -> None:
    text = "x" * 1000000
    assert run(["cat"], stdin=text) == (0, text, "")
    assert run(["true"], stdin=text) == (0, "", "")
    assert run(["cat"], stdin="") == (0, "", "")


@pytest.mark.parametrize(
    ("text", "mode", "number"),
    [(None, 0, errno.ENOENT), ("#!/bin/sh\n", 0o644, errno.EACCES), ("echo no first line\n", 0o755, errno.ENOEXEC)],
)
def test_the_reason_for_a_failed_start(
    run: Callable[..., Any], tmp_path: Path, text: str | None, mode: int, number: int
) -> None:
    path = str(tmp_path / "tool") if text is None else str(script(tmp_path, text, mode))
    for argv, how in (([path], {}), (["tool"], {"environment": {"PATH": f"/nowhere:{tmp_path}"}})):
        with pytest.raises(OSError, match=os.strerror(number)) as caught:
            run(argv, **how)
        assert (caught.value.errno, caught.value.filename) == (number, argv[0])


def test_a_program_is_searched_in_the_path_of_its_environment(run: Callable[..., Any], tmp_path: Path) -> None:
    (tmp_path / "first" / "tool").mkdir(parents=True)
    script(tmp_path, "#!/bin/sh\necho found\n")
    found = run(["tool"], environment={"PATH": f"{tmp_path}/first:{tmp_path}:/bin"})
    assert found == (0, "found\n", "")


def test_a_program_gets_the_standard_streams_and_no_other_descriptor(run: Callable[..., Any]) -> None:
    near, far = os.pipe()
    os.set_inheritable(far, True)  # noqa: FBT003  # the library's signature
    try:
        assert run("ls /proc/self/fd | wc -l; readlink /proc/self/fd/0")[1].split() == ["4", "/dev/null"]  # one is ls's
    finally:
        os.close(near)
        os.close(far)


def test_no_descriptor_is_left_open(run: Callable[..., Any]) -> None:
    before = os.listdir("/proc/self/fd")  # noqa: PTH208  # as it is listed below
    run(["true"])
    run(["cat"], stdin="x")
    with pytest.raises(OSError, match="No such file"):
        run(["/nowhere/tool"], stdin="x")
    assert os.listdir("/proc/self/fd") == before  # noqa: PTH208  # as above


def test_a_daemon_that_holds_the_output_is_not_waited_for(run: Callable[..., Any], tmp_path: Path) -> None:
    daemon = f"({shell_wait(tmp_path / 'end')}; touch {tmp_path}/ended)"
    assert run(f"{daemon} & echo started") == (0, "started\n", "")
    assert not (tmp_path / "ended").exists()
    (tmp_path / "end").touch()


@pytest.mark.long
@pytest.mark.parametrize("argv", ["exec sleep 900", "exec >&- 2>&-; exec sleep 900"])
def test_a_program_is_ended_at_its_timeout(run: Callable[..., Any], argv: str) -> None:
    with pytest.raises(process.TimedOut):
        run(argv, timeout=0.3)


@pytest.mark.parametrize(
    "line", ["", "a", " a  b ", "a 'b c' \"d\"", r"a\ b", "a\tb\nc", "a\u00a0b\u3000c", "x=1 #no $y;z", "ä ö"]
)
def test_a_line_is_split_as_shlex_splits_it(line: str) -> None:
    import shlex  # noqa: PLC0415  # what is compared with

    assert commands.split(line) == shlex.split(line)


@pytest.mark.parametrize("seconds", [0.0, 0.000001, 59.9999996, 3600.25, 86400.5, 200000.0, -1.5, -90000.25])
def test_a_duration_is_formatted_as_timedelta_formats_it(seconds: float) -> None:
    from datetime import timedelta  # noqa: PLC0415  # what is compared with

    spelt = str(timedelta(seconds=seconds))
    assert commands._format_duration(seconds) == (spelt if "." in spelt else spelt + ".000000")
