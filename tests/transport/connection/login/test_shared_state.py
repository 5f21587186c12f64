"""Slots and notes that processes share through a file."""

import asyncio
import os
import signal
import subprocess
import sys

import pytest

from pyplay.transport.connection.login.shared_state import SharedState

HOLDER = """
import asyncio, sys
from pyplay.transport.connection.login.shared_state import SharedState

async def hold():
    state = SharedState(int(sys.argv[1]))
    state.write_note(("server", 22), "needs ssh")
    async with state.slot("server", 2, 600):
        print(flush=True)
        await asyncio.sleep(600)

asyncio.run(hold())
"""


@pytest.mark.long
def test_another_process_shares_its_notes_and_holds_its_slot_until_it_dies(tmp_path):
    descriptor = os.open(tmp_path / "shared", os.O_CREAT | os.O_RDWR | os.O_APPEND)
    state = SharedState(descriptor)

    async def take_second_slot():
        async with state.slot("server", 2, 600):
            return "taken"

    async def go(holder):
        assert (state.note(("server", 22)), state.note(("server", 23))) == ("needs ssh", None)
        async with state.slot("server", 2, 600):
            waiting = asyncio.create_task(take_second_slot())
            await asyncio.sleep(0)
            assert not waiting.done()
            holder.send_signal(signal.SIGKILL)
            assert await waiting == "taken"

    words = [sys.executable, "-c", HOLDER, str(descriptor)]
    with subprocess.Popen(words, pass_fds=[descriptor], stdout=subprocess.PIPE) as holder:
        try:
            holder.stdout.readline()
            asyncio.run(go(holder))
        finally:
            holder.kill()
            os.close(descriptor)
