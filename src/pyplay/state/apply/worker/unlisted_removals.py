"""Under `--strict`, stop a host before a removal that its plan has not listed.

A loop over an unknown list has no planned calls to compare. So each such call is first tried in check mode. It may
remove what the plan shows as removed, if only in a preview, and what this apply has created.
"""

from collections import defaultdict
from pathlib import PurePosixPath

from pyplay.base.blocking import refuse_ahead
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Change, Resource, kind_name, resource_name
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.values import differences, is_known, to_stored
from pyplay.state.recording.worker.api import destruction_of, may_destroy, may_manage
from pyplay.tasks.parts import RemoteCall
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.state.recording.worker.api import ItemRecorder


class UnlistedRemovals:
    """Tracks what the hosts of one worker may remove: what the plan lists, and what this apply has created."""

    def __init__(self, approvals: Approvals) -> None:
        self._approvals = approvals
        self._created: defaultdict[str, set[Key]] = defaultdict(set)  # by host
        self._listed: dict[str, set[Key]] = {}  # by host

    def note(self, recorder: ItemRecorder, call: RemoteCall, finding: Finding) -> None:
        """Remember what a finished call has created."""
        if _is_dry_run(recorder, call):
            return
        created = self._created[recorder.item.host]
        created.update(_key(recorder, each) for each in finding.resources if each.change is Change.CREATE)
        if traits_of(call.name).name == "tempfile" and finding.result.get("changed"):
            created.add(Key(recorder.machine(), "path", str(finding.result.get("path"))))

    async def objection(self, recorder: ItemRecorder, call: RemoteCall, *, hides_values: bool) -> str:
        """Return why `call`, which has no counterpart in the plan, must not be made, or "" if it may."""
        item = recorder.item
        if _is_dry_run(recorder, call) or not may_manage(item.task.resolved_action):
            return ""
        if self._is_listed_with_arguments(recorder):
            return ""
        names_resources = call.remote.declares_resources(call.name)
        if not names_resources and not may_destroy(call.args):
            return ""
        refuse_ahead()  # the probe must see what the earlier tasks have done
        remote = item.context.remote(recorder.probe_request())
        probe = await examine(remote, call.name, call.args, Terms(), blobs=call.options.get("blobs"))
        may_change = probe.result.get("changed") or probe.result.get("skipped")  # skipped: it has no check mode
        if may_change and may_destroy(call.args) and not probe.resources:  # it names no resources to check
            return "the task may remove something that the plan did not list"
        for resource in filter(destruction_of, probe.resources):
            if _key(recorder, resource) not in self._listed_for(item.host) and not self._is_new(recorder, resource):
                name = f"a {kind_name(*resource.id)}" if hides_values else resource_name(*resource.id)
                return f"the task would {destruction_of(resource)} {name}, which the plan did not list"
        return ""

    def _is_listed_with_arguments(self, recorder: ItemRecorder) -> bool:
        """Whether the plan has listed the item with all its arguments, and so has named what it removes."""
        item = recorder.item
        steps = self._approvals.candidates(item.host, item.task.address, recorder.position)
        listed = (step.arguments for step in steps if step.arguments is not None and not step.is_only_counted)
        return any(is_known(args) and not differences(args, to_stored(item.arguments or {})) for args in listed)

    def _listed_for(self, host: str) -> set[Key]:
        """Return the resources of `host` whose removal the plan shows, in a step or in a preview."""
        if host not in self._listed:
            self._listed[host] = {
                key_of(host, step, resource)
                for step in self._approvals.host(host).steps
                for resource in filter(destruction_of, (*step.resources, *step.outlook.preview))
            }
        return self._listed[host]

    def _is_new(self, recorder: ItemRecorder, resource: Resource) -> bool:
        """Whether this apply has created `resource`, or the file or directory in which it really is."""
        created = self._created[recorder.item.host]
        key = _key(recorder, resource)
        if key in created:
            return True
        if key.kind not in ("path", "part") or not resource.writes:
            return False
        for path in map(PurePosixPath, resource.writes):
            if not any(Key(key.scope, "path", str(each)) in created for each in (path, *path.parents)):
                return False
        return True


def _is_dry_run(recorder: ItemRecorder, call: RemoteCall) -> bool:
    return recorder.is_check_mode or bool(call.options.get("check_mode"))


def _key(recorder: ItemRecorder, resource: Resource) -> Key:
    return Key(resource.endpoint or recorder.machine(), *resource.id)
