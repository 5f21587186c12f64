"""The watchdog: a sleeping process that stops the running modules if the Runner is killed.

The Runner is the process that runs modules on a host. Without the watchdog, `kill -9` of the Runner would leave those
modules running. The two processes share a table in memory, with one slot for each running call. A slot holds the call's
process group and temporary directory. Updating the table needs no system call. Python 3.6 and up.
"""

import _signal  # loads faster than `signal`
import mmap
import os
import time

from pyplay.remote.module_utils.scratch import remove_tree

SLOT_SIZE = 512
SLOT_COUNT = 128
GRACE = 5


def kill_group(pid, number):
    """Signal the process group that `pid` leads; returns whether there was one."""
    try:
        os.killpg(pid, number)
    except OSError:
        return False
    return True


def kill_one(pid):
    """Kill a single process, if it is still there."""
    try:
        os.kill(pid, _signal.SIGKILL)
    except OSError:
        return


class Watchdog:
    """The shared table of running calls, and the process that watches it."""

    def __init__(self):
        self.table = mmap.mmap(-1, SLOT_SIZE * SLOT_COUNT)
        self.free = list(range(SLOT_COUNT))
        self.descriptor = -1

    def start(self):
        """Fork the watchdog. It blocks on reading a pipe, and wakes at end-of-file, when the Runner has exited."""
        read_end, self.descriptor = os.pipe()
        if os.fork():
            os.close(read_end)
            return
        try:
            os.setsid()
            os.close(self.descriptor)
            null = os.open("/dev/null", os.O_RDWR)
            for number in (0, 1, 2):
                os.dup2(null, number)
            os.chdir("/")
            for number in (_signal.SIGTERM, _signal.SIGHUP, _signal.SIGINT):
                _signal.signal(number, _signal.SIG_IGN)
            os.read(read_end, 1)
            self.clean()
        finally:
            os._exit(0)

    def register(self, pid, folder):
        """Record a running call; returns its slot, or None if the table is full."""
        if not self.free:
            return None
        slot = self.free.pop()
        text = ("%d %s" % (pid, folder or "")).encode("utf-8", "surrogateescape")[: SLOT_SIZE - 1]
        offset = slot * SLOT_SIZE
        self.table[offset : offset + len(text) + 1] = text + b"\0"
        return slot

    def unregister(self, slot):
        """Free the slot of a finished call."""
        if slot is not None:
            self.table[slot * SLOT_SIZE : slot * SLOT_SIZE + 1] = b"\0"
            self.free.append(slot)

    def registered_calls(self):
        """Yield (process group, directory) of every call in the table."""
        for offset in range(0, SLOT_SIZE * SLOT_COUNT, SLOT_SIZE):
            text = bytes(self.table[offset : offset + SLOT_SIZE]).split(b"\0", 1)[0]
            if text:
                pid, folder = text.decode("utf-8", "surrogateescape").split(" ", 1)
                yield int(pid), folder

    def clean(self):
        """End the calls in the table and remove their directories."""
        calls = list(self.registered_calls())
        running = [pid for pid, _folder in calls if kill_group(pid, _signal.SIGTERM)]
        deadline = time.monotonic() + GRACE
        while running and time.monotonic() < deadline:
            time.sleep(0.1)
            running = [pid for pid in running if kill_group(pid, 0)]
        for pid in running:
            kill_group(pid, _signal.SIGKILL)
        for _pid, folder in calls:
            if folder:
                remove_tree(folder)
