"""Run a built-in module so that it reports its resources, and makes only the changes that were approved.

`module.call` calls `examine` on the host. Before the module runs, its *survey* (`resources.survey`) reads the state of
the resources that it manages. During an apply, `approval.guard` compares that state with the plan.
`module.terms` holds the controller's instructions for the call.
"""

from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import CONTRADICTED, LACKS, MACHINE, RESOURCES, Module, call_catching
from pyplay.remote.module_utils.readability import BARRIERS, barriers_of
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import is_change, make_entries


class SurveyedRun:
    """One run of a module, together with its survey. If `dry_run` is true, the module runs in check mode.

    Each run has its own copy of the arguments, because modules and surveys modify them.
    """

    def __init__(self, run, module, dry_run=False, diff=False):
        self.run, self.module = run, module.copy_with()
        if dry_run:
            self.module.check_mode, self.module.deprecations = True, []
            self.module.diff = module.diff or diff
        file, _, name = module.terms["survey"].rpartition(".")
        survey = getattr(__import__(file, None, None, [name]), name)
        self.survey = survey(self.module, run.__globals__, Paths(module.terms.get("predicted") or {}))
        self.survey_error = None
        self.targets = self._call_safely(self.survey.targets)
        if self.module.check_mode and self.survey.paths.predicted:
            self._call_safely(self.survey.redirect)

    def _call_safely(self, function, *args):
        """Return `function(*args)`. If that raises an exception, store it in `survey_error` and return []."""
        try:
            return function(*args)
        except Exception as error:  # a failing survey must not hide the module's result, such as an argument error
            self.survey_error = error
            return []

    def result(self, pins=None):
        """Run the module, and return its result with the resource entries added.

        `pins` are approved values, such as package versions, that the module must use instead of the latest ones.
        """
        if isinstance(self.survey_error, UnknownHomeError) and self.module.check_mode and self.survey.present:
            return dict(self.survey_error.result, **{RESOURCES: []})
        try:
            if pins:
                self.survey.pin(pins)
            # The recorder saves what is needed to undo a change, so it must start before a real run. Check mode alters
            # nothing, so there the recorder can start afterwards, and only if a change is predicted.
            check = self.module.check_mode
            recorder = None if check else self._start_recorder()
            result = dict(call_catching(self.run, self.module))
            if check and (result.get("changed") or result.get("failed")):
                recorder = self._start_recorder()
            result[RESOURCES] = [] if self.survey_error else self._call_safely(self.entries, result)
            if recorder:
                self._call_safely(recorder.add_to, result[RESOURCES])
            if self.module.checks_drift and (result.get("changed") or result.get("failed")):
                from pyplay.remote.module_utils.examining.differences import describe  # noqa: PLC0415  # only for drift

                result["_differences"] = self._call_safely(describe, self.survey, self.targets, result.get("failed"))
        finally:
            self.survey.unpin()
        if self.survey_error and not isinstance(self.survey_error, UnknownHomeError) and not result.get("failed"):
            self.module.warn("cannot tell which resources %s manages: %s" % (self.module.name, self.survey_error))
        return result

    def _start_recorder(self):
        # Imported late, because most calls in a plan change nothing and need no recorder.
        from pyplay.remote.module_utils.undo.recorder import UndoRecorder  # noqa: PLC0415

        return self._call_safely(UndoRecorder, self.survey, self.targets)

    def files(self) -> list:
        """Return the files whose text the call manages. For a crontab, that is the name of its user."""
        files = []
        for target in self.targets:
            attributes = dict(target.before or {}, **(target.wanted or {}))
            if target.kind == "path" and attributes.get("type", "file") == "file":
                files.append(target.identity)
            elif target.kind == self.survey.kind and hasattr(self.survey, "select"):
                is_in_file = target.writes and not target.writes[0].endswith("/")
                files.append(target.writes[0] if is_in_file else target.identity)
        return files

    def entries(self, result):
        """Return the entries for the module's `result`."""
        check = self.module.check_mode
        if not result.get("failed"):
            self.survey.revise(self.targets, result)
        elif check and LACKS in result:
            if result[LACKS][0] == "path":  # a plan knows the paths of earlier tasks by their identities
                result[LACKS] = ["path", self.survey.paths.real(result[LACKS][1])]
            self.survey.revise_for_missing(self.targets, result)
        elif not check:
            self.survey.revise_for_failure(self.targets)
        for target in self.targets if check and self.module.terms.get("measure") else ():
            if target.wanted is None and target.identity + "/" in target.writes:
                _measure(target)
        entries = make_entries(self.targets, result, check, self.survey.has_side_effects)
        for entry in filter(is_change, entries) if check and self.survey.exact else ():
            entry["exact"] = True
        return entries


def _measure(target):
    """If `target` is a directory, add an inventory of what would be removed with it."""
    if target.kind == "path" and (target.before or {}).get("type") == "directory":
        from pyplay.remote.module_utils.resources.contents import inventory_of  # noqa: PLC0415  # rarely needed

        target.contents = inventory_of(target.identity)


def _entries_if_unchanged(run, module, own_args):
    """Return the entries of a call with `own_args`, if it would bring no change, failure or warning. Else None.

    As in the guard of an apply, an exact survey saves the dry run.
    """
    common = {name: value for name, value in module.raw_args.items() if name not in module.terms["each"][0]}
    call = call_catching(Module, module.name, module.spec, dict(common, _ansible_diff=False, **own_args))
    if isinstance(call, dict):
        return None
    dry_run = SurveyedRun(run, call, True)
    is_proven = dry_run.survey.exact and dry_run.targets and all(target.is_as_wanted() for target in dry_run.targets)
    result = {} if is_proven else call_catching(run, dry_run.module)
    if dry_run.survey_error or call.warnings or any(map(result.get, ("changed", "failed", "skipped"))):
        return None
    return dry_run.entries(result)


def examine(run, module):
    """Return the result of `run(module)`, with its resources.

    During an apply, if the call would differ from the plan, return a failure instead (`approval.contradiction`).
    """
    if "each" in module.terms:
        return {"_each": [_entries_if_unchanged(run, module, own) for own in module.terms["each"]], MACHINE: identify()}
    if "survey" not in module.terms:  # `async_status` only passes on the report of its job
        return dict(call_catching(run, module), **{MACHINE: identify()})
    real = SurveyedRun(run, module)
    if "approved" in module.terms:
        from pyplay.remote.module_utils.examining.approval import guard  # noqa: PLC0415  # only an apply needs it

        result = guard(real, lambda pins, diff=False: SurveyedRun(run, module, True, diff).result(pins))
    else:
        result = real.result()
    if module.terms.get("measure") or CONTRADICTED in result:
        result[BARRIERS] = barriers_of(real.files(), real.module.args, result)
    return dict(result, **{MACHINE: identify()}) if module.terms.get("identify") else result
