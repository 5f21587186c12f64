"""Report the status of a background job, or remove its status file."""

import json
import os
import stat

from pyplay.remote.module_utils.boot import boot_id

OPTIONS = {
    "options": {
        "jid": {"type": "str", "required": True, "doc": "The job id, from the result of the async task."},
        "mode": {
            "type": "str",
            "default": "status",
            "choices": ["status", "cleanup"],
            "doc": "Whether to report the status or clean up.",
        },
        "_async_dir": {
            "type": "path",
            "doc": "Directory of the status files; defaults to ANSIBLE_ASYNC_DIR, then ~/.ansible_async.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {
        "ansible_job_id": "The job id.",
        "started": "Whether the job was started.",
        "finished": "Whether the job has finished; if so, the other keys are its result.",
        "results_file": "The job's status file.",
        "erased": "The status file that was removed.",
    },
}


def read_status(path):
    """Return the text of a job's status file.

    Raises OSError if the file cannot be read, and ValueError if another user may have planted it.
    """
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), encoding="utf-8") as stream:
        file_stat = os.fstat(stream.fileno())
        owners = ("0", str(os.geteuid()), os.environ.get("SUDO_UID"))
        if not stat.S_ISREG(file_stat.st_mode) or str(file_stat.st_uid) not in owners:
            raise ValueError("%s is not a status file of this user; run async_status as the job's user" % path)
        return stream.read()


def run(module):
    """Read the status file."""
    args = module.args
    directory = args["_async_dir"] or os.environ.get("ANSIBLE_ASYNC_DIR") or "~/.ansible_async"
    directory = os.path.expanduser(os.path.expandvars(directory))
    path = os.path.join(directory, args["jid"])
    base = {"ansible_job_id": args["jid"], "results_file": path, "started": True, "changed": False}
    base.update(stdout="", stderr="")
    if os.path.dirname(path) != os.path.dirname(os.path.join(directory, "job")):
        module.fail("jid must be a job id, not a path", **dict(base, finished=True))
    try:
        text = read_status(path)
    except ValueError as error:
        module.fail(str(error), **dict(base, finished=True))
    except OSError:
        if args["mode"] == "cleanup":
            base["erased"] = base.pop("results_file")
        module.fail("could not find job", **dict(base, finished=True))
    if args["mode"] == "cleanup":
        if not module.check_mode:
            os.unlink(path)
        base["erased"] = base.pop("results_file")
        return dict(base, started=False, finished=False)
    try:
        status = json.loads(text)
    except ValueError:
        status = None
    if not isinstance(status, dict):
        module.fail("the job's status file cannot be read", **dict(base, finished=True, data=text))
    boot = status.pop("_boot", "")
    if boot and not status.get("finished") and boot != boot_id():
        msg = "the job ended without a result: the host rebooted while it was running"
        module.fail(msg, **dict(base, finished=True))
    result = dict(base, **status)
    result.update(started=True, finished=bool(status.get("finished", "started" not in status)))
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
