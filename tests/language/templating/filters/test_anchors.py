"""`to_yaml` writes anchors where ansible-core does."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyplay.base.source.text import Trusted
from pyplay.base.source.yaml import load_file
from pyplay.language.templating.atoms import AtomList

TABLE = load_file(Path(__file__).with_name("anchors.yml"))
FILTER = "to_yaml(width=999, default_flow_style=true) | trim"


@pytest.mark.parametrize(("template", "expected"), [tuple(map(str, row)) for row in TABLE["rows"]])
def test_anchors_in_files_and_in_values(make_templar, template: str, expected: str) -> None:
    templar, text = make_templar("{}", **TABLE["vars"]), template.replace("FILTER", FILTER)
    assert (templar.render_text(text), templar.resolve(Trusted(text))) == (expected, expected)


def test_a_group_that_is_read_twice_is_one_object(make_templar) -> None:
    templar = make_templar("{}", groups={"web": AtomList(["a"])})
    assert templar.render_text("{{ [groups.web, groups.web] | to_nice_yaml }}") == "- &id001\n    - a\n- *id001\n"


def test_an_included_template_writes_anchors_too(make_templar, tmp_path: Path) -> None:
    (tmp_path / "inner.j2").write_text(f"{{{{ [shared, l, l] | {FILTER} }}}}")
    text = make_templar("{}", **TABLE["vars"]).render_text("{% include 'inner.j2' %}")
    assert text == "[{a: [1, 2], b: [1, 2]}, &id001 [1, 2], *id001]"
