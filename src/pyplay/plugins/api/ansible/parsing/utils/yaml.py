"""Reading YAML or JSON text."""

from typing import Any

from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader


def from_yaml(data: Any, *_: Any, **__: Any) -> Any:
    """Return the data of a YAML or JSON text. Raises AnsibleParserError."""
    return DataLoader().load(data)
