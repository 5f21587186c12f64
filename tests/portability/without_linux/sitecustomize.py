"""Take from this Python what Linux has and macOS lacks, and make it call itself Darwin.

A forked process that asks for the system's proxies or resolves a name aborts, as it may on macOS.
"""

import _socket
import ctypes
import errno
import os
import posix
import select
import sys
import sysconfig
import types

sysconfig.get_config_vars()  # they are looked up by the platform's real name

LINUX_ONLY = {
    (os, posix): (
        "sched_", "memfd_", "MFD_", "pidfd_", "P_PIDFD", "eventfd", "O_PATH", "O_TMPFILE", "O_NOATIME", "getxattr",
        "setxattr", "listxattr", "removexattr", "getres", "setres", "pipe2", "fdatasync", "posix_fa", "copy_file_range",
        "splice", "sendfile", "getrandom", "waitid", "unshare", "setns", "ST_NOEXEC", "ST_NODEV",
    ),
    (select,): ("epoll", "EPOLL"),
    (_socket,): ("AF_NETLINK", "SOCK_CLOEXEC", "SOCK_NONBLOCK", "SOCK_SEQPACKET", "SO_PEERCRED", "TCP_INFO", "TCP_QUICKACK"),
}  # fmt: skip
for modules, prefixes in LINUX_ONLY.items():
    for module in modules:
        for name in [name for name in vars(module) if name.startswith(prefixes)]:
            delattr(module, name)
            if name in getattr(module, "__all__", ()):
                module.__all__.remove(name)

sys.platform = "darwin"
os.process_cpu_count = os.cpu_count
posix._fcopyfile = lambda *_: (_ for _ in ()).throw(OSError(errno.ENOTSUP, "not supported"))
KERNEL = os.uname_result(("Darwin", os.uname().nodename, "23.5.0", "Darwin Kernel Version 23.5.0", "arm64"))
os.uname = lambda: KERNEL
real_confstr, first_pid = os.confstr, os.getpid()
os.confstr = lambda name: real_confstr("unknown" if "GNU" in name else name)


def abort_in_a_fork():
    if os.getpid() != first_pid:
        os.abort()


def watch(event, arguments):
    if event == "socket.getaddrinfo" and arguments[0] == "localhost":
        abort_in_a_fork()
    elif event == "socket.bind" and isinstance(path := arguments[1], (str, bytes)):
        address = os.fsencode(path)
        if len(address) >= 104 or address.startswith(b"\0"):
            raise OSError("AF_UNIX path too long")


sys.addaudithook(watch)
sys.modules["ctypes.util"] = ctypes.util = types.ModuleType("util")  # the real one would load Apple's symbols
ctypes.util.find_library = lambda _: None
sys.modules["_scproxy"] = scproxy = types.ModuleType("_scproxy")
scproxy._get_proxies = scproxy._get_proxy_settings = lambda: abort_in_a_fork() or {}
