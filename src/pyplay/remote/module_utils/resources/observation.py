"""Read the current state of resources given only their kind and identity, for example to detect drift."""

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.resources import (
    contents,
    path,
)
from pyplay.remote.module_utils.resources.kinds import survey_of
from pyplay.remote.module_utils.resources.survey import Survey, UnobservableError
from pyplay.remote.module_utils.resources.target import Target


def _path(real, wishes):
    target = Target.read("path", real, path.observe(real, wishes.get("content", True)))
    if "inventory" in wishes and (target.before or {}).get("type") == "directory":
        target.contents = {"added": contents.added_to(real, wishes["inventory"])}
    return target


class Observation(Survey):
    """A survey that only reads resources, and skips any that it cannot read.

    The controller lists the resources as (kind, identity, wishes) in `module.terms["observe"]`.
    """

    def targets(self):
        """Return a read-only target for each resource."""
        observers, targets = {}, []
        for kind, identity, wishes in self.module.terms["observe"]:
            try:
                if kind == "path":
                    targets.append(_path(identity, wishes))
                    continue
                if kind not in observers:
                    observers[kind] = survey_of(kind).observer(self.module)
                targets.append(Target.read(kind, identity, observers[kind](identity)))
            except (UnobservableError, ModuleFailed, OSError):
                continue
        return targets
