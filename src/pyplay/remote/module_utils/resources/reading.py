"""Surveys for modules that only read paths. A plan uses them to see whether an earlier task affects the result."""

import os

from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.survey import Survey, with_values
from pyplay.remote.module_utils.resources.target import Target


class Reading(Survey):
    """The base class of surveys for modules that work whether or not their paths exist."""

    def __init__(self, module, code, paths):
        super().__init__(module, code, paths)
        self.present = False


class FileReading(Reading):
    """The survey for the modules `stat` and `slurp`."""

    def targets(self):
        """Return the path that is read."""
        real = self.paths.real(self.args.get("path") or self.args.get("src") or "")
        return [Target.read("path", real, reads=[real] + self.paths.links)]


class Trees(Reading):
    """The survey for the module `find`."""

    def targets(self):
        """Return the directories that are searched."""
        tops = sorted({self.paths.real(os.path.expanduser(path)) for path in self.args["paths"]})
        return [Target.read("path", top, reads=[tree(top)] + self.paths.links) for top in tops]


class Conditions(Reading):
    """The survey for the options `creates` and `removes` of the command modules."""

    def targets(self):
        """Return the paths that decide whether the command runs."""
        patterns = with_values(self.args, "creates", "removes").values()
        return [self._condition(os.path.join(self.args["chdir"] or "", pattern)) for pattern in patterns if pattern]

    def _condition(self, pattern):
        import glob  # noqa: PLC0415  # most commands have no such condition

        real = top = self.paths.real(pattern, follow=False)
        while glob.has_magic(top):
            top = os.path.dirname(top)
        reads = [real if top == real else tree(top)] + self.paths.links
        return Target.read("path", real, {"exists": bool(glob.glob(self.paths.present_name(pattern)))}, reads=reads)

    def revise_for_missing(self, targets, _result):
        """Record that the result also depends on the working directory."""
        for target in targets:
            target.reads.append(self.paths.real(self.args["chdir"]))
