"""Writing and reading JSON."""

from pyplay.language.templating.filters.registry import FILTERS
from pyplay.plugins.api.ansible.parsing.ajson import AnsibleJSONDecoder as AnsibleJSONDecoder
from pyplay.plugins.api.ansible.parsing.ajson import AnsibleJSONEncoder as AnsibleJSONEncoder

json_dump = FILTERS["to_json"]
