"""The generator `plugin`: a program or server that speaks the protocol of Argo CD's plugin generator."""

import json
from collections.abc import Mapping
from typing import Any

from pyplay.playset.definition.selector import value_at
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context, Parameters, validate_sets
from pyplay.playset.limits import Limits
from pyplay.playset.values import encode, for_display


def from_plugin(options: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return the parameter sets from the plugin's response. The plugin cannot set the keys `generator` and `values`."""
    arguments = {"input": {"parameters": context.templates.value(options.get("parameters", {}), context.outer)}}
    stored = encode(arguments)
    if '{"!vault":' in json.dumps(stored):
        raise PlaysetError.of("playset-secret", "`parameters` cannot contain vault values", help="use `token`")
    request = {"applicationSetName": context.playset, **for_display(stored)}
    answer = context.endpoint(options).send(request, "/api/v1/getparams.execute")
    try:
        document = json.loads(answer)
        json.dumps(document, allow_nan=False)  # Python reads NaN, which is not JSON
    except (ValueError, RecursionError) as error:
        hint = 'it must return {"output": {"parameters": [...]}}'
        raise PlaysetError.of("playset-generator", "the plugin's response is not valid JSON", help=hint) from error
    sets = validate_sets(
        value_at(document, "output.parameters"), "`output.parameters` in the plugin's response", Limits()
    )
    return [
        {key: value for key, value in params.items() if key != "values"} | {"generator": arguments} for params in sets
    ]
