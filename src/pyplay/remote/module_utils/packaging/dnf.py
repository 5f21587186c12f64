"""The implementation of the modules `dnf` and `dnf5`. dnf decides what a name means and what a transaction holds.

A package is identified by its NEVRA: `name-[epoch:]version-release.arch`.
"""

import json
import os
import time

from pyplay.remote.module_utils import files, phrases
from pyplay.remote.module_utils.packaging import dnf4, dnf5

_PROGRAMS = {"dnf4": ("dnf-3", "dnf4", "dnf"), "dnf5": ("dnf5",), "auto": ("dnf", "dnf5", "dnf-3")}
_BACKENDS = {"dnf": "dnf4", "yum4": "dnf4", "yum": "auto"}
_PLATFORM_PYTHON = "/usr/libexec/platform-python"  # on RHEL 8, /usr/bin/python3 is the user's choice
_LISTS = ("name", "exclude", "enablerepo", "disablerepo", "enable_plugin", "disable_plugin")


def split_commas(items: list) -> list:
    """Return the items of a list option, of which each may hold several."""
    return [part.strip() for item in items for part in item.split(",") if part.strip()]


def ask(module: object, request: dict, clock: object = time) -> dict:
    """Return dnf's answer to `request`, which holds `check` and the module's options. Raises ModuleFailed.

    The answer to `list` has `rows`. Any other has `changed` and `notes` for the result, and these lists of NEVRAs:

    - `before`: all that were installed.
    - `installed`, `removed`: the transaction.
    - `explicit`: those that a user has asked for, at least among the removed ones.
    - `named`: for each name, those in `before` and `installed` that it stands for.
    - `replaces`: for each of `installed`, those in `removed` that it makes obsolete.

    A backend that fails answers with `error` and `details` instead; see `_fail`. If a part of the transaction may
    have been carried out, it adds the `attempt`: the answer that success would have had. That goes into `module.notes`.
    """
    names = _PROGRAMS[_BACKENDS.get(request["use_backend"], request["use_backend"])]
    program = next(filter(None, map(module.find_program, names)), None)
    if program is None:
        hint = ". Run yum 3 with `command`, or install dnf" if len(names) > 1 and module.find_program("yum") else ""
        module.fail("none of these programs is installed: %s%s" % (", ".join(names), hint), failures=[])
    is_five = os.path.basename(os.path.realpath(program)).startswith("dnf5")
    deadline = clock.monotonic() + request["lock_timeout"]
    while True:
        answer = dnf5.Dnf5(module, program, request).answer() if is_five else _ask_dnf4(module, request)
        if "error" not in answer:
            return answer
        if answer["error"] != "lock" or clock.monotonic() >= deadline:
            module.notes["attempt"] = answer.get("attempt")
            _fail(module, answer["error"], answer["details"])
        clock.sleep(1)


def _ask_dnf4(module: object, request: dict) -> dict:
    python = _PLATFORM_PYTHON if os.path.exists(_PLATFORM_PYTHON) else "/usr/bin/python3"
    lines = map(json.dumps, (dnf4.__spec__.loader.get_source(dnf4.__name__), request))
    start = "import json, sys; exec(json.loads(sys.stdin.readline()))"
    rc, out, err = module.run_command([python, "-I", "-c", start], stdin="\n".join(lines))
    if out:
        return json.loads(out)
    reason = err.strip().rpartition("\n")[2] or "exit status %d" % rc
    return {"error": "other", "details": ["dnf failed under %s: %s" % (python, reason)]}


def _fail(module: object, error: str, details: list) -> None:
    text, failures, lacks = " ".join(details), [], None
    if error == "missing":
        text, failures, lacks = "%s: %s" % (phrases.DNF_NO_PACKAGE, text), details, ("package", details[0])
    elif error == "group":
        lacks = "package", text
    elif error == "file":
        text, lacks = "cannot read the package %s: %s" % (details[0], details[1]), ("path", details[0])
    elif error == "solver":
        text = "%s %s" % (phrases.DNF_UNSOLVED, text)
    elif error == "signature":
        text = "%s %s (disable_gpg_check accepts unsigned packages)" % (phrases.DNF_SIGNATURE % details[0], details[1])
    elif error == "lock":
        text += " (lock_timeout sets how long to wait)"
    module.fail(text, lacks=lacks, failures=failures, rc=1, results=[])


