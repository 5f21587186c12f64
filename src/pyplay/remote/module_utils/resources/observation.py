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

    The controller lists the resources as (kind, identity, wishes) in `module.terms["observe"]`. If it wishes for a
    `tree`, the answer goes into the result's list `_trees`.
    """

    def targets(self):
        """Return a read-only target for each resource."""
        observers, targets = {}, []
        for kind, identity, wishes in self.module.terms["observe"]:
            if "tree" in wishes and kind != "path":
                continue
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

    def revise(self, _targets: list, result: dict) -> None:
        """Add the trees, in the order of the request. None stands for one that cannot be read."""
        requests = [wishes["tree"] for _, _, wishes in self.module.terms["observe"] if "tree" in wishes]
        if requests:
            result["_trees"] = list(map(self._tree, requests))

    def _tree(self, request: dict) -> object:
        from pyplay.remote.module_utils.resources.trees_by_name import read_tree  # noqa: PLC0415  # few hosts have one

        try:
            return read_tree(self.module, request)
        except (ModuleFailed, OSError):
            return None
