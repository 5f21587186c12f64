"""Notice that a new login would give a task another process than the Runner has.

Ansible starts a shell, sudo and Python for each task. The Runner has done that once, so it holds:

| what | from |
|---|---|
| environment, umask, limits, priority, working directory | the shell's start-up files |
| which Python it is | a *launcher*, such as a shim of pyenv, if it was started through one |
| with become: groups, limits, environment and the right to become | PAM, sudo, the user database |
| time zone, locale, name services, libraries | the C library, which caches them |
| imported modules | Python's own files |

The last three read fixed files. A start-up file can read anything, so it is not guessed at: the shell is started with
`-x`, and its *trace* says what it did. The login has changed if a later trace differs. To make that cheap, the shell is
traced again only if a path in the trace has changed, or if a task has reported a change, and only for a call that can
see the result. What the start-up files write themselves is no reason to trace them again. A launcher can read anything
too, so the traced shell ends by asking it for its Python.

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
    "/etc/ssl/openssl.cnf",
    "/etc/pki/tls/openssl.cnf",
    "/etc/crypto-policies/back-ends/opensslcnf.config",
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
# With these, start-up files find that the shell is not interactive, and leave.
GUARD_COMMANDS = ("[", "[[", "test", "case", "return")
# What a shell gets from sshd or sudo. The rest of the Runner's environment may be the work of start-up files.
GIVEN_VARIABLES = ("HOME", "USER", "LOGNAME", "SHELL", "PATH", "LANG", "LC_", "SSH_", "SUDO_", "XDG_")
TRACE_SECONDS = 30
MAX_TRACE = 1 << 22
# A file's times come from a coarse clock, so they may not show a second change within this many seconds.
CLOCK_TICK = 0.01


class Login:
    """The login that started the Runner. The arguments come from `transport.shipping.login.describe_login`."""

    def __init__(self, *, become: bool, shell: "str | None", profile: bool, launcher: "list | None" = None) -> None:
        self._become = become
        self._files = [sys.executable, os.__file__, *LIBRARY_FILES]
        self._shell = []
        if become:
            self._files += BECOME_FILES + BECOME_DIRECTORIES
            # The login user's shell has started sudo. It is not traced, because this process is another user.
            home = os.path.expanduser("~" + os.environ.get("SUDO_USER", ""))
            self._files += [path.replace("~", home, 1) for path in STARTUP_FILES]
        if shell is not None:
            self._shell = [shell or own_shell(become=become), *(["-l"] if profile else [])]
            self._files += [os.path.expanduser(path) for path in STARTUP_FILES + (PROFILES if profile else ())]
        self._probe = ""
        if launcher:
            program, probe = launcher
            places = places_of(program)
            self._files += places
            if not are_real_pythons(places):
                self._probe, self._shell = probe, self._shell or ["/bin/sh"]
        self._directory = os.environ.get("PWD", "/")
        self._inode = stamps_of([self._directory])[0][1:3]
        self._changes = None
        self._is_stale = False
        self._state, self._trace = self._read_state(), trace_shell(self._shell, self._probe)
        self._is_opaque = bool(self._shell) and not is_transparent(self._trace)
        self._fixed = Watch(set(self._state))
        self._traced = self._watch_trace()
        self._written = set()  # the paths that changed during the last trace

    def has_changed(self, changes: int, *, sees_shell: bool = True) -> bool:
        """Whether a new login would differ. `changes` counts the changes that this host's tasks have reported.

        Unless the call `sees_shell`, a trace that is due is left to a later call.
        """
        if self._changes is None:  # the first call is the one that this login was made for
            self._changes = changes
            return False
        if not self._is_stale and self._fixed.has_moved():
            self._fixed = Watch(set(self._state))
            self._is_stale = self._read_state() != self._state
        if self._shell and sees_shell and not self._is_stale:
            before, self._changes = self._changes, changes
            if (self._is_opaque and changes != before) or self._traced.changed_paths():
                self._is_stale = self._trace_again()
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

    def _watch_trace(self) -> "ContentWatch":
        return ContentWatch(paths_in(self._trace).union(self._state) if self._shell else set())

    def _trace_again(self) -> bool:
        """Trace the shell, and return whether it starts differently."""
        self._traced = self._watch_trace()
        differs = self._trace_differs()
        # What changes during one trace may be another task's work. If it does so again, it is the shell's own.
        before, self._written = self._written, self._traced.changed_paths()
        self._traced.accept(before & self._written)
        return differs

    def _trace_differs(self) -> bool:
        """Whether the shell now starts differently. A line that differs every time, as with `$$`, does not count."""
        trace = trace_shell(self._shell, self._probe)
        # The commands of a pipeline are traced in any order.
        if sorted(trace) == sorted(self._trace):
            return False
        again = trace_shell(self._shell, self._probe)
        steady = set(trace).intersection(again)
        return len(trace) != len(self._trace) or not steady.issubset(self._trace)


class Watch:
    """The stamps of some paths. A directory stands for the files that it lacks."""

    def __init__(self, paths: set) -> None:
        self._paths = list({nearest_existing(path) for path in paths})
        self._stamps = stamps_of(self._paths)
        self._is_unsure = is_recent(self._stamps)

    def has_moved(self) -> bool:
        """Whether any of the paths may have changed."""
        return self._is_unsure or stamps_of(self._paths) != self._stamps


class ContentWatch:
    """Like `Watch`, but a directory in which a lock file has come and gone counts as unchanged."""

    def __init__(self, paths: set) -> None:
        self._stamps, self._listings = {}, {}
        self.accept({nearest_existing(path) for path in paths})

    def accept(self, paths: set) -> None:
        """Take the present state of `paths` as the one to compare with."""
        self._stamps.update(settled_stamps(list(paths)))
        self._listings.update((path, listing_of(path)) for path in paths)

    def changed_paths(self) -> set:
        """Return the paths that have changed."""
        paths = list(self._stamps)
        moved = {path for path, stamp in zip(paths, stamps_of(paths)) if stamp != self._stamps[path]}
        for path, stamp in settled_stamps([path for path in moved if self._listings[path]]).items():
            if listing_of(path) == self._listings[path] and not has_newer_entry(path, self._stamps[path]):
                self._stamps[path] = stamp
                moved.remove(path)
        return moved


def is_recent(stamps: list) -> bool:
    """Whether another change could leave one of `stamps` as it is."""
    now = time.time()
    return any(stamp and abs(now - stamp[0]) < CLOCK_TICK for stamp in stamps)


def settled_stamps(paths: list) -> dict:
    """Return stamps by path, as soon as any further change would show in them."""
    stamps = stamps_of(paths)
    if is_recent(stamps):
        time.sleep(CLOCK_TICK)
    return dict(zip(paths, stamps))


def listing_of(path: str) -> tuple:
    """Return a directory's identity, rights and a hash of its names, or () if `path` cannot be listed."""
    try:
        return os.stat(path)[:6], hash(frozenset(os.listdir(path)))
    except (OSError, ValueError):
        return ()


