"""A value on level N beats the same name on level N-1, for all 22 documented levels."""

from __future__ import annotations

from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.language.variables.scope import MISSING

if TYPE_CHECKING:
    from collections.abc import Callable


def write_vars(world: Any, place: str, value: int) -> None:
    world.write_file(place, f"v: {value}\n")


def beside_inventory(world: Any, place: str, value: int) -> None:
    write_vars(world, f"inventory/{place}", value)
    if not world.inventory.vars_files:
        world.inventory.vars_files = [VarsFiles(f"{world.basedir}/inventory")]


def role_of(world: Any) -> Any:
    if world.task.role is None:
        world.task.role = world.new_role("r1")
        world.play.roles.append(world.task.role)
    return world.task.role


def set_role(world: Any, field: str, value: int) -> None:
    setattr(role_of(world), field, {"v": value})


LEVELS: list[tuple[str, Callable[[Any, int], None]]] = [
    ("role defaults", lambda w, v: set_role(w, "defaults", v)),
    ("inventory vars of all", lambda w, v: w.inventory.set_group_vars("all", {"v": v})),
    ("inventory group vars", lambda w, v: w.inventory.set_group_vars("web", {"v": v})),
    ("inventory group_vars/all", lambda w, v: beside_inventory(w, "group_vars/all.yml", v)),
    ("playbook group_vars/all", lambda w, v: write_vars(w, "group_vars/all.yml", v)),
    ("inventory group_vars/*", lambda w, v: beside_inventory(w, "group_vars/web.yml", v)),
    ("playbook group_vars/*", lambda w, v: write_vars(w, "group_vars/web.yml", v)),
    ("inventory host vars", lambda w, v: w.inventory.add_host("h1", (), {"v": v})),
    ("inventory host_vars/*", lambda w, v: beside_inventory(w, "host_vars/h1.yml", v)),
    ("playbook host_vars/*", lambda w, v: write_vars(w, "host_vars/h1.yml", v)),
    ("facts", lambda w, v: w.write("h1", "facts", v=v)),
    ("play vars", lambda w, v: setattr(w.play, "vars", {"v": v})),
    ("vars_prompt", lambda w, v: w.write("", "prompts", v=v)),
    ("vars_files", lambda w, v: w.write("", "vars_files", v=v)),
    ("vars_files of the host", lambda w, v: w.write("h1", "vars_files", v=v)),
    ("role vars", lambda w, v: set_role(w, "vars", v)),
    ("block vars", lambda w, v: setattr(w.task, "block_vars", ({"v": v},))),
    ("task vars", lambda w, v: setattr(w.task, "vars", {"v": v})),
    ("include_vars", lambda w, v: w.write("h1", "include_vars", v=v)),
    ("set_fact and register", lambda w, v: w.write("h1", "set_facts", v=v)),
    ("role params", lambda w, v: set_role(w, "params", v)),
    ("include params", lambda w, v: setattr(w.task, "include_params", ({"v": v},))),
    ("extra vars", lambda w, v: w.extra_vars.update(v=v)),
]


@pytest.mark.parametrize("level", range(1, len(LEVELS)), ids=[f"{a[0]} beats {b[0]}" for b, a in pairwise(LEVELS)])
def test_a_level_beats_the_one_below(world: Any, level: int) -> None:
    LEVELS[level - 1][1](world, 1)
    LEVELS[level][1](world, 2)
    assert world.render("{{ v }}") == 2


@pytest.mark.parametrize("level", range(len(LEVELS)), ids=[name for name, _ in LEVELS])
def test_every_level_counts(world: Any, level: int) -> None:
    LEVELS[level][1](world, 7)
    assert world.render("{{ v }}") == 7


@pytest.mark.parametrize(("name", "define"), LEVELS, ids=[name for name, _ in LEVELS])
def test_hostvars_has_the_levels_of_a_host_and_none_of_a_play(world: Any, name: str, define: Any) -> None:
    define(world, 7)
    is_of_host = name.startswith(("inventory", "playbook", "facts", "include_vars", "set_fact", "extra"))
    assert world.render("{{ hostvars.h1.v | default(0) }}") == (7 if is_of_host else 0)


@pytest.mark.long
@settings(max_examples=40, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.sets(st.integers(0, len(LEVELS) - 1), min_size=1))
def test_the_highest_of_any_levels_wins(new_world: Any, levels: set[int]) -> None:
    world = new_world()
    for level in levels:
        LEVELS[level][1](world, level)
    assert world.render("{{ v }}") == max(levels)


