"""Notice that a new login would give a task another process than the Runner has.

Ansible starts a shell, sudo and Python for each task. The Runner has done that once, so it holds:

| what | from |
|---|---|
| environment, umask, limits, priority, working directory | the shell's start-up files |
| with become: the same, and groups and the right to become | PAM, sudo, the user database |
| time zone, locale, name services, libraries | the C library, which caches them |
| imported modules | Python's own files |

The last three read fixed files. A start-up file can read anything, so it is not guessed at: the shell is started with
`-x`, and its *trace* says what it did. The login has changed if a later trace differs. To make that cheap, the shell is
traced again only if a path in the trace has changed, or if a task has reported a change.

What sshd sets up for a connection lasts as long as that connection, as under Ansible. Python 3.6 and up.
"""

import _signal  # pyright: ignore[reportMissingImports]  # loaded already, unlike `signal`
import os
import select
import sys
import time

LIBRARY_FILES = (
    "/etc/localtime",
    "/etc/nsswitch.conf",
    "/etc/ld.so.cache",
    "/etc/ld.so.preload",
    "/usr/lib/locale",
    "/usr/lib/locale/locale-archive",
)
BECOME_FILES = (
    "/etc/passwd",
    "/etc/group",
    "/etc/environment",
    "/etc/default/locale",
    "/etc/locale.conf",
    "/etc/login.defs",
    "/etc/login.conf.db",
    "/etc/security/limits.conf",
    "/etc/security/pam_env.conf",
    "/etc/security/group.conf",
    "/etc/sudoers",
    "/etc/doas.conf",
    "/usr/local/etc/sudoers",
)
BECOME_DIRECTORIES = ("/etc/security/limits.d", "/etc/pam.d", "/etc/sudoers.d", "/usr/local/etc/sudoers.d")
# Where shells begin. A trace names only the files that these go on to read.
STARTUP_FILES = (
    "/etc/bash.bashrc",
    "/etc/zshenv",
    "/etc/zsh/zshenv",
    "/etc/csh.cshrc",
    "~/.bashrc",
    "~/.zshenv",
    "~/.cshrc",
    "~/.tcshrc",
    "~/.config/fish/config.fish",
    "~/.ssh/environment",
    "~/.pam_environment",
)
PROFILES = ("/etc/profile", "/etc/zsh/zprofile", "~/.profile", "~/.bash_profile", "~/.bash_login", "~/.zprofile")
TRACING_SHELLS = ("sh", "bash", "dash", "ash", "ksh", "mksh", "zsh")
# Commands that read nothing but their arguments, which the trace shows.
TRANSPARENT_COMMANDS = ("[", "[[", "test", "case", "for", "return", "export", "unset", "umask", ".", "source", ":")
# What a shell gets from sshd or sudo. The rest of the Runner's environment may be the work of start-up files.
GIVEN_VARIABLES = ("HOME", "USER", "LOGNAME", "SHELL", "PATH", "LANG", "LC_", "SSH_", "SUDO_", "XDG_")
TRACE_SECONDS = 30
MAX_TRACE = 1 << 22
# A file's times come from a coarse clock, so they may not show a second change within this many seconds.
CLOCK_TICK = 0.01


class Login:
    """The login that started the Runner. The arguments come from `shipping.login.describe_login`."""

    def __init__(self, *, become: bool, shell: "str | None", profile: bool) -> None:
        self._become = become
        self._files = [sys.executable, os.__file__, *LIBRARY_FILES]
        self._shell = []
        if become:
            self._files += BECOME_FILES + BECOME_DIRECTORIES
            # The login user's shell has started sudo. It is not traced, because this process is another user.
            home = os.path.expanduser("~" + os.environ.get("SUDO_USER", ""))
            self._files += [path.replace("~", home, 1) for path in STARTUP_FILES]
        if shell is not None:
            self._shell = [shell or os.environ.get("SHELL") or "/bin/sh", *(["-l"] if profile else [])]
            self._files += [os.path.expanduser(path) for path in STARTUP_FILES + (PROFILES if profile else ())]
        self._directory = os.environ.get("PWD", "/")
        self._inode = stamps_of([self._directory])[0][1:3]
        self._changes = None
        self._is_stale = False
        self._state, self._trace = self._read_state(), trace_shell(self._shell)
        self._is_opaque = bool(self._shell) and not is_transparent(self._trace)
        self._watch()

    def has_changed(self, changes: int) -> bool:
        """Whether a new login would differ. `changes` counts the changes that this host's tasks have reported."""
        before, self._changes = self._changes, changes
        if before is None or self._is_stale:  # the first call is the one that this login was made for
            return self._is_stale
        if stamps_of(self._watched) != self._stamps or (self._is_opaque and changes != before):
            self._watch()
            self._is_stale = self._read_state() != self._state or self._trace_differs()
        return self._is_stale

    def _read_state(self) -> dict:
        """Return the stamps of the fixed files by path, and the inode of the working directory."""
        paths = list(self._files)
        for directory in BECOME_DIRECTORIES if self._become else ():
            try:
                paths += [directory + "/" + name for name in os.listdir(directory)]
            except OSError:
                continue
        state = dict(zip(paths, stamps_of(paths)))
        # If the directory is gone, a new login cannot enter it either, and the Runner moves by itself.
        state[self._directory] = stamps_of([self._directory])[0][1:3] or self._inode
        return state

    def _watch(self) -> None:
        """Choose the paths that are compared before each call. A directory stands for the files that it lacks."""
        paths = set(self._state).union(paths_in(self._trace))
        self._watched = list({nearest_existing(path) for path in paths})
        self._stamps, now = stamps_of(self._watched), time.time()
        if any(stamp and abs(now - stamp[0]) < CLOCK_TICK for stamp in self._stamps):
            self._stamps = None

    def _trace_differs(self) -> bool:
        """Whether the shell now starts differently. A line that differs every time, as with `$$`, does not count."""
        trace = trace_shell(self._shell)
        if trace == self._trace:
            return False
        again = trace_shell(self._shell)
        # The commands of a pipeline are traced in any order.
        steady = set(trace).intersection(again)
        return len(trace) != len(self._trace) or not steady.issubset(self._trace)


