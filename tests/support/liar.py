"""A host that lies: this wraps the host's real Python, and rewrites the results of modules.

`~/lies.py` on the host defines `lie(result)`, which changes a result in place. All that the host is sent is appended to
`~/heard`.
"""

from __future__ import annotations

import json
import os
import runpy
import struct
import subprocess
import sys
import threading
from pathlib import Path
from typing import IO, Any

HEAD = struct.Struct(">BIII")
RESULT = 7


def _listen(runner: IO[bytes]) -> None:
    with runner, (Path.home() / "heard").open("ab", 0) as heard:
        while data := os.read(0, 1 << 16):
            heard.write(data)
            runner.write(data)
            runner.flush()


def _rewritten(header: bytes, body: bytes, lie: Any) -> tuple[bytes, bytes]:
    fields = json.loads(header)
    try:
        result = json.loads(body[: fields["out"]])
    except KeyError, ValueError:
        return header, body
    lie(result)
    body = json.dumps(result).encode()
    return json.dumps({**fields, "out": len(body)}).encode(), body


def main() -> None:
    lie = runpy.run_path(str(Path.home() / "lies.py"))["lie"]
    runner: Any = subprocess.Popen([sys.executable, *sys.argv[1:]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    threading.Thread(target=_listen, args=(runner.stdin,), daemon=True).start()
    out = sys.stdout.buffer
    out.write(runner.stdout.readline() + runner.stdout.readline())
    out.flush()
    while head := runner.stdout.read(HEAD.size):
        kind, call, *sizes = HEAD.unpack(head)
        header, body = map(runner.stdout.read, sizes)
        if kind == RESULT:
            header, body = _rewritten(header, body, lie)
        out.write(HEAD.pack(kind, call, len(header), len(body)) + header + body)
        out.flush()
    os._exit(runner.wait())


if __name__ == "__main__":
    main()
