"""All lookups by short name."""

from pyplay.language.templating.late import LateFunctions
from pyplay.remote.module_utils.secret_names import mentions_secret

LOOKUPS = LateFunctions(
    "pyplay.language.templating.lookups",
    {
        "config": "config.config",
        "csvfile": "tables.csvfile",
        "dict": "loops.dictionary",
        "env": "programs.env",
        "file": "files.file",
        "fileglob": "files.fileglob",
        "first_found": "files.first_found",
        "indexed_items": "loops.indexed_items",
        "ini": "tables.ini",
        "inventory_hostnames": "variables.inventory_hostnames",
        "items": "loops.items",
        "lines": "programs.lines",
        "list": "loops.as_list",
        "nested": "loops.nested",
        "password": "password.password",
        "pipe": "programs.pipe",
        "random_choice": "loops.random_choice",
        "sequence": "sequence.sequence",
        "subelements": "loops.subelements",
        "template": "templates.template",
        "together": "loops.together",
        "unvault": "files.unvault",
        "url": "url.url",
        "varnames": "variables.varnames",
        "vars": "variables.variables",
    },
)
"""Lookup functions; their docstrings are the documentation that `pyplay doc` prints."""

_PRODUCTS = ("vault", "keyring", "bitwarden", "conjur", "cyberark", "sops", "keeper")
_SECRET_STORES = frozenset({
    "akeyless", "aws_ssm", "chef_databag", "doppler", "dsv", "gcp_parameter_manager", "infisical", "openbao",
    "revbitspss", "ssm_parameter", "tss",
})  # fmt: skip


def is_secret_store(name: str) -> bool:
    """Whether the lookup `name` reads a store of secrets. Plugins do not declare that, so their name must tell."""
    is_product = any(word in name for word in _PRODUCTS) or not _SECRET_STORES.isdisjoint(name.split("."))
    return is_product or mentions_secret(name)
