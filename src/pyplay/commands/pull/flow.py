"""One pull: wait, lock the directory, update it, and run a playbook from it."""

from __future__ import annotations

import fcntl
import hashlib
import os
import random
import shutil
import socket
import time
from collections.abc import Callable, Generator, Sequence
from contextlib import chdir, contextmanager, suppress
from pathlib import Path

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.state import state_directory
from pyplay.commands.pull.checkout import Repository, check_out
from pyplay.commands.pull.own_work import check_remote_has_all
from pyplay.history.findings import IDLE, UPDATE, Finding
from pyplay.language.inventory.patterns import HostNames, split_pattern
from pyplay.run.history_recording.command import CommandRecording, record_findings
from pyplay.run.opening import open_quietly
from pyplay.run.request import Caller, RunRequest
lazy from pyplay.history.queries import last_successes

type Run = Callable[[RunRequest, Caller], int]

_NOT_UPDATED = "The checkout could not be updated."


@dataclass(frozen=True, slots=True, kw_only=True)
class PullRequest:
    """The repository, the run of its playbooks, and the options of `pyplay pull` that concern neither."""

    repository: Repository
    run: RunRequest
    directory: str | None = None
    sleep: int = 0
    only_if_changed: bool = False
    force: bool = False
    purge: bool = False


def pull(request: PullRequest, caller: Caller, run: Run, say: Callable[[str], None]) -> int:
    """Update the checkout, call `run` inside it, and return the exit code. Raises AuthorError."""
    request.repository.check()
    fqdn = socket.getfqdn()
    directory = _directory(request, fqdn)
    say(f"Starting Ansible Pull at {time.strftime('%Y-%m-%d %H:%M:%S')}")  # log watchers match these words
    if request.sleep:
        seconds = random.randint(0, request.sleep)  # noqa: S311  # it only spreads the load
        say(f"Sleeping for {seconds} seconds...")
        time.sleep(seconds)
    with _locked(directory) as lock:
        return _update_and_run(request, directory, lock, fqdn, caller, run=run, say=say)


def _update_and_run(
    request: PullRequest,
    directory: Path,
    lock: Path,
    fqdn: str,
    caller: Caller,
    *,
    run: Run,
    say: Callable[[str], None],
) -> int:
    inside = replace(caller, zygote=None, warnings=(), is_pull=True)
    names = split_pattern(request.run.limit) if request.run.limit else _own_names(fqdn)
    updates = Updates(directory, lock.with_suffix(".failed"), names, _with_present_settings(inside, directory))
    due = lock.with_suffix(".due")  # exists from a change of the checkout until a real run begins
    try:
        update_code, changed = _update(request, directory, caller)
        if changed:
            due.touch()
        may_run_old_playbook = request.force and not request.repository.verify_commit and directory.is_dir()
        if update_code and not may_run_old_playbook:
            updates.failed(_NOT_UPDATED)
            return update_code
        in_checkout = _request_in(directory, request.run, fqdn)
        # A run with broken settings could record nothing, so they are read here.
        updates = replace(updates, caller=replace(inside, settings=_settings_in(directory)))
    except AuthorError as error:
        updates.failed(f"The pull failed with the error `{error.diagnostics[0].code}`.")
        raise

    def run_playbooks() -> int:
        if not in_checkout.check:
            due.unlink(missing_ok=True)
        with chdir(directory):
            return run(in_checkout, inside)

    if update_code:  # the directory is not known to be a checkout, so it is never purged
        try:
            say("The repository could not be updated; running the playbook that is already there.")
            return run_playbooks()
        finally:
            updates.failed(_NOT_UPDATED)  # after the run, so that the success of an old playbook does not hide it
    updates.succeeded()
    if request.only_if_changed and not due.exists():
        updates.idle(in_checkout.playbooks)
        say("Repository has not changed, quitting.")
        return 0
    try:
        run_code = run_playbooks()
    finally:
        purge_code = _purge(request, directory, say) if request.purge else 0
    return run_code or purge_code


def _update(request: PullRequest, directory: Path, caller: Caller) -> tuple[int, bool]:
    if request.purge:
        _check_may_purge(request, directory)
    repository = replace(request.repository, url=_outside(request.repository.url))
    return check_out(repository, str(directory), caller, request.run.verbose)


def _settings_in(checkout: Path) -> Settings:
    with chdir(checkout):
        return load_settings(os.environ, str(checkout))


def _with_present_settings(caller: Caller, checkout: Path) -> Caller:
    """Return `caller` with the settings from before the update, which say where to report that it has broken them."""
    try:
        return replace(caller, settings=_settings_in(checkout))
    except OSError, AuthorError:
        return caller


def _own_names(fqdn: str) -> list[str]:
    """Return the names by which others may know this machine."""
    forms = (form for name in (fqdn, socket.gethostname()) for form in (name, name.partition(".")[0]))
    return [form for form in forms if form != "localhost"]


def _directory(request: PullRequest, fqdn: str) -> Path:
    if request.directory is None:
        return Path(load_settings(os.environ, str(Path.cwd())).home, "pull", fqdn).expanduser().resolve()
    directory = Path(os.path.expandvars(request.directory)).expanduser().resolve()
    if directory.exists() and not directory.is_dir():
        raise OptionsError.of("pull-directory", f"{directory} is not a directory", help="choose another with -d")
    if request.purge and any(place.resolve().is_relative_to(directory) for place in (Path.home(), Path.cwd())):
        message = f"--purge would delete {directory}, which contains your home or the current directory"
        raise OptionsError.of("pull-directory", message, help="give the checkout a directory of its own with -d")
    return directory


