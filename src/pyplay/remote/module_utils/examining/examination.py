"""Running a built-in module so that it reports its resources, and does only what was approved."""

from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import LACKS, MACHINE, RESOURCES, attempt
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import report


class Pass:
    """One run of a module, with its own copy of the arguments: modules and surveys alter them."""

    def __init__(self, run, module, rehearsal=False, diff=False):
        self.run, self.module = run, module.copy_with()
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
            check = self.module.check_mode  # it alters nothing, so undo data can wait until a change is predicted
            keeper = None if check else self._keeper()
            result = dict(attempt(self.run, self.module))
            if check and (result.get("changed") or result.get("failed")):
                keeper = self._keeper()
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

    def _keeper(self):
        from pyplay.remote.module_utils.undo.recorder import Keeper  # noqa: PLC0415  # most probes change nothing

        return self._safely(Keeper, self.survey, self.targets)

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
    try:
        if "approved" not in module.terms:
            return real.result()

        from pyplay.remote.module_utils.examining.approval import guard  # noqa: PLC0415  # only an apply needs it

        return guard(real, lambda pins, diff=False: Pass(run, module, rehearsal=True, diff=diff).result(pins))
    finally:
        real.survey.unlock()
