"""Running a built-in module so that it reports its resources, and does only what was approved."""

from pyplay.remote.module_utils.examining.approval import Approval, contradiction
from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import CONTRADICTED, LACKS, MACHINE, RESOURCES, attempt
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import changes, report
from pyplay.remote.module_utils.undo.keeping import Keeper


class Pass:
    """One run of a module, with its own copy of the arguments: modules and surveys alter them."""

    def __init__(self, run, module, rehearsal=False, diff=False):
        self.run, self.module = run, module.but()
        if rehearsal:
            self.module.check_mode, self.module.deprecations = True, []
            self.module.diff = module.diff or diff
        file, _, name = module.terms["survey"].rpartition(".")
        survey = getattr(__import__(file, None, None, [name]), name)
        self.survey = survey(self.module, run.__globals__, Paths(module.terms.get("predicted") or {}))
        self.problem = None
        self.targets = self._safely(self.survey.targets)

    def _safely(self, function, *args):
        """Return a list of targets or entries, empty if they cannot be determined."""
        try:
            return function(*args)
        except Exception as error:  # the module reports bad arguments itself; its result must not get lost
            self.problem = error
            return []

    def result(self, pins=None):
        """Run the module, and return its result with the resources."""
        if isinstance(self.problem, UnknownHomeError) and self.module.check_mode and self.survey.present:
            return dict(self.problem.result, **{RESOURCES: []})
        try:
            if pins:
                self.survey.pin(pins)
            keeper = self._safely(Keeper, self.survey, self.targets)
            result = dict(attempt(self.run, self.module))
            result[RESOURCES] = [] if self.problem else self._safely(self._entries, result)
            if keeper:
                self._safely(keeper.add_to, result[RESOURCES])
        finally:
            self.survey.unpin()
        if self.module.terms.get("identify"):
            result[MACHINE] = identify()
        if self.problem and not isinstance(self.problem, UnknownHomeError) and not result.get("failed"):
            self.module.warn("cannot tell which resources %s manages: %s" % (self.module.name, self.problem))
        return result

    def _entries(self, result):
        check = self.module.check_mode
        if not result.get("failed"):
            self.survey.revise(self.targets, result)
        elif check and LACKS in result:
            self.survey.lacking(self.targets, result)
        return report(self.targets, result, check, self.survey.acts)


def examine(run, module):
    """Return the result of `run(module)` with its resources, or a contradiction if it would differ from the plan."""
    real = Pass(run, module)
    if "approved" not in module.terms:
        return real.result()

    def rehearse(pins, diff=False):
        return Pass(run, module, rehearsal=True, diff=diff).result(pins)

    approval = Approval(module.terms["approved"])
    result = _guarded(real, rehearse, approval)
    if result.get("failed") and CONTRADICTED not in result and approval.pins():
        newest = rehearse(None)[RESOURCES]
        if approval.has_moved(newest) and not any(map(changes, result[RESOURCES])):
            return contradiction(newest)  # the approved version is gone
    return result


def _guarded(real, rehearse, approval):
    pins, survey = approval.pins(), real.survey
    if not approval.permits(real.targets):
        rehearsal = rehearse(pins, diff=True)  # the user is shown what a file holds now
        return dict(contradiction(rehearsal[RESOURCES]), diff=rehearsal.get("diff"))
    proven = (survey.exact and approval.is_proven_by(real.targets)) if approval.settled else (survey.exact or not pins)
    if not proven:
        rehearsal = rehearse(pins)
        if rehearsal.get("failed"):
            return dict(rehearsal, **{"changed": False, RESOURCES: []})
        if not approval.agrees(rehearsal[RESOURCES], bool(rehearsal.get("changed"))):
            return contradiction(rehearsal[RESOURCES])
        if not rehearsal.get("changed") and not survey.acts:
            return rehearsal
    return real.result(pins)
