"""Repeat a recorded module call in check mode, and say what it would change."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.location import project_directory
from pyplay.ledger.model import SENT_FILES, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Resource, ResourceId
from pyplay.ledger.store.sql import Ledger
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.calls.protocol import DIFFERENCES
from pyplay.state.inspection.by_name import Found, read_by_name
from pyplay.state.inspection.differences import Difference
from pyplay.tasks.predictions import LACKS
lazy from pyplay.state.calls.direct_mode import DirectAccess

type Probe = Mapping[ResourceId, Resource]  # the resources of a repeated call
type _RecordedCalls = Sequence[tuple[Claim, ModuleOptions | None]]  # with the arguments, if they can be decrypted


class NotProbed(NamedTuple):
    """Why a resource is not compared in full. `missed` is true if it normally can be, so the check is incomplete."""

    reason: str
    missed: bool = True


SECRET = NotProbed("secret")
ONLY_A_PLAN = NotProbed("run `pyplay plan` to check this resource", missed=False)
MODIFIED = NotProbed("it has local modifications")
WOULD_CHANGE = "the task would change this resource"


class Prober:
    """Repeats calls that `ledger` records, through `connect`. Use one for each route, since it caches the outcomes.

    Some resources cannot be read by their name, such as those in a cloud. Only the module can tell their state, so its
    call is repeated in check mode.
    """

    def __init__(self, ledger: Ledger, connect: DirectAccess) -> None:
        self._ledger = ledger
        self._connect = connect
        self._differences: dict[tuple[str, str], list[Difference]] = {}  # keyed like `_probes`
        self._probes: dict[tuple[str, str], Probe | NotProbed] = {}  # by module and digest of the arguments

    async def probe(self, claim: Claim) -> Probe | NotProbed:
        """Repeat the call of `claim` in check mode. Return its resources, or why that is impossible.

        A call that has several resources, such as a list of packages, is repeated only once.
        """
        call = claim.module, claim.arguments
        if call not in self._probes:
            self._probes[call] = await self._repeat(claim)
        return self._probes[call]

    def has_probed(self, claim: Claim) -> bool:
        """Whether the call of `claim` has been repeated."""
        return (claim.module, claim.arguments) in self._probes

    def has_probed_tree(self, claim: Claim) -> bool:
        """Whether the call of `claim` has been repeated, and may write all that is below a directory."""
        probe = self._probes.get((claim.module, claim.arguments), {})
        if isinstance(probe, NotProbed):
            return False
        return any(path.endswith("/") for resource in probe.values() for path in resource.writes)

    async def differences(self, claim: Claim) -> Sequence[Difference]:
        """Return what the call of `claim` would change or fail at."""
        await self.probe(claim)
        return self._differences.get((claim.module, claim.arguments), ())

    async def read(self, claim: Claim, name: ResourceId, options: Mapping[str, Any]) -> Found:
        """Read one resource by its name, as the user of `claim`."""
        return await read_by_name(self._connect(claim.route, check_mode=True), {name: options})

    async def _repeat(self, claim: Claim) -> Probe | NotProbed:
        args = self._ledger.arguments(claim.arguments)
        if args is None:
            return SECRET
        # The call may have sent files of the project. It can be repeated only if all of them are still there.
        files = {name: path and str(project_directory() / path) for name, path in args.get(SENT_FILES, {}).items()}
        if not all(path and inputs.is_file(path) for path in files.values()):
            return ONLY_A_PLAN
        remote, args = self._connect.again(claim.route, args, check_mode=True)
        try:
            finding = await examine(remote, claim.module, args, Terms(differences=True), blobs=files or None)
        except AuthorError:
            return NotProbed(f"module {claim.module} not found; specify its directory with -M")
        differences = list(_differences_in(finding.result.get(DIFFERENCES)))
        self._differences[claim.module, claim.arguments] = differences
        if finding.result.get("failed"):
            return self._reason_for_failure(claim, args, finding.result, differences)
        # The module would change something that is not among its resources, as git does with `archive`.
        if finding.result.get("changed") and not any(resource.changes for resource in finding.resources):
            return ONLY_A_PLAN
        return {resource.id: resource for resource in reversed(finding.resources)}  # the first report of each wins

    def _reason_for_failure(
        self, claim: Claim, args: ModuleOptions, result: Mapping[str, Any], differences: Sequence[Difference]
    ) -> NotProbed:
        """Explain a failed call without the module's message, which may repeat arguments that the ledger encrypts."""
        if differences and short_name(claim.module) == "git" and not read_boolean(args.get("force")):
            return MODIFIED
        paths = [Key(claim.machine, "path", str(args[name]).rstrip("/")) for name in args.keys() & {"src", "dest"}]
        is_removed = any(entry.attributes is None for entry in self._ledger.find(paths).values())
        # The ledger has the call's `src` or `dest` as absent, or the host lacks the `src`.
        if is_removed or result.get(LACKS) == ["path", args.get("src")]:
            return ONLY_A_PLAN  # an earlier task may provide what the call needs
        return NotProbed(f"{claim.module} failed in check mode; `pyplay plan` may show why")


