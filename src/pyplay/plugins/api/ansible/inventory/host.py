"""A host of the inventory."""

from pyplay.plugins.api.members import Host as Host
