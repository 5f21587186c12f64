"""Call a module so that it also reports its resources, and makes only the changes that a plan approved.

`examine` adds the reporting code from `remote.module_utils.examining` to the module, and sends `Terms` as instructions
for that code. It then validates the host's answer and returns it as a `Finding`. Plans, applies and runs with a ledger
all call modules this way.

The host compares its state with the plan within the same call that makes the change. That saves a round trip, and
leaves little time for anything to come between the two.

The host answers with a JSON mapping for each resource (see `ledger.resources.entries`).

Three kinds of call are handled differently. `find_unchanged` asks about many calls at once, so that most need not be
sent. A cloud module whose resources have ids goes through `cloud_calls`. A task that is handed over to ansible-core
reports no resources.
"""

from __future__ import annotations

from collections.abc import Awaitable, Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, NamedTuple, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, Result, ResultView, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import SENT_FILES
from pyplay.ledger.resources import answers
from pyplay.ledger.resources.entries import BadResourceError, mapping_of, resources_of
from pyplay.ledger.resources.model import Resource, ResourceId
from pyplay.remote.module_utils.readability import BARRIERS, is_public
from pyplay.state.calls.protocol import (
    AS_APPROVED,
    CONTRADICTED,
    EACH,
    EXAMINERS,
    FOR_CHANGES,
    OBSERVE,
    RESOURCES,
    SURVEY_PACKAGE,
    UNSURE,
    Check,
    Finding,
    observing_call,
    surveys_of,
    take_machine_id,
)
from pyplay.state.calls.routes import machine_identity_of
from pyplay.state.plan.model.compared import ignored_attributes
from pyplay.state.plan.model.values import to_stored
from pyplay.tasks.parts import PREFETCHED
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.ledger.resources.declarations import Declaration, DesiredResources, declaration_of
lazy from pyplay.state.calls.cloud_calls import CloudCall
lazy from pyplay.state.plan.model.steps import Call
lazy from pyplay.tasks.actions.base import Remote
lazy from pyplay.tasks.ansible_core.remote import CONTENT
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.transport.shipping.build import BuiltModule

JOB_STATUS = "async_status"
_MAX_FILES = 100  # whose readability one call reports
_MAX_PATH = 4096


@dataclass(frozen=True, slots=True, kw_only=True)
class Terms:
    """The instructions that are sent to the host together with a call's arguments.

    Attributes:
        predicted: During planning, the predicted attributes of the paths that the arguments refer to, or None for a
            path that will have been removed. The host identifies resources as if these predictions were already true.
        approved: During an apply, the planned call. The host compares it with its state before it changes anything.
        settled: If true, the kind of change and the states before and after it must all match `approved`. If false,
            only the known values of the state after the change must match.
        allow_newer: Whether values that change by themselves, such as a latest version, may differ from `approved`.
        inventories: What the directories held that `approved` removes. Nothing may have been added to them.
        job: For a call of `async_status`, the `Finding.check` of the call that started the job.
        brief: Whether the host may just confirm that it found the approved resources, instead of listing them.
        is_probe: Whether the call is made for a plan. The code that only an apply needs is then not sent in advance.
        identify: Whether the host must also report its machine id and host key. `examine` also takes this as a keyword.
        tracks_ids: Whether to find out the ids of cloud resources, which takes further calls (see `cloud_calls`).
        each: The arguments of many calls, which the host makes in check mode instead of this one.
        differences: Whether a call that would change something, or fails, also names the files that differ.
        user_directories: For a call that may give a user a UID, the recorded directories whose owners the host checks.
        left_homes: For a call that may create an account, the homes that removals have left, each with its user's name.
    """

    predicted: Mapping[str, Mapping[str, Any] | None] = field(default_factory=dict[str, Any])
    approved: Call | None = None
    settled: bool = True
    allow_newer: bool = False
    job: Check | None = None
    brief: bool = False
    is_probe: bool = False
    inventories: Mapping[ResourceId, Mapping[str, Any]] | None = None
    identify: bool = False
    tracks_ids: bool = True
    each: Sequence[ModuleOptions] = ()
    differences: bool = False
    user_directories: Mapping[str, str] | None = None
    left_homes: Mapping[str, str] | None = None


