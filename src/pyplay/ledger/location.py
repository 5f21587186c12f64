"""Find a project's ledger, its key and the name of a stack, from whichever directory pyplay is run.

`pyplay apply site.yml` in the project and `pyplay apply ../site.yml` in a subdirectory must use the same ledger and
the same stack. Otherwise the second would know nothing of what the first has made. So a stack is named by its
playbook's path relative to the project's directory, which `root_of` finds.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Generator, Sequence
from configparser import Error as ConfigError
from configparser import RawConfigParser
from contextlib import closing, contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from pathlib import Path
from typing import Protocol, TypedDict

from pyplay.base.dataclass import dataclass
from pyplay.base.source.ownership import other_owner
from pyplay.base.source.paths import LEDGER_PATH, directories_with_ledger, exists
from pyplay.base.source.project_roots import is_project_root, project_name, project_root
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.user_key import Key, ensure_key
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.store.sql import connect
lazy from pyplay.base.config.settings import Settings

_SHARING_SETTINGS = ("ledger_url", "workspace")
_other_checkout: ContextVar[tuple[Path, Path] | None] = ContextVar("other_checkout", default=None)


class Named(Protocol):
    """The files on pyplay's command line, which tell what project it is about."""

    @property
    def playbooks(self) -> Sequence[str]:
        """The playbooks."""
        ...

    @property
    def inventory(self) -> Sequence[str]:
        """The inventory sources."""
        ...


@dataclass(frozen=True, slots=True)
class Files:
    """A `Named` for callers that have no request."""

    playbooks: Sequence[str] = ()
    inventory: Sequence[str] = ()


@contextmanager
def recording_in(checkout: Path, planned_in: Path) -> Generator[None]:
    """Within the block, treat `checkout` as if it were `planned_in`, the directory in which a plan was made."""
    token = _other_checkout.set((planned_in, checkout))
    try:
        yield
    finally:
        _other_checkout.reset(token)


def _here(path: str | Path = ".") -> Path:
    """Return the absolute form of `path`. Within `recording_in`, it is the same path in the other checkout."""
    planned_in, checkout = _other_checkout.get() or (Path.cwd(), Path.cwd())
    return Path(os.path.normpath(checkout / os.path.relpath(planned_in / path, planned_in)))


def in_checkout(path: str) -> str:
    """Return the absolute `path`, in the checkout in which a saved plan is applied if it is in the planned one."""
    planned_in, _ = _other_checkout.get() or (Path.cwd(), None)
    absolute = Path(os.path.normpath(planned_in / path))
    return str(_here(path) if absolute.is_relative_to(planned_in) else absolute)


def _with_ledger(start: Path) -> Path | None:
    """Return the nearest directory, from `start` upward, with a ledger that the user owns."""
    for directory in map(Path, directories_with_ledger(str(start))):
        if not _other_owner(directory):
            return directory
    return None


def project_directory() -> Path:
    """Return the directory whose `.pyplay` holds the state of the project around the working directory."""
    cwd = _here()
    if existing := _with_ledger(cwd):
        return existing
    if (cwd / LEDGER_PATH).parent.is_dir():
        return cwd
    return project_root(cwd)


def path_in_project(path: str) -> str:
    """Return `path` relative to `project_directory`, so that it holds for every checkout."""
    return os.path.relpath(_here(path), project_directory())


def _project_of(named: Named) -> Path:
    """Return a directory of the project that the command line is about.

    An `ansible.cfg` in the working directory is in effect, and so makes that the project. Otherwise the playbook's
    directory counts, or failing that the inventory's.
    """
    cwd = _here()
    files = [path for path in map(_here, named.playbooks or named.inventory) if exists(path)]
    if not files or exists(cwd / "ansible.cfg"):
        return cwd
    # An inventory does not lead away from a working directory that is in a project, or has a ledger in or above it.
    if not named.playbooks and (_with_ledger(cwd) or is_project_root(project_root(cwd))):
        return cwd
    return files[0].parent


def root_of(settings: Settings, named: Named) -> Path:
    """Return the directory of the project, to which the names of its stacks are relative. Raises LedgerError."""
    if settings.ledger_url:
        root = _root_by_files(named)
        former_root = project_root(_here())
    else:
        root = _root_of_local_ledger(named)
        former_root = _with_ledger(_here())
    # A stack stays where it is recorded. Version 0.1 chose the root by the working directory alone.
    if former_root and former_root != root and _has_stack(settings, named, former_root):
        return former_root
    return root


def _root_by_files(named: Named) -> Path:
    """Return the project around the named files. If nothing marks one, they usually belong to the working directory."""
    directory = _project_of(named)
    root = project_root(directory)
    is_playbook_elsewhere = bool(named.playbooks) and not directory.is_relative_to(_here())
    if is_project_root(root) or is_playbook_elsewhere:
        return root
    return project_root(_here())


def _root_of_local_ledger(named: Named) -> Path:
    """Return the directory that has the local ledger, or will get it."""
    if existing := _with_ledger(_project_of(named)):
        return existing
    root = _root_by_files(named)
    if is_project_root(root):
        return root
    return _with_ledger(_here()) or root


