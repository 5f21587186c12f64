"""Show a plan's `Overview`: as keys of its document, and as the lines at the top of its text and Markdown.

For example:

    Changed since the last apply:
      'Join the pool' no longer runs on web1, web2, web3.
    The play 'Deploy' runs in 3 batches: web1; web2; web3. It stops if any host fails.
"""

from collections import defaultdict
from collections.abc import Iterator

from pyplay.report.shown import one_line
from pyplay.state.plan.render.host_names import HostNames
lazy from pyplay.report.output import Output
lazy from pyplay.scheduler.rollout import Rollout
lazy from pyplay.state.plan.model.overview import Overview, PlannedPlay
lazy from pyplay.state.plan.model.schema import (
    ConcurrencyDocument,
    OverviewKeys,
    PlanDocument,
    RolloutDocument,
    RolloutKeywords,
)

_MAX_BATCHES = 4  # that are named without -v
_MAX_CHANGES = 12


def overview_document(overview: Overview) -> OverviewKeys:
    """Return the keys of a plan's document that describe `overview`. Secrets are not masked yet."""
    hosts_by_action = defaultdict[tuple[str, str], dict[str, None]](dict)
    for task, host, delegate in overview.dropped_actions:
        hosts_by_action[task, delegate][host] = None
    return {
        "unread_sources": list(overview.unread_sources),
        "unskipped_hosts": [{"host": host, "reason": reason} for host, reason in overview.unskipped_hosts.items()],
        "rollouts": [_play_document(play) for play in overview.plays if play.rollout.is_rolling or _has_changed(play)],
        "dropped_actions": [
            {"task": task, "delegate": delegate, "hosts": list(hosts)}
            for (task, delegate), hosts in hosts_by_action.items()
        ],
        "moved_actions": [
            {"task": each.task, "address": each.address, "from": each.source, "to": each.target}
            for each in overview.moved_actions
        ],
    }


def _play_document(play: PlannedPlay) -> RolloutDocument:
    batches = ([str.__str__(host) for host in batch if host not in play.skipped] for batch in play.rollout.batches())
    document: RolloutDocument = {
        "play": play.name,
        "address": play.rollout.play,
        "has_work": play.has_work,
        "batches": list(filter(None, batches)),
        **_keywords(play.rollout),
    }
    if play.previous is not None and _has_changed(play):
        document["previous"] = _keywords(play.previous)
    return document


def _keywords(rollout: Rollout) -> RolloutKeywords:
    return {
        "serial": list(rollout.serial or map(str, rollout.sizes)),
        "max_fail_percentage": rollout.max_fail_percentage,
        "any_errors_fatal": rollout.any_errors_fatal,
    }


def _has_changed(play: PlannedPlay) -> bool:
    return play.previous is not None and _keywords(play.previous) != _keywords(play.rollout)


def overview_lines(document: PlanDocument, output: Output) -> list[str]:
    """Return the lines with which the plan of `document` begins."""
    names = HostNames(document, output)
    lines = [
        f"The inventory source {source} could not be read, so its hosts are missing from this plan."
        for source in document.get("unread_sources", ())
    ]
    changes = list(_change_lines(document, names))
    if len(changes) > _MAX_CHANGES and not output.verbosity:
        changes[_MAX_CHANGES:] = [f"{len(changes) - _MAX_CHANGES} more changes; -v lists them."]
    if changes:
        lines += ["Changed since the last apply:", *(f"  {line}" for line in changes)]
    if (skipped := document.get("skipped_hosts")) and document["has_work"]:
        lines.append(f"Skipped as unchanged: {names.of(skipped)}.")
    unskipped = defaultdict[str, list[str]](list)
    for each in document.get("unskipped_hosts", ()):
        unskipped[each["reason"]].append(each["host"])
    lines += (f"Not skipped: {names.of(hosts)}, because {reason}." for reason, hosts in unskipped.items())
    for play in document.get("rollouts", ()):
        if play["has_work"] and len(play["batches"]) > 1:
            batches = _batches_text(play["batches"], names, is_brief=not output.verbosity)
            lines.append(f"The play '{play['play']}' runs in {batches}. It stops {_limit_text(play)}.")
    return list(map(one_line, lines))


def _change_lines(document: PlanDocument, names: HostNames) -> Iterator[str]:
    """Yield a line for each way in which the rollouts and actions differ from the last apply."""
    for play in document.get("rollouts", ()):
        if (previous := play.get("previous")) is None:
            continue
        if previous["serial"] != play["serial"]:
            yield f"The play '{play['play']}' now runs {_serial_text(play)}. It last ran {_serial_text(previous)}."
        has_other_limit = any(previous[name] != play[name] for name in ("max_fail_percentage", "any_errors_fatal"))
        if has_other_limit and _limit_text(previous) != _limit_text(play):
            now, before = _limit_text(play), _limit_text(previous)
            yield f"The play '{play['play']}' now stops {now}. Previously, it stopped {before}."
    for action in document.get("moved_actions", ()):
        yield f"'{action['task']}' now runs on {action['to']}. It last ran on {action['from']}."
    for action in document.get("dropped_actions", ()):
        delegate = f"{action['delegate']}, for " if action["delegate"] else ""
        yield f"'{action['task']}' no longer runs on {delegate}{names.of(action['hosts'])}."


def _serial_text(keywords: RolloutKeywords) -> str:
    serial = keywords["serial"]
    if not serial:
        return "on all hosts at once"
    if serial == ["1"]:
        return "on one host at a time"
    return f"in batches of {', then '.join('all' if size == '0' else size for size in serial)} hosts"


def _limit_text(keywords: RolloutKeywords) -> str:
    percentage = keywords["max_fail_percentage"]
    if keywords["any_errors_fatal"] or percentage == 0 or keywords["serial"] == ["1"]:
        return "if any host fails"
    hosts = "a batch's hosts" if keywords["serial"] else "the hosts"
    if percentage is not None:
        return f"if more than {percentage:g}% of {hosts} fail"
    return "if all hosts of a batch fail" if keywords["serial"] else "if all hosts fail"


def _batches_text(batches: list[list[str]], names: HostNames, *, is_brief: bool) -> str:
    """Return a text such as `3 batches: web1; web2; web3`. If `is_brief`, the later batches are summarized."""
    shown = list(map(names.of, batches[:_MAX_BATCHES] if is_brief else batches))
    if others := [host for batch in batches[len(shown) :] for host in batch]:
        size = max(map(len, batches[len(shown) :]))
        shown.append(f"then {names.of(others)}" + (f", {size} at a time" if len(others) > size else ""))
    return f"{len(batches)} batches: {'; '.join(shown)}"


def concurrency_text(concurrency: ConcurrencyDocument) -> str:
    """Say how many hosts restart at the same time."""
    if concurrency["at_once"] == 1:
        return "one host at a time"
    if concurrency["at_once"] == concurrency["hosts"]:
        return "both hosts at once" if concurrency["hosts"] == 2 else f"all {concurrency['hosts']:,} hosts at once"
    return f"up to {concurrency['at_once']:,} hosts at once"