class _Unchanged(NamedTuple):
    """A call with `args` that `find_unchanged` has found to change nothing, and that so need not be sent.

    `mappings` are its resources, as the host has sent them. `shared` is the finding of the one call that has checked it
    together with the others.
    """

    args: ModuleOptions
    mappings: list[Any]
    shared: Finding

    def finding(self, terms: Terms) -> Finding | None:
        """Return the call's finding under `terms`, or None if the host must be asked for it."""
        approved = terms.approved
        result = {"changed": False}
        # An apply may use this answer only if it is what the plan has approved.
        if approved is not None and not _repeats(self.mappings, approved):
            return None
        is_as_approved = approved is not None and terms.brief
        if approved and is_as_approved:
            resources = approved.resources
        else:
            validate = cast("Check", self.shared.check)
            try:
                resources = validate(resources_of(self.mappings), result)
            except BadResourceError:
                return None
        # During planning, an earlier step may change where the call's paths lead.
        if terms.predicted and not _keeps_paths(terms.predicted.values(), resources):
            return None
        return replace(self.shared, result=result, resources=resources, is_as_approved=is_as_approved)


def _keeps_paths(predicted: Iterable[Mapping[str, Any] | None], resources: Sequence[Resource]) -> bool:
    """Whether the paths of `resources` still lead to the same files once the `predicted` states are real.

    The host has resolved each path as it is now. The result stays right if the path leads only through directories,
    and through no link, both now and then.
    """
    stay_directories = all(state and state.get("type", "directory") == "directory" for state in predicted)
    return stay_directories and all(resource.reads == resource.writes for resource in resources)


def _repeats(mappings: Sequence[Any], approved: Call) -> bool:
    """Whether a host's `mappings` are the approved resources, and those are to stay as they are."""
    reported = [(each.get("kind"), each.get("id"), each.get("before")) for each in mappings if is_map(each)]
    return not approved.changed and reported == [(*each.id, each.before) for each in approved.resources]


async def find_unchanged(remote: TaskRemote, name: str, calls: Sequence[ModuleOptions]) -> Mapping[int, object]:
    """Ask the host in one round trip which of many `calls` would change nothing, as for the files of a recursive copy.

    The result is keyed by the `id` of their arguments. Its values are later passed to `examine` as the option
    PREFETCHED.
    """
    # The host gets the first call in full, and for each call only the arguments that they differ in.
    common = {option for option, value in calls[0].items() if all(args.get(option) is value for args in calls)}
    differences = [{option: value for option, value in args.items() if option not in common} for args in calls]
    shared = await _examine(remote, name, calls[0], Terms(identify=True, each=differences), check_mode=True)
    answers_by_call = shared.result.pop(EACH, None)
    if not is_list(answers_by_call):
        return {}
    return {
        id(args): _Unchanged(args, mappings, shared)
        for args, mappings in zip(calls, answers_by_call, strict=False)
        if mappings and is_list(mappings)
    }


async def examine(remote: Remote, name: str, args: ModuleOptions, terms: Terms, **call_options: Any) -> Finding:
    """Call the module `name` with `terms`. Keyword arguments and exceptions are those of `Remote.module`."""
    unchanged: _Unchanged | None = call_options.pop(PREFETCHED, None)
    if unchanged is not None and unchanged.args is args and (finding := unchanged.finding(terms)):
        return finding
    if SENT_FILES in args:  # a recorded call, whose files are in `blobs`
        args = {option: value for option, value in args.items() if option != SENT_FILES}
    if call_options.pop("identify", False):
        terms = replace(terms, identify=True)
    task_remote = cast("TaskRemote", remote)
    is_built_in = bool(traits_of(name).name)
    declaration = task_remote.declaration(name) if terms.tracks_ids and not is_built_in else None
    if declaration is None or not declaration.tracks_ids(args):
        return await _examine(remote, name, args, terms, **call_options)

    # The module's declaration says that a cloud gives its resources their ids. That takes several calls.
    def send(name: str, args: ModuleOptions, *, real: bool = False) -> Awaitable[Finding]:
        options: dict[str, Any] = call_options if real else {"check_mode": True}
        return _examine(remote, name, args, Terms(identify=terms.identify), **options)

    request = task_remote.request
    check = call_options.get("check_mode")
    return await CloudCall(send, name, declaration, args).run(
        check=request.check_mode if check is None else check,
        approved=terms.approved if terms.settled else None,
        needs_result=bool(request.task.register),
    )


async def is_world_readable(remote: Remote, path: str, *, may_create: bool = False) -> bool:
    """Whether every user of the host can read the file `path`. Raises as `Remote.module` does.

    With `may_create`, a missing file counts with the mode that it would get.
    """
    file = ResourceId("path", path)
    finding = await examine(remote, *observing_call([file], {file: {"content": False}}), Terms(is_probe=True))
    exists = any(resource.before for resource in finding.resources)
    return (exists or may_create) and finding.readable_files.get(path, False)


