"""Carry out removals one batch at a time, and stop after a batch that has failed."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.removal.execute.remover import FAILED
from pyplay.report.shown import join_names

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from pyplay.removal.common.batches import RemovalBatch
    from pyplay.removal.execute.remover import Remover


def in_batches(
    remover: Remover, batches: Sequence[RemovalBatch], carry_out: Callable[[RemovalBatch], Collection[str]]
) -> None:
    """Call `carry_out` with each of `batches`, until one fails by the limits of its play. Raises AuthorError.

    `carry_out` returns the hosts that have failed in another way than by a removal, such as in a handler. As in an
    apply, a batch's logins are tested before the next batch begins.
    """
    for number, batch in enumerate(batches, 1):
        if len(batches) > 1:
            remover.print_line(f"Batch {number} of {len(batches)}: {join_names(batch.hosts)}")
        if remover.guard:
            remover.guard.begin_batch(is_rolling=batch.rollout.is_rolling)
        remover.throttle = batch.throttle
        failed = {*carry_out(batch), *remover.hosts_that_missed(batch.removals)}
        if number == len(batches):
            return
        is_stopped = batch.rollout.is_stopped_by(len(failed), len(batch.hosts))
        if is_stopped or (remover.guard and not remover.guard.check()):
            remaining = dict.fromkeys(host for later in batches[number:] for host in later.hosts)
            remover.code = max(remover.code, FAILED)
            remover.print_line(f"Stopped after batch {number}. Not started: {join_names([*remaining])}.")
            if is_stopped:
                names = join_names(sorted(failed))
                remover.print_line(f"Fix the cause and rerun the command. To continue without {names}, use --limit.")
            return