def test_inner_blocks_and_later_includes_win(world: Any) -> None:
    world.task.block_vars = ({"a": "outer"}, {"a": "inner"})
    world.task.include_params = ({"b": "outer"}, {"b": "inner"})
    assert world.render("{{ a }} {{ b }}") == "inner inner"


def test_a_role_sees_variables_of_its_parents_and_dependencies(world: Any) -> None:
    dependency = world.new_role("dep", defaults={"d": "dep", "dd": 1}, vars={"v": "dep", "dv": 2})
    top = world.new_role("top", defaults={"d": "top"}, vars={"v": "top"}, params={"p": 5}, dependencies=(dependency,))
    dependency.parents = (top,)
    world.play.roles.append(top)
    assert world.render("{{ d }} {{ v }} {{ p }} {{ dd }} {{ dv }}", role=top) == "top top 5 1 2"
    assert world.render("{{ d }} {{ v }} {{ p }}", role=dependency) == "dep dep 5"
    assert world.render("{{ d }} {{ v }} {{ dd }} {{ dv }} {{ p | default('none') }}") == "top top 1 2 none"


def test_later_roles_of_a_play_win_outside_of_roles(world: Any) -> None:
    world.play.roles += [world.new_role("a", vars={"v": "a"}), world.new_role("b", vars={"v": "b"})]
    assert world.render("{{ v }}") == "b"


def test_a_role_that_is_not_public_is_seen_by_its_own_tasks_alone(world: Any) -> None:
    hidden = world.new_role("hidden", vars={"v": 1}, defaults={"d": 2}, public=False)
    world.play.roles.append(hidden)
    assert world.render("{{ v | default('no') }} {{ d | default('no') }}") == "no no"
    assert world.render("{{ v }} {{ d }}", role=hidden) == "1 2"


def test_roles_that_become_public_later_are_seen(world: Any) -> None:
    assert world.render("{{ v | default('no') }}") == "no"
    world.play.roles.append(world.new_role("late", vars={"v": 1}))
    assert world.render("{{ v }}") == 1


def test_mappings_are_replaced_unless_hash_behaviour_is_merge(world: Any) -> None:
    world.play.vars = SourceMap({"m": SourceMap({"a": 1, "in": SourceMap({"x": 1, "y": Trusted("{{ z }}")})}), "z": 9})
    world.task.vars = {"m": {"b": 2, "in": {"x": 5}}, "s": {"x": 1}}
    world.extra_vars["s"] = "text"
    assert world.render("{{ m }}") == {"b": 2, "in": {"x": 5}}
    world._manager, world.settings = None, world.settings.changed(hash_behaviour="merge")
    assert world.render("{{ m }}") == {"a": 1, "b": 2, "in": {"x": 5, "y": 9}}
    assert world.render("{{ s }}") == "text"


@pytest.mark.parametrize("level", range(len(LEVELS)), ids=[name for name, _ in LEVELS])
def test_one_call_tells_where_a_value_comes_from(world: Any, level: int) -> None:
    for number, (_, put) in enumerate(LEVELS[: level + 1]):
        put(world, number)
    name = LEVELS[level][0]
    source = world.manager.scope("h1", world.play, world.task).source_of("v")
    assert (source.value, source.layer) == (level, "inventory" if name.startswith(("inventory", "playbook")) else name)
    if "_vars/" in name:
        assert (Path(source.origin.path).read_text(), source.origin.line) == (f"v: {level}\n", 1)


def test_the_source_of_magic_and_undefined_variables(world: Any) -> None:
    world.extra_vars["playbook_dir"] = "elsewhere"
    scope = world.manager.scope("h1", world.play, world.task)
    assert scope.source_of("playbook_dir").layer == "magic variables"
    assert scope.source_of("nothing") is None


def test_the_value_that_a_fact_hides_can_be_found(world: Any) -> None:
    world.inventory.add_host("h1", (), {"v": "written"})
    world.write("h1", "facts", v="fact", only="fact")
    scope = world.manager.templar("h1", world.play, world.task).scope
    assert (scope.get("v"), scope.find_without_facts("v"), scope.find_without_facts("only")) == (
        "fact",
        "written",
        MISSING,
    )
