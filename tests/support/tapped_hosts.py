"""Embedded SSH hosts that count the module calls which they get, for tests that run the `pyplay` command."""

from __future__ import annotations

import asyncio
import re
import threading
from collections import defaultdict
from contextlib import contextmanager
from typing import TYPE_CHECKING, NamedTuple
from unittest import mock

import embedded_hosts

from pyplay.transport.shipping.module_call import EARLY_PIPELINE

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

_CALL_START = re.compile(rb'(?=\{"module": ")')


class Calls(NamedTuple):
    """Counts of module calls. Each of those `in_turn` costs a round trip of its own."""

    in_turn: int
    early_probes: int
    early_rechecks: int


class TappedHosts:
    """The hosts e1, e2 and so on, and `alias`, which is another name of e1. `inventory` are the words to name them."""

    def __init__(self, fleet: embedded_hosts.Fleet) -> None:
        self.fleet = fleet
        self.streams: defaultdict[object, bytearray] = defaultdict(bytearray)
        alias = fleet.directory / "alias.ini"
        alias.write_text(f"[demo]\nalias ansible_host=127.0.0.1 ansible_port={fleet.hosts[0].port}\n")
        self.inventory = "-i", str(fleet.inventory), "-i", str(alias)

    def take_calls(self) -> Calls:
        """Count the calls since the last time."""
        calls = [call for stream in self.streams.values() for call in _CALL_START.split(stream)[1:]]
        self.streams.clear()
        early = [call for call in calls if b'"pipeline": %d' % EARLY_PIPELINE in call]
        probes = sum(b'"measure": true' in call for call in early)
        return Calls(len(calls) - len(early), probes, len(early) - probes)


@contextmanager
def tapped_hosts(directory: Path, count: int) -> Iterator[TappedHosts]:
    """Yield `count` hosts, which a thread serves."""
    fleet = embedded_hosts.Fleet(directory, [f"e{number}" for number in range(1, count + 1)])
    loop = asyncio.new_event_loop()
    loop.run_until_complete(fleet.start())
    hosts = TappedHosts(fleet)
    receive = embedded_hosts._Session.data_received

    def tap(session, data, datatype):
        hosts.streams[session] += data
        receive(session, data, datatype)

    serving = threading.Thread(target=loop.run_forever)
    serving.start()
    try:
        with mock.patch.object(embedded_hosts._Session, "data_received", tap):
            yield hosts
    finally:
        asyncio.run_coroutine_threadsafe(fleet.stop(), loop).result()
        loop.call_soon_threadsafe(loop.stop)
        serving.join()
        loop.run_until_complete(loop.shutdown_default_executor())
        loop.close()