def stamps_of(paths: list) -> list:
    """Return the change time, device, inode and size of each file, or () for one that is missing."""
    stamps = []
    for path in paths:
        try:
            found = os.stat(path)
            stamps.append((found.st_ctime, found.st_dev, found.st_ino, found.st_size))
        except (OSError, ValueError):
            stamps.append(())
    return stamps


def nearest_existing(path: str) -> str:
    """Return `path`, or the nearest directory above it that exists."""
    while path.strip("/") and not os.access(path, os.F_OK):
        path = os.path.dirname(path)
    return path


def commands_in(trace: list) -> list:
    """Return the words of each command in a trace, without their quotes."""
    return [line.replace("'", "").split()[1:] or [":"] for line in trace if line.startswith("+")]


def is_transparent(trace: list) -> bool:
    """Whether a trace shows all that the shell has read. It does not if a program has run."""
    commands = commands_in(trace)
    return bool(commands) and all(words[0] in TRANSPARENT_COMMANDS or "=" in words[0] for words in commands)


def paths_in(trace: list) -> set:
    """Return the paths in the commands of a trace, with their directories, in which a wildcard may find more."""
    text = " ".join(" ".join(words) for words in commands_in(trace))
    for separator in ':="\0':
        text = text.replace(separator, " ")
    paths = {word for word in text.split() if "/" in word or word.startswith(".")}
    return paths.union(os.path.dirname(path) for path in paths)


def trace_shell(shell: list) -> list:
    """Start `shell` as a login does. Return the lines of its trace and of its resulting environment."""
    if not shell:
        return []
    can_trace = os.path.basename(shell[0]) in TRACING_SHELLS
    argv = shell + (["-xc", "export -p; umask"] if can_trace else ["-c", "env; umask"])
    environment = {name: value for name, value in os.environ.items() if name.startswith(GIVEN_VARIABLES)}
    environment["BASH_XTRACEFD"] = "9"  # start-up files often silence standard error
    reader, writer = os.pipe()
    try:
        pid = spawn(argv, environment, writer)
    except OSError:
        os.close(reader)
        return []
    finally:
        os.close(writer)
    try:
        return os.fsdecode(read_until_exit(reader, pid)).splitlines()
    finally:
        os.close(reader)


def spawn(argv: list, environment: dict, output: int) -> int:
    """Start a program without a terminal or input, and return its process id."""
    pid = os.fork()
    if not pid:
        try:
            os.setsid()
            os.dup2(output, 1)
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            os.dup2(1, 2)
            os.dup2(1, 9)
            _signal.signal(_signal.SIGPIPE, _signal.SIG_DFL)
            os.execvpe(argv[0], argv, environment)
        finally:
            os._exit(127)
    return pid


def read_until_exit(reader: int, pid: int) -> bytes:
    """Return the output of a process, and reap it. A daemon that it has started may keep the pipe open."""
    output, deadline = bytearray(), time.monotonic() + TRACE_SECONDS
    poll = select.poll()
    poll.register(reader, select.POLLIN)
    while time.monotonic() < deadline and len(output) < MAX_TRACE:
        if poll.poll(20):
            data = os.read(reader, 1 << 16)
            if not data:
                break
            output += data
        elif os.waitpid(pid, os.WNOHANG)[0]:
            return bytes(output + os.read(reader, 1 << 16) if poll.poll(0) else output)
    os.kill(pid, _signal.SIGKILL)
    os.waitpid(pid, 0)
    return bytes(output)
