"""Run code in a forked child that has its own mounts and host name, so that it can safely change system files."""

from __future__ import annotations

import ctypes
import os
import pickle
import socket
import traceback
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable


_NEW_MOUNTS, _NEW_HOST_NAME, _NEW_USERS = 0x20000, 0x4000000, 0x10000000  # unshare(2)
_BIND, _RECURSIVE, _PRIVATE = 0x1000, 0x4000, 0x40000  # mount(2)


def in_child[T](work: Callable[[], T]) -> T:
    """Return the result of `work`, called in a forked child. An exception there fails the test."""
    reader, writer = os.pipe()
    pid = os.fork()
    if not pid:
        try:
            try:
                answer = pickle.dumps((work(), ""))
            except BaseException:  # noqa: BLE001  # reported by the parent
                answer = pickle.dumps((None, traceback.format_exc()))
            with os.fdopen(writer, "wb") as stream:
                stream.write(answer)
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader, "rb") as stream:
        result, failure = pickle.load(stream)
    os.waitpid(pid, 0)
    assert not failure, failure
    return result


def in_private_system[T](top: Path, directories: Iterable[str], work: Callable[[], T]) -> T:
    """Return the result of `work`, called as root in a child where `top/etc` is `/etc`, and so on for `directories`.

    The child's host name is "old". Skips the test if this machine allows no namespaces.
    """
    if not _has_namespaces():
        pytest.skip("needs mount namespaces")
    # Directories that are links to each other, such as /sbin and /usr/sbin, are replaced once.
    mounts = {Path(name).resolve(): top / name.lstrip("/") for name in directories if Path(name).is_dir()}
    if Path("/bin").resolve() in mounts:
        pytest.skip("a directory to replace is a link to /bin")
    for source in mounts.values():
        source.mkdir(parents=True, exist_ok=True)

    def isolated() -> T:
        _unshare()
        for target, source in mounts.items():
            _call("mount", bytes(source), bytes(target), None, ctypes.c_ulong(_BIND), None)
        return work()

    return in_child(isolated)


@cache
def _has_namespaces() -> bool:
    def attempt() -> bool:
        try:
            _unshare()
        except OSError, AttributeError:
            return False
        return True

    return in_child(attempt)


def _unshare() -> None:
    """Give this process its own mounts and host name. An ordinary user becomes root of a user namespace."""
    user, group = os.geteuid(), os.getegid()
    _call("unshare", _NEW_MOUNTS | _NEW_HOST_NAME | (_NEW_USERS if user else 0))
    if user:
        for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            Path("/proc/self", name).write_text(text)
    _call("mount", None, b"/", None, ctypes.c_ulong(_RECURSIVE | _PRIVATE), None)
    socket.sethostname("old")


def _call(name: str, *arguments: object) -> None:
    """Call a function of the C library. Raises OSError."""
    if getattr(ctypes.CDLL(None, use_errno=True), name)(*arguments):
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")
