"""Writing and reading JSON."""

from pyplay.plugins.api.ansible.parsing.ajson import AnsibleJSONDecoder as AnsibleJSONDecoder
from pyplay.plugins.api.ansible.parsing.ajson import AnsibleJSONEncoder as AnsibleJSONEncoder
from pyplay.templating.filters.registry import FILTERS

json_dump = FILTERS["to_json"]
