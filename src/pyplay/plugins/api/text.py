"""The conversions of text, bytes and booleans that plugins share with the modules on hosts."""

from typing import Any, cast

from pyplay.remote.ansible.module_utils.common.text import converters
from pyplay.remote.ansible.module_utils.parsing import convert_bool

_converters, _convert_bool = cast("Any", converters), cast("Any", convert_bool)  # code for hosts has no full types
to_bytes, to_text, boolean = _converters.to_bytes, _converters.to_text, _convert_bool.boolean
