"""The converters between text and bytes, as on hosts, and two for JSON."""

import json

from pyplay.remote.ansible.module_utils.common.text.converters import *
from pyplay.templating.filters.registry import FILTERS

json_loads, to_json = json.loads, FILTERS["to_json"]
