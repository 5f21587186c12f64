"""Parse JSON into the events of a YAML parser, so that its values get their lines and columns as well.

YAML 1.1 reads some valid JSON differently: `1e-07` is a string, and U+2028 is a line break.
"""

import json
import re
from collections.abc import Iterator
from typing import Any

import yaml

from pyplay.base.source import scalars

_STRING = r'"(?:[^"\\]++|\\.)*+"'
_TOKEN = re.compile(
    rf'\{{\s*+"__ansible_(?P<tag>unsafe|vault)"\s*+:\s*+(?P<marked>{_STRING})\s*+\}}|{_STRING}|[][{{}}\n]|[^][{{}}\s,:]++'
)
"""A token of valid JSON. The objects that stand for `!unsafe` and `!vault` are one token each."""


class JsonParser:
    """A parser for `text`, which must be valid JSON."""

    def __init__(self, text: str) -> None:
        self.get_event = _events(text).__next__


def is_json(text: str) -> bool:
    """Whether `text` is valid JSON."""
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return False
    return True


def _events(text: str) -> Iterator[Any]:
    yield yaml.DocumentStartEvent()
    line = line_start = 0
    for match in _TOKEN.finditer(text):
        word = match[0]
        mark = yaml.Mark("", 0, line, match.start() - line_start, None, 0)
        if "\n" in word:
            line, line_start = line + word.count("\n"), match.start() + word.rindex("\n") + 1
        if word[0] == '"':
            yield yaml.ScalarEvent(None, None, (False, True), json.loads(word) if "\\" in word else word[1:-1], mark)
        elif match["tag"]:
            yield yaml.ScalarEvent(None, f"!{match['tag']}", (False, False), json.loads(match["marked"]), mark)
        elif word in "{[":
            yield (yaml.MappingStartEvent if word == "{" else yaml.SequenceStartEvent)(None, None, True, mark)  # noqa: FBT003
        elif word in "}]":
            yield (yaml.MappingEndEvent if word == "}" else yaml.SequenceEndEvent)(mark)
        elif word != "\n":
            tag = None if scalars.tag_of(word) else "tag:yaml.org,2002:float"
            yield yaml.ScalarEvent(None, tag, (True, False), word, mark)
    yield yaml.DocumentEndEvent()
    yield yaml.StreamEndEvent()
