"""Derive the outcome of a job from its command's output.

Only the exit code decides whether a run succeeded. The output supplies the reason and the status of each host.
"""

import re
from collections.abc import Collection, Mapping

from pyplay.base.shortening import shorten
from pyplay.playset.rollout.state import Health, JobEnd
from pyplay.report.failures import NO_LONGER_MATCHES, SEE_BELOW
lazy from pyplay.state.plan.model.schema import PlanDocument

_MAX_REASON = 240
_RECAP = re.compile(r"^(\S+) +: ok=\d+ +changed=(\d{1,9}) +unreachable=(\d{1,9}) +failed=(\d{1,9})", re.MULTILINE)
_FAILURE = re.compile(r"^(?:fatal|failed): \[([^\]\s]+).*(?:\n[ }].*)*", re.MULTILINE)
_MESSAGE = re.compile(r'"msg": "((?:[^"\\]|\\.)*)"')
_ERROR = re.compile(
    "^(?:error\\[[\\w-]+\\]: (.*)|(\\S+ no longer matches the plan.*|Skipped because they are in the ledger .*)[:.])$",
    re.MULTILINE,
)


def run_outcome(code: int, output: str, hosts: Collection[str]) -> JobEnd:
    """Return the outcome of a command from its exit code and the end of its output."""
    states = _states_in_recap(output, hosts)
    last_line = output.strip().rpartition("\n")[2]
    if code == 0:
        return JobEnd(Health.HEALTHY, shorten(last_line, _MAX_REASON), states)
    if failures := [match for match in _FAILURE.finditer(output) if states.get(match[1]) in ("failed", "unreachable")]:
        # Report the last failure of the host whose name sorts first, so that the reason does not depend on timing.
        failure = min(reversed(failures), key=lambda match: match[1])
        message = _MESSAGE.search(failure[0])
        reason = message[1] if message else states[failure[1]]
        if reason == SEE_BELOW:
            reason = NO_LONGER_MATCHES
        return _failure(f"{failure[1]}: {reason}", states)
    if "error[empty-limit]" in output:
        return _failure("none of its hosts is in the inventory any more", states)
    error = _ERROR.search(output)
    return _failure(error[1] or error[2] if error else f"exit code {code}: {last_line}", states)


def _states_in_recap(output: str, hosts: Collection[str]) -> dict[str, str]:
    """Return the state of each of `hosts` in the last recap of `output`."""
    recap = output.rpartition("\nPLAY RECAP ")[2]
    states: dict[str, str] = {}
    for host, changed, unreachable, failed in _RECAP.findall(recap):
        if host not in hosts:
            continue
        if int(failed):
            states[host] = "failed"
        elif int(unreachable):
            states[host] = "unreachable"
        elif int(changed):
            states[host] = "changed"
        else:
            states[host] = "ok"
    return states


def plan_outcome(plan: PlanDocument) -> JobEnd:
    """Return the outcome of planning, from the plan's document."""
    if plan.get("destroy"):
        removals = ((group["hosts"][0], each) for group in plan["orphans"]["groups"] for each in group["removals"])
        failures = [
            f"plan: {host}: {each['id']}: {each['reason']}" for host, each in removals if each["fate"] == "fail"
        ]
        return _failure(failures[0], {}) if failures else JobEnd()
    states = {host: group["status"] for group in plan["groups"] for host in group["hosts"]}
    for group in plan["groups"]:
        if group["status"] != "planned":
            reasons = [step["reason"] for step in group["steps"] if step["verdict"] == "failure"]
            return _failure(f"plan: {group['hosts'][0]}: {reasons[-1] if reasons else group['status']}", states)
    return JobEnd(hosts=states) if states else _failure("plan: no play of the playbook matches its hosts", states)


def drift_outcome(plan: PlanDocument) -> JobEnd:
    """Return a `DEGRADED` outcome if `plan` would change any resource.

    Commands and other actions run every time, so they do not count as drift.
    """
    for group in plan["groups"]:
        for resource in (item for step in group["steps"] for item in step["resources"] if item["change"] != "none"):
            return _failure(f"drift: {resource['kind']}:{resource['id']} on {group['hosts'][0]}", {})
    return JobEnd()


def orphans_of(plan: PlanDocument) -> tuple[str, ...]:
    """Return the resources that `plan` leaves alone, but that `--prune` would remove or restore."""
    if plan["orphans"]["prunes"]:
        return ()
    return tuple(
        f"{removal['kind']}:{removal['id']} on {host}"
        for group in plan["orphans"]["groups"]
        for removal in group["removals"]
        if removal["fate"] in ("remove", "restore")
        for host in group["hosts"]
    )


def _failure(reason: str, states: Mapping[str, str]) -> JobEnd:
    is_unknown = "unreachable" in states.values() and "failed" not in states.values()
    return JobEnd(
        Health.UNKNOWN if is_unknown else Health.DEGRADED, shorten(" ".join(reason.split()), _MAX_REASON), states
    )
