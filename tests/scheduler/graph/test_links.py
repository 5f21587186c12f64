"""The links that tasks make, which a host can list in its facts."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from profiled import calls_of

from pyplay.language.playbook.uses import PATH, Use, path_key
from pyplay.scheduler.graph import links

TASK: Any = SimpleNamespace(args={})


@pytest.mark.parametrize(("link", "target"), [("/l/{}", "/t/{}"), ("/l", "/t/{}"), ("/l", "~{}")])
def test_the_work_for_one_use_does_not_grow_with_the_number_of_links(link: str, target: str) -> None:
    made = [(path_key(link.format(number))[0], target.format(number)) for number in range(2000)]
    with calls_of(path_key) as followed:
        uses = links.follow_links(made, TASK, [Use(path_key("/l/7/file")[0], writes=True, origin=None)])
    assert {use.key for use in uses} & {(PATH,), (PATH, "t", "7", "file")}
    assert len(followed) < 100
