"""Filters that read a little of much: of a table of services, and of another host's variables."""

from jinja2 import pass_context
from jinja2.runtime import Context


@pass_context
def address_of(context: Context, host: str) -> str:
    return context["hostvars"][host]["ansible_host"]


class FilterModule:
    def filters(self) -> dict:
        return {"address_of": address_of, "enabled": lambda table: [name for name in table if table[name]["enabled"]]}
