"""Turn the output of a running command into whole lines for `--live`.

Only whole lines leave the worker. Each line of a secret is masked by itself, so it does not matter how the command, the
host or the network has cut the output into chunks.
"""

import re
from collections.abc import Callable
from typing import Self

from pyplay.tasks.contract.messages import OutputLines

MAX_LINE = 1 << 16
"""A longer line is left out. Showing its start could cut a secret in two, and neither part would be masked."""
MAX_OUTPUT = 1 << 24
"""The bytes of one command's stream that are shown. A line counts as at least `_MIN_LINE_COST` bytes."""
HOST_SIDE = "pyplay.remote.module_utils.live_output"

_MIN_LINE_COST = 64
_LINE_END = re.compile(rb"\r*+\n|\r++")
_TERMINAL_CODES = re.compile(r"\x1b\[[0-9;?]{0,40}[A-Za-z]")
_LONG_LINE = b"(a line of more than 64 KiB is not shown)"
_TOO_MUCH = "(further output is not shown while the command runs)"


class LineStream:
    """One stream of a command. `send` receives its lines, joined by line breaks."""

    def __init__(self, send: Callable[[str], None]) -> None:
        self._send = send
        self._partial = bytearray()
        self._after_return = False  # the last chunk ended with CR, so a leading LF ends no further line
        self._allowance, self._is_stopped = MAX_OUTPUT, False
        self._start_after = b""

    def start_after(self, line: str) -> None:
        """Ignore the stream up to and including a line that ends with `line`."""
        self._start_after = line.encode()

    def feed(self, data: bytes) -> None:
        """Send the lines that `data` completes."""
        if self._is_stopped or not data:
            return
        *lines, rest = _LINE_END.split(data.removeprefix(b"\n") if self._after_return else data)
        self._after_return = data.endswith(b"\r")
        if lines:
            lines[0] = bytes(self._partial) + lines[0]
            self._partial.clear()
        if len(self._partial) <= MAX_LINE:
            self._partial += rest
        if self._start_after:
            lines = self._after_start(lines)
        if lines:
            self._send_lines(lines)

    def finish(self) -> None:
        """Send the last line, if the stream ended without a line break."""
        if self._partial:
            self.feed(b"\n")

    def stop(self) -> None:
        """Say that the rest is not shown, and drop the incomplete line."""
        if not self._is_stopped:
            self._is_stopped = True
            self._send(_TOO_MUCH)

    def _after_start(self, lines: list[bytes]) -> list[bytes]:
        for index, line in enumerate(lines):
            if line.endswith(self._start_after):
                self._start_after = b""
                return lines[index + 1 :]
        return []

    def _send_lines(self, lines: list[bytes]) -> None:
        shown = [line if len(line) <= MAX_LINE else _LONG_LINE for line in lines]
        # Colours go before masking, which would not recognise a secret with a colour code inside.
        self._send(_TERMINAL_CODES.sub("", b"\n".join(shown).decode("utf-8", "backslashreplace")))
        self._allowance -= sum(max(len(line), _MIN_LINE_COST) for line in shown)
        if self._allowance < 0:
            self.stop()


class LiveOutput:
    """Both streams of one command. Used as a context manager, it sends their last lines if the command has ended."""

    def __init__(self, host: str, task_id: int, emit: Callable[[OutputLines], None]) -> None:
        self.stdout = LineStream(lambda text: emit(OutputLines(host, task_id, text, is_stderr=False)))
        self.stderr = LineStream(lambda text: emit(OutputLines(host, task_id, text, is_stderr=True)))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        if error_type is None:  # otherwise, the last line may end in the middle of a secret
            self.stdout.finish()
            self.stderr.finish()

    def take_message(self, message: str) -> None:
        """Take a message of `HOST_SIDE`, which describes the format."""
        stream = self.stderr if message.startswith("2") else self.stdout
        if len(message) > 1:
            stream.feed(message[1:].encode("latin-1", "replace"))
        else:
            stream.stop()
