"""What a run says if its zones have no cluster, or no worker."""

import pytest

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.run.cluster import check_served


@pytest.mark.parametrize(("words", "count"), [((), 1), (("--executor", "local"), 0), (("--limit", "near"), 0)])
def test_a_run_without_a_cluster_warns_of_zones(pyplay, words, count):
    play = "[{hosts: all, gather_facts: false, tasks: [debug: {}]}]"
    pyplay.write({"site.yml": play, "hosts": "near\n[far]\na\nb", "group_vars/far.yml": "pyplay_zone: dmz"})
    done = pyplay("-i", "hosts", "site.yml", *words)
    assert (done.code, done.err.count("is in the zone 'dmz'")) == (0, count)


@pytest.mark.parametrize(("zones", "end"), [(["default"], ""), (["dmz", "default"], " --queues default,dmz")])
def test_the_advised_worker_serves_the_zones_of_the_run(zones, end):
    with pytest.raises(OptionsError) as raised:
        check_served("redis://broker", [], {zone: ["host"] for zone in zones})
    assert f"app worker{end}`" in raised.value.diagnostics[0].help
