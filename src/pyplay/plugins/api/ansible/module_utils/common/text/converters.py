"""The converters between text and bytes, as on hosts, and two for JSON."""

import json

from pyplay.language.templating.filters.registry import FILTERS
from pyplay.remote.ansible.module_utils.common.text.converters import *

json_loads, to_json = json.loads, FILTERS["to_json"]