async def place_of(remote: Remote, name: str, args: ModuleOptions) -> str | None:
    """Return a digest of the cloud account and region that a call leads to, or None if its module cannot tell."""
    declaration = None if traits_of(name).name else cast("TaskRemote", remote).declaration(name)
    if declaration is None or not declaration.by_id or not declaration.by_id.get("place"):
        return None

    def send(name: str, args: ModuleOptions, *, real: bool = False) -> Awaitable[Finding]:
        return _examine(remote, name, args, Terms(), check_mode=not real)

    return await CloudCall(send, name, declaration, args).account_digest()


async def _examine(remote: Remote, name: str, args: ModuleOptions, terms: Terms, **call_options: Any) -> Finding:
    if isinstance(remote, TaskRemote) and remote.request.core:  # ansible-core executes the task
        return await _examine_handed_over(remote, name, args, terms, **call_options)
    examiner = call_options["examiner"] = Examiner(args, terms)
    result = await remote.module(name, args, **call_options)
    return examiner.finding(result, remote)


async def _examine_handed_over(
    remote: TaskRemote, name: str, args: ModuleOptions, terms: Terms, **call_options: Any
) -> Finding:
    """Make a call through ansible-core, which reports no resources. So only a dry run is compared with the plan."""
    approved = terms.approved
    # `CONTENT` is the digest of a rendered template, which must be the same as in the plan.
    if approved is not None and approved.args.get(CONTENT) != args.get(CONTENT):
        return Finding({"changed": False}, contradicted=True)
    if approved is not None and terms.settled and not remote.request.check_mode:
        dry = await remote.module(name, args, check_mode=True)
        if dry.get("failed"):
            return Finding({**dry, "changed": False})
        if bool(dry.get("changed")) != approved.changed:
            return Finding(dry, contradicted=True)
        if not dry.get("changed") and not dry.get("skipped"):
            return Finding(dry)
    return Finding(await remote.module(name, args, **call_options))


