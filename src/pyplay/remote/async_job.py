"""Run a module in the background, for tasks with `async`.

The Runner's child for the call forks twice, reports that the job has started, and exits. That leaves a *watcher*
process in its own session, with the module as its child. Both survive the end of the Runner, sudo and the connection.

The watcher stops the module after `limit` seconds, and writes the result to the status file `DIR/JID`. It always writes
by renaming, so readers never see a partial file. The file's location and keys are the same as in Ansible, because
`async_status` and users rely on them. Python 3.6 and up.
"""

import os
import signal
import sys
import tempfile
import time

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.boot import boot_id
from pyplay.remote.watchdog import kill_group, remove_tree

GRACE = 30  # seconds between SIGTERM and SIGKILL
DIRECTORY = "~/.ansible_async"


def detach(job, folder, run, inputs):
    """Start `run(*inputs)` as a background job, print the call's result, and return the call's exit status.

    `job` has the keys `jid`, `limit` (seconds, or 0 for none) and `dir`. If `dir` is None, ANSIBLE_ASYNC_DIR or
    ~/.ansible_async is used. `folder` is the call's temporary directory, which is removed when the job ends.
    """
    directory = job["dir"] or os.environ.get("ANSIBLE_ASYNC_DIR") or DIRECTORY
    path = os.path.join(os.path.expanduser(os.path.expandvars(directory)), os.path.basename(job["jid"]))
    status = {"started": 1, "finished": 0, "ansible_job_id": job["jid"]}
    boot = boot_id()
    try:
        os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
        directory_fd = os.open(os.path.dirname(path), os.O_RDONLY | os.O_DIRECTORY)
        write_status(directory_fd, os.path.basename(path), dict(status, _boot=boot) if boot else status)
    except OSError as error:
        if folder:
            remove_tree(folder)
        message = (
            "cannot prepare the job in %s: %s; set ANSIBLE_ASYNC_DIR in the task's environment to another directory"
        )
        message %= os.path.dirname(path), error.strerror or error
        return print_result({"failed": True, "msg": message})
    pid = os.fork()
    if pid:
        os.waitpid(pid, 0)
        os.close(directory_fd)
        started = {"started": True, "finished": False, "ansible_job_id": job["jid"], "results_file": path}
        return print_result(dict(started, changed=True))
    try:
        os.setsid()
        if not os.fork():
            watch(job["limit"], (directory_fd, os.path.basename(path)), status, folder, run, inputs)
    finally:
        os._exit(0)


def print_result(result):
    """Print the call's result, and return the exit status 0."""
    sys.stdout.write(json_text.write(result))
    return 0


def watch(limit, file, status, folder, run, inputs):
    """Run the module, wait for it to finish or time out, and record its result.

    `file` is the status file: a directory descriptor and a name.
    """
    null = os.open(os.devnull, os.O_RDWR)
    out, err = tempfile.TemporaryFile(), tempfile.TemporaryFile()  # noqa: SIM115  # stays open
    pid = os.fork()
    if not pid:
        os.setsid()
        for number, source in ((1, out.fileno()), (2, err.fileno())):
            os.dup2(source, number)
        run(*inputs)
    for number in (0, 1, 2):
        os.dup2(null, number)
    wait_status = wait(pid, limit)
    if wait_status is None:
        stop(pid)
        result = {"failed": True, "msg": "Timeout exceeded", "child_pid": pid}
    else:
        result = outcome(wait_status, read_text(out), read_text(err))
    write_status(*file, content=dict(result, **dict(status, finished=1)))
    if folder:
        remove_tree(folder)


def wait(pid, limit):
    """Return the status of the module, or None if it takes longer than `limit` seconds."""
    if not limit:
        return os.waitpid(pid, 0)[1]
    until, pause = time.monotonic() + limit, 0.01
    while time.monotonic() < until:
        done, status = os.waitpid(pid, os.WNOHANG)
        if done:
            return status
        time.sleep(pause)
        pause = min(pause * 1.5, 0.5)
    return None


def stop(pid):
    """Send SIGTERM to the module's process group, and SIGKILL if the module has not exited after GRACE seconds."""
    kill_group(pid, signal.SIGTERM)
    if wait(pid, GRACE) is None:
        kill_group(pid, signal.SIGKILL)


def read_text(file):
    """Return the contents of an open file."""
    file.seek(0)
    return file.read().decode("utf-8", "backslashreplace")


def outcome(wait_status, out, err):
    """Return the result that the module printed, or a failed result if it printed none."""
    import json  # noqa: PLC0415  # to find the result in the module's output

    start = 0 if out.startswith("{") else out.find("\n{") + 1
    try:
        result, end = json.JSONDecoder().raw_decode(out, start)
    except ValueError:
        result, end = None, 0
    if isinstance(result, dict):
        extra = (out[:start] + out[end:]).strip()
        if extra:
            warning = "the module printed extra output around its result: %s" % extra[:200]
            result["warnings"] = [*(result.get("warnings") or ()), warning]
        if err:
            result.setdefault("stderr", err)
        return result
    code = -os.WTERMSIG(wait_status) if os.WIFSIGNALED(wait_status) else os.WEXITSTATUS(wait_status)
    result = {"failed": True, "rc": code, "module_stdout": out, "module_stderr": err}
    if "Traceback (most recent call last)" in err:
        kind, _, detail = err.strip().splitlines()[-1].partition(": ")
        summary = "%s (%s)" % (detail, kind) if detail else kind
        return dict(result, msg="Task failed: Module failed: %s" % summary, exception=err)
    return dict(result, msg="the module exited with status %d and returned no result" % code)


def write_status(directory_fd, name, content):
    """Atomically write a file, readable only by its owner, into the directory descriptor `directory_fd`."""
    temporary = ".%s.pyplay-%s" % (name, os.urandom(6).hex())
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600, dir_fd=directory_fd)
    with os.fdopen(descriptor, "w") as file:
        file.write(json_text.write(content))
    os.rename(temporary, name, src_dir_fd=directory_fd, dst_dir_fd=directory_fd)
