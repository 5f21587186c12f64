"""Run a third-party module so that the call reports its resources, and makes only the changes that were approved.

The process that handles the call (`remote.child`) calls `wrap`. That function runs the module in a child process, and
adds an *entry* for each resource to the module's result. An entry holds the resource's state before and after the call.
During an apply, the module first runs in check mode. It runs for real only if that dry run matches the plan.

`terms` is the dict of the controller's instructions for the call.
"""

import _signal
import json
import os
import select
import sys

from pyplay.remote.module_utils import edit_lock
from pyplay.remote.module_utils.examining.approval import Approval, contradiction
from pyplay.remote.module_utils.examining.declared import DeclaredResources
from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import CONTRADICTED, HALT, MACHINE, RESOURCES
from pyplay.remote.module_utils.readability import BARRIERS, barriers_of
from pyplay.remote.module_utils.undo.recorder import FileRecorder

_PIECE = 1 << 16
_POLL_SECONDS = 0.1  # how often to check if the child has exited; a daemon may keep its output open


class ModuleOutput:
    """A module's output, split into the JSON `result` and the text before it (`head`) and after it (`tail`).

    `result` is None if the output contains no JSON object. `status` is the module's wait status.
    """

    def __init__(self, data, status=0):
        self.head, self.result, self.tail, self.status = data.decode("utf-8", "surrogateescape"), None, "", status
        text = self.head
        # Try the first and the last line that start with "{". The last one wins, unless it is part of the first object.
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
        """Print the output, with any changes made to `result`, and return the exit status for the call."""
        text = self.head + ("" if self.result is None else json.dumps(self.result)) + self.tail
        sys.stdout.buffer.write(text.encode("utf-8", "surrogateescape"))
        if CONTRADICTED in (self.result or ()):
            return HALT
        return 128 + os.WTERMSIG(self.status) if os.WIFSIGNALED(self.status) else os.WEXITSTATUS(self.status)


def wrap(call, run_module):
    """Run the module, print its result with the resource entries added, and return the exit status.

    `run_module()` runs the module in the current process and never returns.
    """
    terms = call.header.pop("terms")
    try:
        output = _final_output(call, run_module, terms)
    finally:
        edit_lock.release_all()
    if terms.get("identify") and output.result is not None:
        output.result[MACHINE] = identify()
    return output.write()


def _final_output(call, run_module, terms):
    args = json.loads(call.body[: call.header["args"]].decode("utf-8", "surrogateescape"))["ANSIBLE_MODULE_ARGS"]
    check = bool(args.get("_ansible_check_mode"))
    if check and not terms["knows_check_mode"]:
        return _output_of({"skipped": True, "msg": "the module does not support check mode"})

    def dry_run():
        _switch_to_check_mode(call, args)
        run_module()

    if terms.get("approved", {}).get("settled") and terms["knows_check_mode"] and not check:
        final = _judge_dry_run(_run_and_add_entries(dry_run, terms, args, check=True), Approval(terms["approved"]))
        if final is not None:
            return final
    output = _run_and_add_entries(run_module, terms, args, check)
    if terms.get("measure") and output.result is not None:
        files = [entry["id"] for entry in output.result[RESOURCES] if entry["kind"] == "path"]
        output.result[BARRIERS] = barriers_of(files, args, output.result)
    return output


def _judge_dry_run(dry_output, approval):
    """Return the call's final output if the dry run already decides the outcome. Return None if the module must run."""
    result = dry_output.result
    if result is None:
        return dry_output
    if result.get("failed"):
        result.update({"changed": False, RESOURCES: []})
        return dry_output
    if not approval.agrees(result[RESOURCES], bool(result.get("changed"))):
        return _output_of(contradiction(result[RESOURCES]))
    return None if result.get("changed") or result.get("skipped") else dry_output


def _output_of(result):
    return ModuleOutput(json.dumps(result).encode())


def _switch_to_check_mode(call, args):
    """Rewrite `call` in place so that it runs in check mode, with a separate temporary directory."""
    encoded = json.dumps({"ANSIBLE_MODULE_ARGS": dict(args, _ansible_check_mode=True)}).encode()
    header = call.header
    call.body = encoded + (header["plain_check"].encode() if header.get("plain") else call.body[header["args"] :])
    header["args"] = len(encoded)
    if call.folder:
        call.folder = os.path.join(call.folder, ".check")
        os.mkdir(call.folder, 0o700)


def _run_and_add_entries(run_module, terms, args, check):
    declared = DeclaredResources(terms, args, check)
    recorder = FileRecorder(declared.file) if declared.file and not check else None
    output = _run(run_module)
    if output.result is not None:
        output.result[RESOURCES] = declared.entries(output.result, check)
        if recorder:
            recorder.add_to(output.result[RESOURCES])
    return output


def _run(run_module):
    read_end, write_end = os.pipe()
    pid = os.fork()
    if not pid:
        os.dup2(write_end, 1)
        os.close(write_end)
        os.close(read_end)
        run_module()
    os.close(write_end)
    signals = []  # the child gets SIGTERM too, so only note the signal and wait for the child to exit
    _signal.signal(_signal.SIGTERM, lambda number, _frame: signals.append(number))
    output = _collect(read_end, pid)
    _signal.signal(_signal.SIGTERM, _signal.SIG_DFL)
    os.close(read_end)
    if signals:
        raise SystemExit(128 + signals[0])
    return output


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
            return ModuleOutput(b"".join(pieces), status)
