"""A resumed loop skips and repeats no item in silence."""

import pytest
from stopping_site import FRAGILE, gate, play, say

ONLY_A = {"broken": "", "words": ("-l", "a")}
FROM_FILE = "{{ lookup('file', 'items').split() }}"


@pytest.mark.long
def test_equal_items_go_on_by_position(site):
    command = "test {{ n }} != 0 -o -e fixed && echo a {{ n }} >> log"
    site.stop(play({"shell": command, "loop": ["x"] * 3, "loop_control": {"index_var": "n"}}), **ONLY_A)
    (site.root / "fixed").touch()
    site.resume()
    assert site.log() == {"a": ["0"]}


@pytest.mark.long
def test_a_list_that_a_lookup_has_changed_is_matched_by_value(site):
    site.pyplay.write({"items": "x y z", "bad-ay": ""})
    site.stop(play({"name": "loop", "shell": FRAGILE, "loop": FROM_FILE}), **ONLY_A)
    site.pyplay.write({"items": "x2 y2 z"})
    assert "pyplay cannot tell which ones finished; the task would run the items 'x2', 'y2'" in site.refusal()
    site.pyplay.write({"items": "z y2 x"})
    site.resume()
    assert site.log() == {"a": ["y2"]}


@pytest.mark.long
def test_a_list_that_changes_after_the_question_stops_the_host_without_a_rescue(site):
    loop = {"name": "loop", "shell": FRAGILE, "loop": FROM_FILE}
    site.pyplay.write({"items": "x y", "bad-ay": ""})
    site.stop(play(loop), **ONLY_A)
    site.write(play({"shell": "echo v w > items"}, {"block": [loop], "rescue": [say("rescue")]}))
    again = site.pyplay("resume")
    assert (again.code, site.log(), "cannot tell which ones finished" in again.out) == (2, {}, True)
    assert "the task would run the items 'v', 'w'" in site.refusal()
    site.pyplay.write({"items": "x w"})
    site.resume()
    assert site.log() == {"a": ["w"]}


@pytest.mark.long
@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_the_item_that_failed_may_be_corrected_in_a_loop_over_an_include(site, strategy):
    def plays(*items):
        return play({"include_tasks": "inner.yml", "loop": list(items)}, say("end"), strategy=strategy)

    site.write(say("in-{{ item }}"), {"shell": FRAGILE, "depends_on": ["in-{{ item }}"]}, name="inner.yml")
    (site.root / "bad-ax").touch()
    site.stop(plays("w", "w", "x", "z"), **ONLY_A)
    site.write(plays("w", "w", "y", "z"))
    assert "the unfinished loop item of 'include_tasks' was removed" in site.resume().err
    assert site.log() == {"a": ["in-y", "y", "in-z", "z", "end"]}


@pytest.mark.long
def test_a_corrected_item_keeps_its_position_beside_a_finished_host(site):
    site.write(say("in-{{ item }}"), {"shell": FRAGILE}, name="inner.yml")
    site.pyplay.write({"bad-bx": "", "group_vars/all.yml": "things: [w, x, z]"})
    site.stop(play({"include_tasks": "inner.yml", "loop": "{{ things }}"}), broken="")
    site.pyplay.write({"host_vars/b.yml": "things: [w, y, z]"})
    site.resume()
    assert site.log() == {"b": ["in-y", "y", "in-z", "z"]}


@pytest.mark.long
def test_the_item_in_which_a_host_stopped_goes_on_among_new_ones_in_nested_includes(site):
    site.write({"include_tasks": "inner.yml", "loop": FROM_FILE}, name="outer.yml")
    site.write(say("{{ outer }}{{ item }}"), gate(when="outer ~ item == '2y'"), say("end-{{ item }}"), name="inner.yml")
    site.pyplay.write({"items": "x y"})
    outer = {"include_tasks": "outer.yml", "loop": [1, 2], "loop_control": {"loop_var": "outer"}}
    site.stop(play(outer), words=("-l", "a"))
    site.pyplay.write({"items": "new x y"})
    site.resume("--auto-approve")
    assert site.log() == {"a": ["end-y", "2new", "end-new"]}


@pytest.mark.long
def test_an_include_whose_condition_its_own_tasks_have_made_false_goes_on(site):
    site.write({"shell": "touch made"}, gate(), say("rest"), name="inner.yml")
    include = {"include_tasks": "inner.yml", "loop": [1], "when": "(playbook_dir ~ '/made') is not exists"}
    site.stop(play(include), words=("-l", "a"))
    assert "Before resuming run" not in site.resume().err
    assert site.log() == {"a": ["rest"]}


@pytest.mark.long
def test_an_include_whose_list_cannot_be_evaluated_any_more_needs_a_decision(site):
    site.write(gate(), say("{{ item }}"), name="inner.yml")
    site.pyplay.write({"items": "x y"})
    site.stop(play({"include_tasks": "inner.yml", "loop": FROM_FILE}), words=("-l", "a"))
    (site.root / "items").unlink()
    assert "the loop of 'include_tasks' cannot be evaluated" in site.refusal()
    site.resume("--auto-approve")
    assert site.log() == {"a": ["x", "y"]}