@contextmanager
def _locked(directory: Path) -> Generator[Path]:
    """Keep this user's other pulls out of `directory`. The lock lies outside it, since it may be purged."""
    name = hashlib.sha256(os.fsencode(directory)).hexdigest()[:16]
    path = Path(state_directory(os.environ), "pull", f"{name}.lock")
    try:
        for folder in (path.parent.parent, path.parent):
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        file = path.open("a")
    except OSError as error:
        hint = "set XDG_STATE_HOME to a directory that you can write to"
        raise AuthorError.of("pull-lock", f"cannot create the lock {path}: {error.strerror}", help=hint) from error
    with file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            message = f"another pull is still running in {directory}"
            raise AuthorError.of(
                "pull-running", message, help="nothing was done; try again when that pull has finished"
            ) from None
        yield path


def _request_in(directory: Path, run: RunRequest, fqdn: str) -> RunRequest:
    """Return `run` as it must read inside the checkout: on this machine only, and with the caller's files."""
    return replace(
        run,
        playbooks=_playbooks(directory, run.playbooks, fqdn),
        connection=run.connection or "local",
        limit=run.limit or HostNames(",".join(dict.fromkeys(["localhost", *_own_names(fqdn), "127.0.0.1"]))),
        extra_vars=[f"@{_outside(text[1:])}" if text.startswith("@") else text for text in run.extra_vars],
        vault_id=[
            label + at + _outside(source) for label, at, source in (text.rpartition("@") for text in run.vault_id)
        ],
        vault_password_file=[_outside(path) for path in run.vault_password_file],
        module_path=[_outside(part) for path in run.module_path for part in path.split(os.pathsep)],
        private_key=run.private_key and _outside(run.private_key),
        connection_password_file=run.connection_password_file and _outside(run.connection_password_file),
        become_password_file=run.become_password_file and _outside(run.become_password_file),
    )


def _outside(name: str) -> str:
    """Return the absolute path of the file `name` if it exists here. Otherwise it is left to the checkout."""
    return str(Path(name).absolute()) if name and os.path.exists(name) else name  # noqa: PTH110  # never raises


def _playbooks(directory: Path, named: Sequence[str], fqdn: str) -> Sequence[str]:
    """Return the `named` playbooks, or else the checkout's playbook for this machine. Raises OptionsError."""
    if named:
        for name in named:
            if not (directory / name).is_file():
                raise OptionsError.of("pull-playbook", f"Could not find a playbook to run: {directory} has no {name}")
        return named
    candidates = list(dict.fromkeys(f"{name}.yml" for name in (fqdn, fqdn.partition(".")[0], "local")))
    for name in candidates:
        if (directory / name).is_file():
            return [name]
    message = f"Could not find a playbook to run: {directory} has no {' or '.join(candidates)}"
    raise OptionsError.of("pull-playbook", message, help="add local.yml, or name the playbook on the command line")


def _check_may_purge(request: PullRequest, directory: Path) -> None:
    if not request.repository.clean:
        check_remote_has_all(directory, request.repository.private_key and _outside(request.repository.private_key))


def _purge(request: PullRequest, directory: Path, say: Callable[[str], None]) -> int:
    """Delete the checkout, unless the run has left something in it. Return the exit code."""
    try:
        _check_may_purge(request, directory)
    except OptionsError as error:
        say(f"The checkout is kept: {error}. Move what the run wrote elsewhere, or add --clean.")
        return 1
    try:
        shutil.rmtree(directory)
    except OSError as error:
        raise AuthorError.of("pull-purge", f"cannot remove {error.filename}: {error.strerror}") from error
    return 0


@dataclass(frozen=True, slots=True)
class Updates:
    """Records the updates of `checkout`, for the machine with the names `hosts`. This never makes a pull fail.

    The file `marker` exists after a failure. Only then is a success recorded.
    """

    checkout: Path
    marker: Path
    hosts: Sequence[str]
    caller: Caller

    def failed(self, reason: str) -> None:
        """Record a failure."""
        with suppress(OSError, AuthorError):
            self.marker.touch()
            self._record(reason, has_failed=True)

    def succeeded(self) -> None:
        """Record that an earlier failure is over, if there was one."""
        with suppress(OSError, AuthorError):
            if self.marker.exists():
                self._record("The checkout is up to date again.", has_failed=False)
                self.marker.unlink()

    def idle(self, playbooks: Sequence[str]) -> None:
        """Record that there is nothing new, so that the last success of `playbooks` does not go stale."""
        with suppress(OSError, AuthorError, ImportError), chdir(self.checkout):
            if findings := [each._replace(aspect=IDLE) for each in last_successes(str(self.checkout), playbooks)]:
                opened = open_quietly(RunRequest(playbooks=playbooks), self.caller)
                record_findings(*opened, "idle", findings, ("pull", *playbooks))

    def _record(self, summary: str, *, has_failed: bool) -> None:
        # The checkout's `ansible.cfg` may name the shared history.
        with chdir(self.checkout if self.checkout.is_dir() else "."), CommandRecording() as run:
            run.watch(*open_quietly(RunRequest(), self.caller), "pull")
            run.planned(summary, complete=not has_failed)
            run.note(
                Finding("", "", host, "", UPDATE, "failed" if has_failed else "ok", has_failed) for host in self.hosts
            )
