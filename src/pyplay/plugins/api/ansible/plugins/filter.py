"""The modules of ansible-core's filters. Each has all of pyplay's."""

from functools import partial
from typing import Any
lazy from collections.abc import Mapping

from pyplay.language.templating.filters.registry import FILTERS
from pyplay.plugins.api.text import boolean


class FilterModule:
    """All built-in filters, in the form of ansible-core's filter plugins."""

    def filters(self) -> dict[str, Any]:
        """Return the filters by name."""
        return dict(FILTERS)


BUILTINS = ("core", "encryption", "mathstuff", "urls", "urlsplit")


def builtin_members(_name: str) -> Mapping[str, object]:
    """Return the filters, also under the names of ansible-core's functions."""
    return {
        **FILTERS,
        "FilterModule": FilterModule,
        "to_bool": partial(boolean, strict=False),
        "get_hash": FILTERS["hash"],
        "get_encrypted_password": FILTERS["password_hash"],
        "dict_to_list_of_dict_key_value_elements": FILTERS["dict2items"],
        "list_of_dict_key_value_elements_to_dict": FILTERS["items2dict"],
        "randomize_list": FILTERS["shuffle"],
        "do_vault": FILTERS["vault"],
        "do_unvault": FILTERS["unvault"],
        "logarithm": FILTERS["log"],
        "power": FILTERS["pow"],
        "inversepower": FILTERS["root"],
        "split_url": FILTERS["urlsplit"],
    }