def has_newer_entry(directory: str, stamp: tuple) -> bool:
    """Whether something in `directory` was changed or replaced after the directory had `stamp`."""
    try:
        return not stamp or any(os.lstat(directory + "/" + name).st_ctime > stamp[0] for name in os.listdir(directory))
    except OSError:
        return True


def own_shell(*, become: bool) -> str:
    """Return the shell that has started this process. sshd takes the account's, even if a profile changes SHELL."""
    import pwd  # noqa: PLC0415  # only a login with a shell needs it

    try:
        shell = "" if become else pwd.getpwuid(os.getuid()).pw_shell
    except KeyError:
        shell = ""
    return shell or os.environ.get("SHELL") or "/bin/sh"


def places_of(program: str) -> list:
    """Return the paths at which a shell looks for `program`."""
    if "/" in program:
        return [os.path.expanduser(program)]
    return [os.path.join(directory, program) for directory in os.get_exec_path()]


def are_real_pythons(paths: list) -> bool:
    """Whether some of `paths` exist, and each of those is Python's own program rather than a launcher."""
    programs = {os.path.realpath(path) for path in paths if os.path.exists(path)}
    try:
        for path in programs:
            with open(path, "rb") as file:
                if file.read(4) != b"\x7fELF" or not os.path.basename(path).startswith("python"):
                    return False
    except OSError:
        return False
    return bool(programs)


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
    """Whether the start-up files do nothing. Even an assignment may read a file that the trace does not show."""
    commands = commands_in(trace)
    is_whole = commands[-2:] == [["export", "-p"], ["umask"]]
    return is_whole and all(words[0] in GUARD_COMMANDS and "/" not in "".join(words) for words in commands[:-2])


def paths_in(trace: list) -> set:
    """Return the paths in the commands of a trace, with their directories, in which a wildcard may find more."""
    text = " ".join(" ".join(words) for words in commands_in(trace))
    for separator in ':="\0':
        text = text.replace(separator, " ")
    paths = {word for word in text.split() if "/" in word or word.startswith(".")}
    return paths.union(os.path.dirname(path) for path in paths)


def trace_shell(shell: list, command: str) -> list:
    """Start `shell` as a login does. Return the lines of its trace, its environment and the output of `command`."""
    if not shell:
        return []
    can_trace = os.path.basename(shell[0]) in TRACING_SHELLS
    argv = shell + (["-xc", "export -p; umask; " + command] if can_trace else ["-c", "env; umask; " + command])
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
