"""The runs that can be resumed: find the one that the user means, and describe them all.

A bare `pyplay resume` means the last run that did not finish. If that has no checkpoint, as after an apply, taking an
older one would run tasks that the user does not expect. So the history is consulted too, and the error says why.
"""

from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.vault import VaultSecrets
from pyplay.history.queries import UnfinishedRun, last_unfinished
from pyplay.language.templating.secrets import SecretTexts
from pyplay.resume import checkpoint_files
from pyplay.resume.checkpoint import open_file
from pyplay.resume.model import RUN_AGAIN

_KEPT = (
    "a checkpoint is deleted when the run is resumed, when the same command succeeds, "
    f"or after {checkpoint_files.KEPT_DAYS} days"
)


def find(run: str | None) -> Path:
    """Return the file whose id starts or ends with `run`. Raises AuthorError.

    The default is that of the working directory's last run that did not finish.
    """
    names = checkpoint_files.unexpired()
    is_last = run in (None, "last")
    part = checkpoint_files.project_part()
    if is_last:
        found = [name for name in names if part in name][-1:]
    else:
        found = [name for name in names if run and (name.startswith(run) or name.partition(".")[0].endswith(run))]
    if len(found) > 1:
        ids = ", ".join(name.partition(".")[0] for name in found[-10:])
        raise AuthorError.of("no-checkpoint", f"several runs match '{run}'", help=f"name one of {ids}")
    last = last_unfinished(str(Path.cwd())) if is_last else None
    if found and (last is None or last.id <= found[0].partition(".")[0]):
        return Path(checkpoint_files.directory(), found[0])
    hints = ["`pyplay resume --list` shows the runs that can be resumed, with their ids"] if names else []
    if run and run.endswith((".yml", ".yaml")):
        hint = "to resume the last stopped run in this directory, run `pyplay resume` without arguments"
        raise AuthorError.of("no-checkpoint", f"resume takes the id of a run, not the playbook '{run}'", help=hint)
    if last is None:
        problem = "no stopped run in this directory" if is_last else f"no stopped run '{run}'"
        raise AuthorError.of("no-checkpoint", f"there is {problem} to resume", help="\n".join([_KEPT, *hints]))
    if found:
        hints.insert(0, f"to resume an older run in this directory: pyplay resume {found[0].partition('.')[0]}")
    if last.later_success and last.outcome != "running":
        message = f"the playbook's latest run, {last.later_success}, succeeded, so there is nothing to resume"
        raise AuthorError.of("no-checkpoint", message, help="\n".join(hints))
    reason, hint = _why_not(last)
    message = f"there is no stopped run to resume: the last unfinished run, {last.id} ({last.command}), {reason}"
    raise AuthorError.of("no-checkpoint", message, help="\n".join([hint, *hints]))


def _why_not(run: UnfinishedRun) -> tuple[str, str]:
    """Return why `run` cannot be resumed, and what to do instead."""
    if run.outcome == "running":
        return "is still running", "wait for that run to finish"
    if run.kind == "apply":
        return "is an apply", "an apply cannot be resumed; run `pyplay apply` again"
    if run.outcome == "killed":
        return "was killed, and has no checkpoint", RUN_AGAIN
    if run.outcome == "error":
        return "ended with an error, and has no checkpoint", "fix the error, and run the playbook again"
    return "has no checkpoint", _KEPT


def describe(path: Path) -> dict[str, Any]:
    """Return what `resume --list --json` says about the checkpoint at `path`. It needs no vault password."""
    entry: dict[str, Any] = {"id": path.name.partition(".")[0], "directory": None, "playbooks": [], "hosts": {}}
    try:
        file = open_file(path)
        checkpoint = file.checkpoint(VaultSecrets())
    except AuthorError as error:
        return entry | {"error": error.diagnostics[0].message}
    secrets = SecretTexts()
    for text in checkpoint.secrets:
        secrets.add(text)
    hosts = {secrets.mask(host): secrets.mask(stop.description) for host, stop in checkpoint.stops.items()}
    return entry | {
        "directory": file.directory,
        "playbooks": [*file.options["playbooks"]],
        "hosts": hosts,
        "error": None,
    }


def describe_all() -> list[dict[str, Any]]:
    """Describe the checkpoints of all directories, newest first."""
    return [describe(Path(checkpoint_files.directory(), name)) for name in reversed(checkpoint_files.unexpired())]
