"""A setting either is read by the code, or says why it has no effect."""

import re
from pathlib import Path

import pyplay
from pyplay.base.config.settings import SETTINGS

SOURCE = Path(pyplay.__file__).parent
# The code assembles these names: from a colour, a become method, a kind of plugin, or an option of a cache.
ASSEMBLED = re.compile(r"color_\w+|(sudo|su|doas)_(exe|flags|pass|user|prompt_l10n)|\w+_plugins|inventory_cache_\w+")


def test_a_setting_without_a_reason_is_read_outside_its_table():
    files = (path for path in SOURCE.rglob("*.py") if path.parent.name != "config" and "remote" not in path.parts[-4:])
    words = {word for path in files for word in re.findall(r'[."](\w+)', path.read_text())}
    unread = [row.name for row in SETTINGS if not (row.no_effect or row.name in words or ASSEMBLED.fullmatch(row.name))]
    assert unread == []
