"""Read one inventory with pyplay and with ansible-core, twice each, and return what can be compared."""

from __future__ import annotations

import json
import re
import shutil
from typing import TYPE_CHECKING, NamedTuple

import yaml

from pyplay.base.source import vault

if TYPE_CHECKING:
    from pathlib import Path

    from inventories.world import World

PASSWORD = vault.VaultSecret("default", b"vault-word")


class Vaulted(str):
    """Text that is written as a `!vault` value."""

    __slots__ = ()


class _Dumper(yaml.SafeDumper):
    pass


_Dumper.add_representer(
    Vaulted, lambda dumper, text: dumper.represent_scalar("!vault", vault.encrypt(text.encode(), PASSWORD), "|")
)


def as_yaml(data) -> str:
    return yaml.dump(data, Dumper=_Dumper, sort_keys=False)


class Outcome(NamedTuple):
    """The inventory of one run, or None if it failed, and the requests that it made."""

    inventory: dict | None
    requests: list[str]


class Project(NamedTuple):
    """Files, and how to read the inventory in them."""

    files: dict[str, str]
    words: list[str]
    environment: dict[str, str]

    def outcomes(self, world: World, program: str, directory: Path, *, compat: str = "", runs: int = 2):
        """Return the outcome of each run, up to the first that fails, and what the runs said."""
        shutil.rmtree(directory, ignore_errors=True)
        for leftover in world.home.glob(".ansible/**/*.json"):  # NetBox's schema
            leftover.unlink()
        for name, text in {**self.files, "password": PASSWORD.password.decode()}.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            if text.startswith("-> "):
                (directory / name).symlink_to(text.removeprefix("-> "))
            else:
                (directory / name).write_text(text)
        words = ["--list", "--export", "--vault-password-file", "password", *self.words]
        environment = self.environment | ({"PYPLAY_COMPAT": compat} if compat else {})
        outcomes, said = [], ""
        while len(outcomes) < runs and all(outcome.inventory for outcome in outcomes):
            done = world.run(program, directory, words, environment)
            has_crashed = done["code"] == 250 or re.search(r'File ".*/pyplay/', done["stderr"])  # not a plugin's thread
            assert program != "pyplay" or not has_crashed, done["stderr"]
            inventory = None if done["code"] else json.loads(done["stdout"], object_hook=_comparable)
            outcomes.append(Outcome(inventory, done["requests"]))
            said += done["stderr"]
        return outcomes, said


def _comparable(data: dict):
    """Decrypt a vault value, and unwrap untrusted text unless it could be a template."""
    if text := data.get("__ansible_vault"):
        return {"vaulted": vault.VaultSecrets((PASSWORD,)).unlock(text, None).plain.decode()}
    data = {key: value for key, value in data.items() if "latest_restorable_time" not in key}  # the present time
    text = data.get("__ansible_unsafe")
    return data if text is None or re.search(r"{[{%#]", text) else text


def without_trust(value):
    """Return `value` without the marks of untrusted text, which ansible-core 2.16 sets differently."""
    return json.loads(json.dumps(value), object_hook=lambda data: data.get("__ansible_unsafe", data))


def differences(ours, theirs, place: str = "") -> list[str]:
    """Return the places at which two values differ, also in their types."""
    if isinstance(ours, dict) and isinstance(theirs, dict):
        pairs = {key: (ours.get(key, "(none)"), theirs.get(key, "(none)")) for key in {**ours, **theirs}}
    elif isinstance(ours, list | tuple) and isinstance(theirs, list | tuple) and len(ours) == len(theirs):
        pairs = dict(enumerate(zip(ours, theirs, strict=True)))
    else:
        return [] if repr(ours) == repr(theirs) else [f"{place}: pyplay {ours!r:.150}, ansible-core {theirs!r:.150}"]
    return [line for key, pair in pairs.items() for line in differences(*pair, f"{place}/{key}")]
