"""Short ways to write resources, steps and changed reads, for tables."""

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.model import Origin
from pyplay.language.inventory.model import Inventory
from pyplay.language.playbook.model import Play
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.variables.log import Delta
from pyplay.language.variables.manager import VariableManager
from pyplay.language.variables.store import Store
from pyplay.language.variables.versions import VERSIONS, Versions
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.apply.worker.changed_reads import ChangedRead, differences_of
from pyplay.state.plan.model.steps import Call, Step, Verdict


def resource(before=None, after=None, name="path /a", **more):
    """Return the resource `KIND IDENTITY`. Its change follows from its states."""
    change = "none" if before == after else "create" if before is None else "remove" if after is None else "update"
    more["change"] = Change(more.get("change", change))
    return Resource(id=ResourceId(*name.split(" ", 1)), before=before, after=after, **more)


def step(*resources, verdict=None, **more):
    """Return a step with one call. Its verdict follows from its resources."""
    changed = any(each.changes for each in resources)
    call = Call(module="m", args={}, changed=changed, resources=resources)
    verdict = Verdict(verdict or ("change" if changed else "none"))
    return Step(**{"address": "a", "action": "ansible.builtin.copy", "calls": (call,), "verdict": verdict} | more)


class AfterChangedRead:
    """The variables of an apply in which the task Look has set `r` of the host h to `now`, instead of `planned`."""

    names = None

    def __init__(self, planned, now, fresh=None, **read):
        inventory, settings, fresh = Inventory(), Settings(), now if fresh is None else fresh
        inventory.add_host("h", ())
        self.play = Play(id=1, path="/site.yml", basedir="/", origin=Origin("site.yml"), hosts="all")
        self.store = Store(inventory)
        fields = {"is_builtin": True, "is_hidden": False, "only_reads": True} | read
        cause = ChangedRead("Look", "h", "r", differences_of(planned, now, fresh, str), **fields)
        self.store.apply(Delta("h", "set_facts", {"r": now}))
        self.store.apply(Delta("h", VERSIONS, {"r": Versions("set_facts", "r", now, fresh, planned, (cause,))}))
        environment = TemplateEnvironment(settings)
        manager = VariableManager(
            inventory, [self.play], settings, {}, RunOptions(), self.store, environment=environment
        )
        self.templar = manager.templar