def _differences_in(reported: object) -> Iterator[Difference]:
    """Yield the valid rows `[file, aspect, attributes]` in a host's answer."""
    if not is_list(reported):
        return
    for row in reported:
        if not is_list(row) or len(row) != len(Difference._fields):
            continue
        file, aspect, attributes = row
        if attributes is None or is_map(attributes):
            yield Difference.of(str(file), str(aspect), attributes)


_OF_FILES = "owner group mode unsafe_writes"
# By module: the options whose effect a reading shows, besides those in the module's trait `observed`.
_ALSO_READ = {
    "assemble": f"{_OF_FILES} src dest remote_src delimiter regexp ignore_hidden backup validate decrypt",
    "authorized_key": "user key state path manage_dir key_options comment validate_certs follow",
    "copy": "remote_src",
    "cron": "name job value state user cron_file minute hour day dom month weekday dow special_time disabled env "
    "insertafter insertbefore backup",
    "file": "recurse",
    "git": "repo name dest version remote refspec clone update force depth single_branch bare recursive "
    "track_submodules reference umask executable key_file ssh_opts accept_hostkey accept_newhostkey verify_commit "
    "gpg_allowlist separate_git_dir",
    "lineinfile": f"{_OF_FILES} path dest destfile name regexp regex search_string line value state backrefs "
    "insertafter insertbefore firstmatch create backup validate encoding",
    "mount": "path name src fstype opts opts_no_log dump passno state fstab boot backup",
    "subversion": "repo name repository dest revision rev version force in_place username password executable "
    "checkout update export switch validate_certs",
    "synchronize": "src dest mode archive recursive links perms times owner group copy_links dirs checksum compress "
    "existing_only delete partial delay_updates rsync_path rsync_timeout rsync_opts link_dest quiet",
    "sysctl": "name key value val state sysctl_file sysctl_set reload ignoreerrors",
    "unarchive": f"{_OF_FILES} src dest remote_src copy creates exclude include extra_opts keep_newer list_files "
    "io_buffer_size validate_certs decrypt",
    "user": "name user state uid non_unique comment group groups append home create_home createhome move_home "
    "skeleton umask shell system password update_password password_lock password_expire_max password_expire_min "
    "password_expire_warn password_expire_account_disable expires force remove uid_min uid_max",
}


def is_read_in_full(module: str, args: ModuleOptions) -> bool:
    """Whether a reading shows all that a call of `module` with `args` manages. Drift repeats every other call.

    A module's trait `observed` has the options whose effect shows in the attributes of its resources. A reading covers
    more: it has the files of a tree, and it ignores whether a source has changed.
    """
    traits = traits_of(module)
    covered = f"{traits.observed} {_ALSO_READ.get(traits.name, '')}"
    return replace(traits, observed=covered.strip()).is_observed(args)


def calls_to_repeat(
    entry: LedgerEntry, calls: _RecordedCalls, deciding: Claim
) -> Iterator[tuple[Claim, ModuleOptions]]:
    """Yield the `calls` that manage more than the attributes of `entry` show, such as `file` with `recurse`.

    Only those count that connect in the same way as `deciding`, the claim of the resource's last task.
    """
    exists = entry.attributes is not None
    for claim, args in calls:
        has_same_route = (claim.machine, claim.route) == (deciding.machine, deciding.route)
        is_undone_by_later_task = claim.present != exists
        if args is None or not has_same_route or is_undone_by_later_task:
            continue
        ignored = claim.lifecycle.get("ignore_changes")
        ignores_all = is_list(ignored) and "all" in ignored
        if not ignores_all and not traits_of(claim.module).is_observed(args):
            yield claim, args


def may_change_without_drift(claim: Claim, args: ModuleOptions) -> bool:
    """Whether the repeated call may report a change that needs no repair: an ignored one, or a new time stamp."""
    return bool(claim.lifecycle.get("ignore_changes")) or args.get("state") == "touch" or "now" in args.values()


def needs_repair(resource: Resource) -> bool:
    """Whether `resource` would change, and not because of a value that changes by itself, such as `state: latest`."""
    return resource.changes and not resource.moving


def repair_in(
    probe: Probe,
    entry: LedgerEntry,
    claim: Claim,
    args: ModuleOptions,
    recorded: Collection[Key],
    *,
    decides: bool,
) -> str:
    """Describe what the repeated call of `claim` would change, or return "".

    A later task may override the attributes of `entry`, so a change to those counts only if `claim` `decides` them.
    A change that keeps them always counts, as when `recurse` fixes the files in a directory. Failing both, this names
    the first resource that the call would change, unless a change is to a resource in `recorded`. Those have entries
    of their own, and are reported there.
    """
    resource = probe.get(entry.key.id)
    if resource is not None and needs_repair(resource):
        keeps_attributes = resource.before == resource.after
        if decides or keeps_attributes:
            return "the task would change this directory or its contents" if args.get("recurse") else WOULD_CHANGE
    changing = [each for each in probe.values() if each.changes]
    is_reported_elsewhere = any(Key(entry.key.scope, *each.id) in recorded for each in changing if not each.implied)
    if not changing or is_reported_elsewhere:
        return ""
    first, *others = changing
    name = "a resource" if claim.secret or entry.is_hidden else " ".join(first.id)
    repair = f"the task would {first.change.value} {name}"
    return f"{repair} and {len(others)} more" if others else repair
