"""`hostvars` and its members."""

from pyplay.plugins.api.variables import HostVars as HostVars
from pyplay.plugins.api.variables import HostVarsVars as HostVarsVars
