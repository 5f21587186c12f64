from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from jinja2 import StrictUndefined
from jinja2.nativetypes import NativeEnvironment

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.source.combining import combine_layers
from pyplay.language.inventory.layers import host_layers

if TYPE_CHECKING:
    from collections.abc import Mapping

ENVIRONMENT = NativeEnvironment(undefined=StrictUndefined)


def render(template: Any, variables: Mapping[str, Any]) -> Any:
    """Stand in for the templating of a run."""
    try:
        result = ENVIRONMENT.from_string(str(template)).render(dict(variables))
        str(result)
    except Exception as error:
        raise TemplateError.of("template", str(error)) from error
    return result


GENERATOR = """
plugin: ansible.builtin.generator
hosts:
  name: "{{ op }}-{{ app }}"
  parents:
    - name: "{{ op }}_{{ app }}"
      vars: {which: "{{ app }}"}
      parents:
        - name: "{{ op }}"
    - name: runner
layers:
  op: [build, launch]
  app: [web, api]
"""


def test_a_generator_makes_every_combination(load: Any) -> None:
    loaded = load({"g.yml": GENERATOR}, render=render)
    inventory = loaded.inventory
    assert inventory.hosts_in("runner") == ["build-web", "build-api", "launch-web", "launch-api"]
    assert inventory.hosts_in("build") == ["build-web", "build-api"]
    assert sorted(inventory.hosts_in("runner")) == sorted(inventory.hosts_in("all"))
    assert combine_layers(host_layers(inventory, inventory.hosts["launch-api"]), merging=False) == {"which": "api"}


def test_a_generator_leaves_templates_inside_of_values_to_plays(load: Any) -> None:
    text = GENERATOR.replace('{which: "{{ app }}"}', '{which: "{{ app }}", kept: {later: "{{ of_a_play }}"}}')
    found = load({"g.yml": text}, render=render).inventory
    values = combine_layers(host_layers(found, found.hosts["launch-api"]), merging=False)
    assert values == {"which": "api", "kept": {"later": "{{ of_a_play }}"}}


def test_the_setting_lets_plugins_see_extra_vars(load: Any) -> None:
    config = "plugin: generator\nhosts: {name: '{{ region }}_{{ a }}'}\nlayers: {a: [x]}\n"
    settings = Settings(inventory_use_extra_vars=True)
    loaded = load({"g.yml": config}, render=render, extra_vars={"region": "r"}, settings=settings)
    assert list(loaded.inventory.hosts) == ["r_x"]


@pytest.mark.parametrize(
    "config", ["hosts: {}\nlayers: {}\n", "hosts: {name: x}\nlayers: {a: 3}\n", "hosts: {name: x}\n", "host: 1\n"]
)
def test_errors_of_a_generator(load: Any, config: str) -> None:
    loaded = load({"g.yml": "plugin: generator\n" + config}, render=render)
    assert loaded.codes[0] == "unparsed-inventory"


@pytest.mark.parametrize(
    ("parents", "child"), [("[{}]", "x-host"), ("[{name: g, parents: [{vars: {a: 1}}]}]", "g"), ("[word]", "x-host")]
)
def test_a_parent_has_a_name(load: Any, parents: str, child: str) -> None:
    hosts = f"hosts: {{name: '{{{{ a }}}}-host', parents: {parents}}}\nlayers: {{a: [x]}}\n"
    loaded = load({"g.yml": "plugin: generator\n" + hosts}, render=render)
    assert f"Element {child} has a parent with no name" in loaded.warnings[0].message