def _has_stack(settings: Settings, named: Named, root: Path) -> bool:
    unused_key = LedgerKey(partial(ensure_key, {}))  # it is read only to decrypt
    with closing(connect(_location(settings, root), settings.workspace, unused_key)) as ledger:
        return ledger.has_stack(_stack(settings, named, root))


class RunOrigin(TypedDict):
    """The `project` of a run, and its `directory` within that. Several projects may be below one local ledger."""

    project: str
    directory: str


def origin_of_run(settings: Settings, named: Named) -> RunOrigin:
    """Return what the record of a run says about its project."""
    root = root_of(settings, named)
    return {"project": project_name(root), "directory": os.path.relpath(_own_project(named, root), root)}


def _own_project(named: Named, root: Path) -> Path:
    if _here().is_relative_to(root):
        return project_root(_here())
    return project_root(_project_of(named))


def is_other_project(settings: Settings, named: Named, project: str, directory: str | None) -> bool:
    """Whether a run with this `origin_of_run` was made by another project than the present one."""
    root = root_of(settings, named)
    if settings.ledger_url:
        return project != project_name(root)
    own = _own_project(named, root)
    other = Path(os.path.normpath(root / (directory or ".")))
    return own != other and not _belongs_to(own, other) and not _belongs_to(other, own)


def _belongs_to(inner: Path, outer: Path) -> bool:
    """Whether `inner` is a mere subdirectory of the project `outer`: it has no `ansible.cfg` or `.git` of its own."""
    return inner.is_relative_to(outer) and not is_project_root(inner)


def default_stack(settings: Settings, playbooks: Sequence[str]) -> str:
    """Return the name of the stack of `playbooks`: the setting, or else their paths."""
    named = Files(playbooks)
    return settings.stack or _stack(settings, named, root_of(settings, named))


def _stack(settings: Settings, named: Named, root: Path) -> str:
    return settings.stack or "+".join(os.path.relpath(_here(path), root) for path in named.playbooks)


def ledger_location(settings: Settings, named: Named) -> str:
    """Return the path or the URL of the ledger. Raises LedgerError if it may not be the project's own."""
    if settings.ledger_url:
        return _location(settings, _here())
    root = root_of(settings, named)
    # Another user's ledger is not trusted, because a ledger holds module calls that will run on hosts.
    if owner := _other_owner(root):
        message = f"the ledger {root / LEDGER_PATH} belongs to another user, {owner}"
        raise LedgerError.of("ledger", message, help="if you trust it, set `ledger_url` to its path")
    _check_settings_in_effect(settings, named, root)
    return _location(settings, root)


def _location(settings: Settings, root: Path) -> str:
    if not settings.ledger_url:
        return str(root / LEDGER_PATH)
    if "://" in settings.ledger_url:
        return settings.ledger_url
    # A relative path starts at the configuration file, if it is set there.
    base = _here()
    if settings.config_file and "PYPLAY_LEDGER_URL" not in settings.origins.get("ledger_url", ""):
        base = _here(Path(settings.config_file).parent)
    return str(base / os.path.expanduser(settings.ledger_url))  # noqa: PTH111  # never raises


def _check_settings_in_effect(settings: Settings, named: Named, root: Path) -> None:
    """Raise LedgerError if the project's `ansible.cfg` chooses a ledger, but is not read from this directory."""
    config = project_root(_project_of(named)) / "ansible.cfg"
    if "ANSIBLE_CONFIG" in os.environ or config.parent == _here():
        return
    parser = RawConfigParser(strict=False)
    with suppress(ValueError, ConfigError):
        parser.read(config, encoding="utf-8")
    unread = [name for name in _SHARING_SETTINGS if name not in settings.origins and parser.has_option("pyplay", name)]
    if not unread:
        return
    if exists(root / LEDGER_PATH) and (not named.playbooks or _has_stack(settings, named, root)):
        return  # the local ledger is already in use for this
    message = f"{config} sets `{unread[0]}`, but is not read from this directory"
    hint = f"run this in {config.parent}, or set ANSIBLE_CONFIG to that file"
    raise LedgerError.of("ledger-elsewhere", message, help=hint)


def _other_owner(project: Path) -> str | None:
    path = project / LEDGER_PATH
    return other_owner(str(path.parent), os.environ) or other_owner(str(path), os.environ)


def ledger_key(settings: Settings, vault: VaultSecrets | None) -> LedgerKey:
    """Return the key of the ledger's secrets. Raises AuthorError if it needs a vault password that is missing."""
    label = settings.ledger_vault_id
    if not label:
        return LedgerKey(partial(ensure_key, dict(os.environ)))
    return LedgerKey(partial(_derive_key, (vault or VaultSecrets()).pick(label).password, label))


def _derive_key(password: bytes, label: str) -> Key:
    return Key(hashlib.scrypt(password, salt=f"pyplay ledger {label}".encode(), n=1 << 14, r=8, p=1))
