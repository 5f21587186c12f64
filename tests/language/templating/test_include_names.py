"""A walk through includes evaluates a templated name only once."""

from pyplay.base.source.text import Trusted
from pyplay.language.playbook.include_walk import IncludeWalk


class WalkWithHostText(IncludeWalk):
    """Every template gives a text with braces, as it can if a lookup reads a file that was fetched from a host."""

    def texts(self, template, task):
        return ["{{ 6 * 7 }}"]


def test_a_rendered_name_is_not_evaluated_again(templar):
    [name] = WalkWithHostText(loader=None).values(Trusted("{{ name }}", None), task=None)
    assert templar.render(name) == "{{ 6 * 7 }}"