def remove(module: object, nevras: list, options: dict, check: bool) -> dict:
    """Remove packages and those that need them, without reading a repository. Return the answer of `ask`."""
    changes = {"name": nevras, "state": "absent", "disablerepo": ["*"], "enablerepo": [], "check": check}
    return ask(module, dict(_own_request(options), **changes))


def available(module: object, options: dict) -> set:
    """Return the NEVRAs that the repositories offer. Raises ModuleFailed."""
    rows = ask(module, dict(_own_request(options), list="available", state="present", check=True))["rows"]
    return {str(dnf5.Package(*row, "")) for row in rows}


def _own_request(options: dict) -> dict:
    """Return a request that no task makes. `options` are those of the task that installed the packages."""
    request = {name: [] for name in _LISTS}
    request.update(dict.fromkeys(("list", "best", "conf_file", "releasever", "disable_excludes")))
    request.update(dict.fromkeys(("autoremove", "bugfix", "security", "cacheonly", "skip_broken"), False))
    request.update(dict.fromkeys(("disable_gpg_check", "download_only", "update_cache", "update_only"), False))
    request.update(sslverify=True, validate_certs=True, install_weak_deps=True, lock_timeout=60, use_backend="auto")
    request.update(options, enablerepo=split_commas([options.get("enablerepo", "")]))
    return request


def _request(module: object) -> dict:
    """Return the module's options, each in one spelling. Raises ModuleFailed."""
    args = module.args
    state = {"installed": "present", "removed": "absent"}.get(args["state"], args["state"])
    if args["autoremove"] and state not in (None, "absent"):
        module.fail("autoremove needs state=absent, or no state", rc=1, results=[])
    if args["conf_file"] and not os.access(args["conf_file"], os.R_OK):
        module.fail("cannot read conf_file %s" % args["conf_file"], lacks=("path", args["conf_file"]), results=[])
    root = files.absolute(args["installroot"])
    if not os.path.isdir(root):
        module.fail("installroot %s is not a directory; create it first" % root, lacks=("path", root), results=[])
    return dict(
        args,
        check=module.check_mode,
        state=state or ("absent" if args["autoremove"] else "present"),
        best=args["best"] if args["nobest"] is None else not args["nobest"],
        list={"updates": "upgrades", "repositories": "repos"}.get(args["list"], args["list"]),
        installroot=root,
        use_backend=args.get("use_backend", "dnf5"),
        **{option: split_commas(args[option]) for option in _LISTS},
    )


def _listed(row: object) -> dict:
    if isinstance(row, str):
        return {"repoid": row, "state": "enabled"}
    entry = dict(zip(("name", "epoch", "version", "release", "arch", "repo"), row))
    text = "{epoch}:{name}-{version}-{release}.{arch}".format(**entry)
    return dict(entry, nevra=text, envra=text, yumstate="installed" if entry["repo"] == "@System" else "available")


def run(module: object, clock: object = time) -> dict:
    """Run the module and return its result."""
    request = _request(module)
    answer = module.notes["answer"] = ask(module, request, clock)
    if request["list"]:
        return {"changed": False, "msg": "", "results": [_listed(row) for row in answer["rows"]]}
    verb = "Downloaded" if request["download_only"] else "Installed"
    changes = ["%s: %s" % (verb, nevra) for nevra in sorted(set(answer["installed"]))]
    changes += ["Removed: %s" % nevra for nevra in sorted(set(answer["removed"]))]
    if answer["changed"]:
        msg = phrases.DNF_CHECK_MODE if module.check_mode else ""
    else:
        msg = "Cache updated" if request["update_cache"] and not request["name"] else "Nothing to do"
    result = {"changed": answer["changed"], "msg": msg, "rc": 0, "results": answer["notes"] + changes}
    if module.diff and changes:
        result["diff"] = {"prepared": "\n".join(changes)}
    return result
