"""The same as `ansible.release`."""

from pyplay.plugins.api.ansible.release import members_for as members_for
