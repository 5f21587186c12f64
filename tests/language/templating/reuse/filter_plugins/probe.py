"""Filters that use their arguments in the ways that plugins do."""

import copy
import itertools
import json
import os

from jinja2 import pass_context


@pass_context
def variables_of(context, host):
    def fresh():
        return context["hostvars"][host]

    names = list(fresh())
    return [fresh()["side"], "side" in fresh(), "nothing" in fresh(), len(fresh()) == len(names), "side" in {**fresh()}]


class FilterModule:
    def filters(self):
        return {
            "noise": lambda _: os.urandom(8).hex(),
            "wanted": lambda table: {name: row for name, row in table.items() if row["wanted"]},
            "dumped": lambda value: json.dumps(copy.deepcopy(value)) + json.dumps(value),
            "lists": lambda items: [",".join(items), sorted(items), items + items, [*itertools.chain(items[1:])]],
            "rebuilt": lambda value: type(value)(value),
            "same": lambda left, right: left == right,
            "variables_of": variables_of,
        }
