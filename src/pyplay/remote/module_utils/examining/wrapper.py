"""Examine a third-party module. It runs in a child process, first in check mode if a guard must compare."""

import _signal
import json
import os
import select
import sys

from pyplay.remote.module_utils.examining.approval import Approval, contradiction
from pyplay.remote.module_utils.examining.declared import Declared
from pyplay.remote.module_utils.module import CONTRADICTED, HALT, RESOURCES

_PIECE = 1 << 16
_POLL_SECONDS = 0.1  # seconds between polls of a child whose output a daemon keeps open


class Answer:
    """A module's output and exit status. `result` is None if it returned none."""

    def __init__(self, data, status=0):
        self.head, self.result, self.tail, self.status = data.decode("utf-8", "surrogateescape"), None, "", status
        text = self.head
        starts = sorted({("\n" + text).find("\n{"), ("\n" + text).rfind("\n{")} - {-1})
        end = 0
        for start in starts:
            try:
                if start >= end:
                    self.result, end = json.JSONDecoder().raw_decode(text, start)
                    self.head, self.tail = text[:start], text[end:]
            except (ValueError, RecursionError):
                continue

    def write(self):
        """Pass the answer on, and return the exit status."""
        text = self.head + ("" if self.result is None else json.dumps(self.result)) + self.tail
        sys.stdout.buffer.write(text.encode("utf-8", "surrogateescape"))
        if CONTRADICTED in (self.result or ()):
            return HALT
        return 128 + os.WTERMSIG(self.status) if os.WIFSIGNALED(self.status) else os.WEXITSTATUS(self.status)


def wrap(call, perform):
    """Answer a call with its resources, and return the exit status. `perform()` becomes the module and exits."""
    terms = call.header.pop("terms")
    args = json.loads(call.body[: call.header["args"]].decode("utf-8", "surrogateescape"))["ANSIBLE_MODULE_ARGS"]
    check = bool(args.get("_ansible_check_mode"))
    if check and not terms["knows_check_mode"]:
        return _own_answer({"skipped": True, "msg": "the module does not support check mode"}).write()

    def rehearse():
        _turn_to_check_mode(call, args)
        perform()

    if terms.get("approved", {}).get("settled") and terms["knows_check_mode"] and not check:
        final = _verdict(_examined(rehearse, terms, check=True), Approval(terms["approved"]))
        if final is not None:
            return final.write()
    return _examined(perform, terms, check).write()


def _verdict(rehearsal, approval):
    """Return the answer of the call, or None if the module is to run for real."""
    result = rehearsal.result
    if result is None:
        return rehearsal
    if result.get("failed"):
        result.update({"changed": False, RESOURCES: []})
        return rehearsal
    if not approval.agrees(result[RESOURCES], bool(result.get("changed"))):
        return _own_answer(contradiction(result[RESOURCES]))
    return None if result.get("changed") or result.get("skipped") else rehearsal


def _own_answer(result):
    return Answer(json.dumps(result).encode())


def _turn_to_check_mode(call, args):
    encoded = json.dumps({"ANSIBLE_MODULE_ARGS": dict(args, _ansible_check_mode=True)}).encode()
    header = call.header
    call.body = encoded + (header["plain_check"].encode() if header.get("plain") else call.body[header["args"] :])
    header["args"] = len(encoded)
    if call.folder:
        call.folder = os.path.join(call.folder, ".check")
        os.mkdir(call.folder, 0o700)


def _examined(perform, terms, check):
    declared = Declared(terms)
    answer = _run(perform)
    if answer.result is not None:
        answer.result[RESOURCES] = declared.entries(answer.result, check)
    return answer


def _run(perform):
    near, far = os.pipe()
    pid = os.fork()
    if not pid:
        os.dup2(far, 1)
        os.close(far)
        os.close(near)
        perform()
    os.close(far)
    stopped = []  # the child gets the signal, too; the call must last as long as it does
    _signal.signal(_signal.SIGTERM, lambda number, _frame: stopped.append(number))
    answer = _collect(near, pid)
    _signal.signal(_signal.SIGTERM, _signal.SIG_DFL)
    os.close(near)
    if stopped:
        raise SystemExit(128 + stopped[0])
    return answer


def _collect(pipe, pid):
    """Read a child's output until it has exited."""
    pieces = []
    while True:
        ended, status = os.waitpid(pid, os.WNOHANG)
        if select.select([pipe], [], [], 0 if ended else _POLL_SECONDS)[0]:
            pieces.append(os.read(pipe, 16 * _PIECE if ended else _PIECE))
            if not pieces[-1] and not ended:
                ended, status = os.waitpid(pid, 0)
        if ended:
            return Answer(b"".join(pieces), status)
