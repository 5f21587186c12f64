"""Which calls an applied item makes, and which of them count as changes."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from bench import make_task
from hosts import drive
from plan_steps import resource, step

from pyplay.state.apply.worker.applied_item import AppliedItem
from pyplay.state.apply.worker.replacements import after_removal
from pyplay.state.apply.worker.temporary_files import without_temporary_files
from pyplay.state.plan.model.traits import TEMPORARY_PATH
from pyplay.state.plan.model.values import Pending


@pytest.mark.parametrize(("planned", "dest", "written", "fields", "counts"), [
    (Pending("", TEMPORARY_PATH), "/tmp/x1", "/tmp/x1", {}, False),
    (Pending("", TEMPORARY_PATH + "/f"), "/tmp/x1/f", "/var/tmp/x1/f", {}, False),
    (Pending("", TEMPORARY_PATH + "/f"), "/tmp/x1/f", "/etc/f", {}, True),
    (Pending("", TEMPORARY_PATH + "/f"), "/tmp/x1/other", "/tmp/x1/other", {}, True),
    (Pending("", TEMPORARY_PATH + "/f"), "/f", "/f", {}, True),
    (Pending("", "?"), "?", "/?", {}, True),
    ("/tmp/x1", "/tmp/x1", "/tmp/x1", {}, True),
    (Pending("", TEMPORARY_PATH), "/tmp/x1", "/tmp/x1", {"verdict": "failure"}, True),
    (Pending("", TEMPORARY_PATH), "/tmp/x1", "/tmp/x1", {"action": "ansible.builtin.unarchive"}, True),
])  # fmt: skip
def test_a_write_to_a_temporary_file_is_no_change(planned, dest, written, fields, counts):
    done = step(resource(None, {}, writes=(written,)), arguments={"dest": dest}, **fields)
    left = without_temporary_files(done, step(arguments={"dest": planned}))
    assert (left.calls, left.verdict) == ((done.calls, done.verdict) if counts else ((), "none"))


def test_making_a_temporary_file_is_no_change():
    assert without_temporary_files(step(verdict="action", action="ansible.builtin.tempfile"), step()).verdict == "none"


@pytest.mark.parametrize("moving", [(), ("version",)])
def test_after_a_removal_only_moving_values_are_compared(moving):
    planned = step(resource({}, {}, moving=moving))
    left = after_removal(planned)
    assert (left.verdict, left.calls) == ("change", planned.calls if moving else ())


@pytest.mark.parametrize(("args", "refreshes"), [
    ({"name": "a", "state": "latest", "update_cache": True}, True),
    ({"upgrade": "dist", "cache_valid_time": 60}, True),
    ({"name": "a", "state": "present", "update_cache": True}, False),
    ({"upgrade": "no", "update_cache": True}, False),
    ({"name": "a", "state": "latest"}, False),
])  # fmt: skip
def test_a_strict_apply_refreshes_the_package_lists_early_only_for_an_upgrade(args, refreshes):
    def extra_call(*_, **__):
        raise RefreshError

    call = SimpleNamespace(task=make_task("apt:"), args=args)
    with pytest.raises(RefreshError) if refreshes else nullcontext():
        drive(AppliedItem._refresh_before_upgrade(SimpleNamespace(_extra_call=extra_call), call))


class RefreshError(Exception):
    """The refresh was about to begin."""
