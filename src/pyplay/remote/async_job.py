"""Run a module in the background, for tasks with `async`.

The Runner (pyplay's process on the host) forks a child for the call. That child forks twice, reports that the job has
started, and exits. What remains is a *watcher* process in its own session, with the module as its child. Both keep
running after the Runner, sudo and the connection have ended.

The watcher stops the module when the job's time limit is over. It writes the result to the job's status file, which is
named after the job ID. The file is always replaced by a rename, so readers never see a partial file. Its location and
keys are the same as in Ansible, because `async_status` and users rely on them. Python 3.6 and up.
"""

import os
import signal
import sys
import tempfile
import time

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.boot import boot_id
from pyplay.remote.module_utils.scratch import remove_tree
from pyplay.remote.watchdog import kill_group

GRACE = 30  # seconds between SIGTERM and SIGKILL
DIRECTORY = "~/.ansible_async"


def detach(job, folder, run, inputs):
    """Start `run(*inputs)` as a background job, print the call's result, and return the call's exit status.

    `job` is a dict with these keys:

    - `jid`: the job ID.
    - `limit`: the time limit in seconds, or 0 for no limit.
    - `dir`: the directory for the status file. None means ANSIBLE_ASYNC_DIR, or else ~/.ansible_async.

    `folder` is the call's temporary directory, which is removed when the job ends.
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
            watch(job["limit"], (directory_fd, path), status, folder, run, inputs)
    finally:
        os._exit(0)


def print_result(result):
    """Print the call's result, and return the exit status 0."""
    sys.stdout.write(json_text.write(result))
    return 0


def watch(limit, file, status, folder, run, inputs):
    """Run the module, wait for it to finish or time out, and record its result.

    `file` locates the status file. It is a pair: the file descriptor of its directory, and its path.
    """
    null = os.open(os.devnull, os.O_RDWR)
    directory, name = os.path.split(file[1])
    out, err = (tempfile.TemporaryFile(dir=directory) for _ in range(2))  # noqa: SIM115  # stays open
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
    write_status(file[0], name, content=dict(result, **dict(status, finished=1)))
    if folder:
        remove_tree(folder)


def wait(pid, limit):
    """Return the wait status of the process `pid`, or None if it is still running after `limit` seconds."""
    if not limit:
        return os.waitpid(pid, 0)[1]
    deadline, pause = time.monotonic() + limit, 0.01
    while time.monotonic() < deadline:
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
        secrets = result.pop("_secrets", ())
        result.pop("invocation", None)  # it may hold secrets, and `async_status` reports its own
        text = json.dumps(result)
        # The status file stays on the host, so it gets no secret that it does not hold anyway.
        shown = [secret for secret in secrets if json.dumps(secret)[1:-1] in text]
        result.update({"_secrets": shown} if shown else {})
        return result
    code = -os.WTERMSIG(wait_status) if os.WIFSIGNALED(wait_status) else os.WEXITSTATUS(wait_status)
    result = {"failed": True, "rc": code, "module_stdout": out, "module_stderr": err}
    if "Traceback (most recent call last)" in err:
        kind, _, detail = err.strip().splitlines()[-1].partition(": ")
        summary = "%s (%s)" % (detail, kind) if detail else kind
        return dict(result, msg="Task failed: Module failed: %s" % summary, exception=err)
    return dict(result, msg="the module exited with status %d and returned no result" % code)


def write_status(directory_fd, name, content):
    """Atomically write `content` as JSON to the file `name` in the open directory `directory_fd`, with mode 0600."""
    temporary = ".%s.pyplay-%s" % (name, os.urandom(6).hex())
    fd = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600, dir_fd=directory_fd)
    with os.fdopen(fd, "w") as file:
        file.write(json_text.write(content))
    os.rename(temporary, name, src_dir_fd=directory_fd, dst_dir_fd=directory_fd)
