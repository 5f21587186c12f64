"""Which meta tasks a host that `--skip-unchanged` skips still runs."""

from types import SimpleNamespace

from pyplay.state.predict.controller.host_dependencies import HostDependencies


def test_a_meta_task_is_replayed_only_where_it_is_certain_to_act():
    observer = SimpleNamespace(filter_meta_hosts=lambda *_: ["certain"])
    task = SimpleNamespace(address="a", run_once=False, args={"_raw_params": "end_host"})
    dependencies = HostDependencies(observer, None)
    assert dependencies.filter_meta_hosts(None, task, ["certain", "undecided"]) == ["certain"]
    assert [dependencies.hosts[host].replayed for host in ("certain", "undecided")] == [{"a"}, set()]
