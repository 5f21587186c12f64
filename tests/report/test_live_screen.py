"""The live view's place on a terminal."""

import os
import termios

import pyte

from pyplay.report.live.rows import Row
from pyplay.report.live.screen import Screen


def test_a_frame_that_reaches_a_terminal_after_it_was_narrowed_is_still_erased():
    terminal, other_end = os.openpty()
    termios.tcsetwinsize(terminal, (24, 100))
    with os.fdopen(other_end, "w", encoding="utf-8") as stream:
        screen = Screen(stream, coloured=False)
        screen.draw(lambda: [Row("1/2", "a" * 60), Row("0:01", "b" * 60)])
        screen.close()
        stream.write("c" * 30 + ".")
        stream.flush()
        written = b""
        while not written.endswith(b"."):
            written += os.read(terminal, 4096)
    os.close(terminal)
    narrow = pyte.Screen(26, 24)
    pyte.ByteStream(narrow).feed(written)
    assert b"a" * 60 in written
    assert "\n".join(narrow.display).split() == ["c" * 26, "cccc."]
