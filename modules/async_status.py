"""Report the status of a background job, or remove its status file."""

import json
import os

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
        "results_file": "Its status file.",
        "erased": "The status file that was removed.",
    },
}


def run(module):
    """Read the status file."""
    args = module.args
    directory = args["_async_dir"] or os.environ.get("ANSIBLE_ASYNC_DIR") or "~/.ansible_async"
    path = os.path.join(os.path.expanduser(os.path.expandvars(directory)), args["jid"])
    base = {"ansible_job_id": args["jid"], "results_file": path, "started": True, "changed": False}
    base.update(stdout="", stderr="")
    try:
        with open(path, encoding="utf-8") as stream:
            text = stream.read()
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
        module.fail("the job's status file cannot be read", **dict(base, finished=True, data=text))
    boot = status.pop("_boot", "")
    if boot and not status.get("finished") and boot != boot_id():
        msg = "the job ended without a result: the host rebooted while it was running"
        module.fail(msg, **dict(base, finished=True))
    result = dict(base, **status)
    result.update(started=True, finished=bool(status.get("finished")))
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
