"""The POSIX shell."""

from pyplay.plugins.api.ansible.plugins.shell import ShellBase

ShellModule = ShellBase