class Examiner:
    """Prepares the module and the terms for one call, and validates the answer. Implements `remote.Examiner`."""

    def __init__(self, args: ModuleOptions, terms: Terms) -> None:
        self._args = args
        self._terms = terms
        self._table: dict[str, Any] = {}  # the module's `OPTIONS`
        self._builtin = ""  # the name of the module, if it is built in
        self._secret_options: tuple[str, ...] = ()
        self._declaration: Declaration | None = None
        self._desired: DesiredResources | None = None  # for a third-party module, what its arguments declare

    def __call__(self, module: BuiltModule, access: HostAccess) -> tuple[BuiltModule, dict[str, Any] | None]:
        """Return `module` with the reporting code added, and the instructions for that code, if it needs any."""
        self._expect(module)
        builder = access.builder
        if not module.builtin:
            return builder.with_parts(module, EXAMINERS + "wrapper"), self._for_wrapper(module, access)
        # A poll of an async job has no survey of its own. It only needs the code that identifies the machine.
        if self._builtin == JOB_STATUS and self._terms.identify:
            return builder.with_parts(module, EXAMINERS + "examination"), {"identify": True}
        only_observes = OBSERVE in self._args  # the call reads resources by name; see `observing_call`
        survey_class = "observation.Observation" if only_observes else self._table.get("resource", {}).get("survey")
        if survey_class is None:  # the module has no resources
            return module, None
        instructions = self._serialized_terms() | {
            "survey": SURVEY_PACKAGE + survey_class,
            "observe": self._args.get(OBSERVE),
        }
        survey_module = survey_class.partition(".")[0]
        extra_code = EXAMINERS + "examination", SURVEY_PACKAGE + survey_module
        if only_observes:
            kinds = (kind for kind, *_ in self._args[OBSERVE])
            return builder.with_parts(module, *extra_code, late=surveys_of(kinds)), instructions
        only_checks = self._terms.is_probe or self._terms.each
        code_for_changes = () if only_checks else FOR_CHANGES
        return builder.with_parts(module, *extra_code, *code_for_changes), instructions

    def _expect(self, module: BuiltModule) -> None:
        """Use the option table of `module` to validate the answer."""
        self._table = module.options or {}
        self._builtin = module.name.rpartition(".")[2] if module.builtin else ""
        self._secret_options = module.secret_options

    def _for_wrapper(self, module: BuiltModule, access: HostAccess) -> dict[str, Any]:
        """Return the instructions for the host-side wrapper that reports the resources of a third-party module."""
        declaration = access.declarations.get(module.name)
        if declaration is None and "resource" in self._table:
            declaration = declaration_of(module.name, self._table["resource"])
        self._declaration = declaration
        desired = self._desired = None if declaration is None else declaration.desired_resources(self._args)
        return self._serialized_terms() | {
            "wish": desired and desired._asdict(),  # the host's name for the desired resources
            "knows_check_mode": module.knows_check_mode,
        }

    def _serialized_terms(self) -> dict[str, Any]:
        terms = self._terms
        instructions: dict[str, Any] = {"identify": terms.identify, "predicted": terms.predicted}
        if terms.is_probe:
            instructions["measure"] = True  # a plan needs what a removed directory holds, and who can read a file
        if terms.differences:
            instructions["differences"] = True
        if terms.user_directories:
            instructions["user_directories"] = dict(terms.user_directories)
        if terms.left_homes:
            instructions["left_homes"] = dict(terms.left_homes)
        if terms.each:
            instructions["each"] = to_stored(terms.each)
        if terms.approved is not None:
            mappings = list(map(mapping_of, terms.approved.resources))
            for mapping, resource in zip(mappings, terms.approved.resources, strict=True):
                mapping["ignored"] = sorted(ignored_attributes(terms.approved, resource))
                if terms.inventories:
                    mapping["inventory"] = terms.inventories.get(resource.id)
            instructions["approved"] = {
                "changed": terms.approved.changed,
                "resources": mappings,
                "settled": terms.settled,
                "allow_newer": terms.allow_newer,
                # Hosts share equal steps of a plan, but each has its own files in a tree.
                "brief": terms.brief and not any(resource.listing for resource in terms.approved.resources),
            }
        return instructions

    def finding(self, result: Result, remote: Remote) -> Finding:
        """Take the resources out of `result`, which `remote` has just returned. Invalid ones fail the call."""
        contradicted = bool(result.pop(CONTRADICTED, False))
        reported = result.pop(RESOURCES, [])
        is_unchanged = not (result.get("changed") or result.get("failed"))
        is_as_approved = reported == AS_APPROVED and self._terms.brief and is_unchanged
        approved = self._terms.approved if is_as_approved else None  # the plan has validated its resources
        try:
            resources = approved.resources if approved else self._validate(resources_of(reported), result)
        except BadResourceError as error:
            resources = ()
            result.update(failed=True, msg=f"the module reported invalid resources: {error}")
        # For a resource that is created or removed, note which server the call went to. Its removal must go there too.
        if self._declaration and self._declaration.place:
            place = self._declaration.place_digest(self._args, cast("TaskRemote", remote).environment)
            resources = tuple(
                replace(each, undo_data={**each.undo_data, "place": place})
                if None in (each.before, each.after)
                else each
                for each in resources
            )
        unsure = bool(result.pop(UNSURE, False))
        # For each file, the host reports what keeps other users from reading it.
        barriers = result.pop(BARRIERS, None)
        files = list(barriers.items())[:_MAX_FILES] if is_map(barriers) else []
        self_reported = take_machine_id(result)  # and the host key
        machine: Mapping[str, Any] = {}
        if self._terms.identify and (self_reported or resources):
            machine = machine_identity_of(cast("TaskRemote", remote).peer, self_reported)
        return Finding(
            result=result,
            resources=resources,
            contradicted=contradicted,
            secret_options=self._secret_options,
            unsure=unsure,
            check=self._validate,
            machine=machine,
            is_as_approved=is_as_approved,
            readable_files={path[:_MAX_PATH]: inputs.on_controller(is_public, str(barrier)) for path, barrier in files},
        )

    def _validate(self, resources: tuple[Resource, ...], result: ResultView) -> tuple[Resource, ...]:
        """Return `resources` after checking that the module may report them. Raises BadResourceError if it may not."""
        if self._builtin == JOB_STATUS:
            if validate_job := self._terms.job:
                return validate_job(resources, result)
            # The call that started the job is unknown, so the host is believed only about its own resources.
            return tuple(resource for resource in resources if not resource.endpoint)
        answers.check_consistent(resources, result, self._desired.endpoint if self._desired else "")
        if self._builtin:
            answers.check_kinds(resources, self._table.get("resource", {}).get("kind", ""))
        elif "resources" in result:  # a third-party module that reports its resources itself
            answers.check_unaltered(resources, self._args)
        if self._desired is not None:
            answers.check_declared(resources, self._desired)
        return resources
