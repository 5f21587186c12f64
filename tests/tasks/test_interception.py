"""A remote whose module calls go through middleware."""

from types import SimpleNamespace

from pyplay.tasks.interception import InterceptedRemote
from pyplay.tasks.remote import TaskRemote


def test_it_offers_all_that_modes_may_ask_of_a_plain_remote():
    members = {name: object() for name in vars(TaskRemote) if not name.startswith("_")}
    remote = InterceptedRemote(SimpleNamespace(**members), [])
    assert [name for name in members if getattr(remote, name) is not members[name]] == ["module"]
