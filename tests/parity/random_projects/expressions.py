"""Random expressions and values: `{{ … }}` of a wanted type over the project's variables, some of them undefined."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from random import Random

KINDS = ("n", "s", "l", "d", "o", "b")  # whole numbers, texts, lists, mappings, lists of mappings, booleans
NAMES = {kind: [f"{kind}{i}" for i in (1, 2, 3)] for kind in KINDS}
BOTH = (True, False)
OBJECTS = ({"n": 1, "s": "ab", "l": [1, 2]}, {"n": 2, "s": "cd", "l": []}, {"n": 3, "s": "ab", "l": ["x"]})
LITERALS: dict[str, tuple[Any, ...]] = {
    "n": (0, 1, 2, 3, 7),
    "s": ("ab", "x y", "", "no", "it's", "1", "Ab-c", "a,b", "true", "{{ n1 }}-{{ n1 }}", "  pad ", "é", "x {{ 'true' }} y"),
    "l": ([], ["a", "b"], ["b", "a", "b"], [3, 1], ["a", 1, None], [["p", "q"], ["r"]], ["x {{ n1 }}", "z"], [1, 2, 3]),
    "d": ({}, {"k1": "v1", "k2": 2}, {"k1": True, "b": "B"}, {"k1": {"in": "x"}}, {"k2": ["m", "n"], "k3": None}, {"{{ n1 }}": 1, "k2": "{{ n1 }}"}),
    "o": ([], [OBJECTS[0]], list(OBJECTS[:2]), list(OBJECTS), [{"n": 1, "s": "q"}]),
    "b": (True, False, "yes", "no", True),
}  # fmt: skip

EXPRESSIONS: dict[str, tuple[str, ...]] = {
    "n": (
        "<n> + <n>", "<l> | length", "<n> * 2", "<o> | map(attribute='n') | sum", "<s> | length",
        "[<n>, <n>] | max", "<s> | int", "<b> | ternary(1, 2)", "ansible_play_hosts | length", "groups.all | length",
        "<n> % 3", "<d> | length", "ansible_loop.index | default(0)", "play_hosts | length", "groups['g1'] | default([]) | length",
        "<n> if <b> else <n>", "<l> | first | default(4)", "<o>[0].n | default(8)",
    ),
    "s": (
        "<s> ~ <n>", "<s> | upper", "<l> | join('-')", "<d> | to_json", "<s> | default('dd', true)",
        "<s>[:2]", "<s> | replace('a', 'o')", "inventory_hostname", "<l> | type_debug", "<s> | regex_replace('(a)', '<\\\\1>')",
        "<d>.k1 | default('kk') | string", "playbook_dir | basename", "<l> | to_yaml | trim", "<d> | to_nice_json", "role_name | default('norole')",
        "<s> | quote", "'%s=%s' | format(<n>, <s>)", "<s> | b64encode", "<s> | hash('md5')", "group_names | sort | join(',')",
        "lookup('vars', '<name s>')", "lookup('template', 't1.j2')", "lookup('file', 'f1.txt')", "lookup('vars', 'u0', default=<s>)", "lookup('env', 'FUZZ')",
        "<o> | map(attribute='s') | join", "ansible_check_mode | string", "ansible_run_tags | join", "<s> | title", "<l> | last | default('e') | string",
        "ansible_parent_role_names | default(['-']) | join", "(ansible_play_name | default('-'))", "inventory_hostname_short",
        "<s> | comment", "<o> | items2dict(key_name='s', value_name='n') | to_json", "ansible_host | default('-')", "lookup('pipe', 'echo p')",
    ),
    "l": (
        "<l> + <l>", "<l> | unique", "<l> | map('string') | sort", "<o> | map(attribute='s') | list", "<d> | dict2items | map(attribute='key')",
        "<l> | reverse | list", "range(<n>) | list", "<l> | union(<l>)", "<s> | list", "<l> | flatten", "[<n>, <s>]",
        "<l> | reject('eq', 'a') | list", "<l> | map('extract', <d>) | list", "<l> | zip([1, 2, 3]) | list", "<d>.k2 | default([])",
        "query('items', <l>, [1])", "<l> | batch(2) | list", "<s>.split('a')", "<l> | product([1]) | list", "<l> | select('defined') | list",
        "<l> | difference(['a'])", "<d>.keys() | list", "<d>.values() | list", "<o> | sort(attribute='n') | map(attribute='n') | list",
        "<o> | subelements('l') | map('first') | map(attribute='n') | list", "<l>[1:]", "query('sequence', 'count=2')", "query('inventory_hostnames', 'all')",
        "<l> | map('default', 'u') | list", "<l> | map('upper') | list", "query('nested', <l>, ['k'])", "<o> | groupby('s') | list",
    ),
    "d": (
        "<d> | combine(<d>)", "{'k1': <s>, 'z': <n>}", "<d> | combine({'k2': [9]}, list_merge='append')", "<d> | dict2items | items2dict",
        "dict(<l> | map('string') | zip([1, 2, 3]))", "<d> | to_json | from_json", "<o>[0] | default({})", "<d> | combine(<d>, recursive=true)",
        "<o> | first | default({})", "<d> | dict2items | rejectattr('key', 'eq', 'k1') | items2dict", "<s> | from_yaml | default({}, true)",
        "hostvars[inventory_hostname]['<name d>']", "<d> | to_yaml | from_yaml", "lookup('dict', <d>, wantlist=true) | items2dict",
    ),
    "o": (
        "<o> + <o>", "<o> | selectattr('l') | list", "<o> | selectattr('n', 'gt', 1) | list", "<o> | sort(attribute='n', reverse=true)",
        "<o> | map('combine', {'x': 1}) | list", "[<d> | combine({'n': 1, 's': 'q', 'l': []})]", "<o> | rejectattr('s', 'in', ['ab']) | list", "<o>[:1]",
        "<o> | to_json | from_json", "<o> | selectattr('q', 'defined') | list", "<o> | unique",
    ),
    "b": (
        "<n> > <n>", "<s> == <s>", "not <b>", "<b> and <b>", "<b> or <b>", "<s> in <l>", "'k1' in <d>",
        "<d>.k1 is defined", "<s> is match('a')", "<l> is any", "<l> is all", "<s> is search('b$')", "u0 is undefined", "u0 is defined",
        "inventory_hostname == 'a'", "inventory_hostname in groups.g1 | default([])", "<n> is odd", "<d>.k9 is not defined", "item is defined",
        "<b> | bool", "<l> is subset(<l>)", "<s> is truthy", "<d> is mapping", "<l> | length > 1", "ansible_check_mode",
        "<n> == <o> | length", "<s> is string", "inventory_hostname == ansible_play_hosts[0]", "ansible_loop.first | default(true)", "'t1' in ansible_run_tags",
    ),
}  # fmt: skip
HOLE = re.compile(r"<(name )?(\w)>")


class Expressions:
    """Generates expressions from a random number generator."""

    def __init__(self, rng: Random) -> None:
        self.rng = rng
        self.below: int | None = (
            None  # variables may refer to those with lower numbers: most projects have no endless recursion
        )

    def chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def pick(self, *values: Any) -> Any:
        return self.rng.choice(values)

    def name(self, kind: str) -> str:
        return self.pick(*NAMES[kind][: self.below])

    def literal(self, kind: str) -> Any:
        return self.pick(*LITERALS[kind])

    def value(self, kind: str, below: int | None = None) -> Any:
        """Return what a variable of `kind` may be set to: plain data, or a template over variables with numbers up to `below`."""
        if below == 0 or self.chance(0.5):
            return self.literal(kind)
        before, self.below = self.below, below
        try:
            return "{{ " + self.expr(kind) + " }}"
        finally:
            self.below = before

    def variables(self, most: int, *, free: bool = False) -> dict[str, Any]:
        """Return up to `most` variables and their values; `free`: the values may refer to any variable, also to themselves."""
        names = [self.name(self.pick(*KINDS)) for _ in range(most)]
        return {name: self.value(name[0], None if free or self.chance(0.02) else int(name[1]) - 1) for name in names}

    def text(self) -> str:
        """Return text with templates in it."""
        parts = [self.pick("U:", "U: ", "U:x "), *(self._part() for _ in range(self.pick(1, 1, 2)))]
        return "".join(parts)

    def _part(self) -> str:
        first, second = ("{{ " + self.expr(kind) + " }}" for kind in (self.pick(*KINDS), "s"))
        return self.pick(first, second, "w", self._statement())

    def _statement(self) -> str:
        return self.pick(
            "{% if " + self.expr("b") + " %}yes{% else %}no{% endif %}",
            "{% for i in " + self.expr("l") + ' %}{{ i }}{{ "," if not loop.last }}{% endfor %}',
            "{% set q = " + self.expr("n") + " %}{{ q + 1 }}",
            "{# note #}c",
            "{% raw %}{{ n }}{% endraw %}",
        )

    def condition(self) -> Any:
        return self.pick(self.expr("b"), self.expr("b"), self.expr("b"), *BOTH, [self.expr("b"), self.expr("b")])

    def expr(self, kind: str, depth: int = 2) -> str:
        """Return an expression of `kind` (nearly always: some are undefined, or fail)."""
        if depth == 0 or self.chance(0.3):
            return self._leaf(kind)
        made = HOLE.sub(
            lambda hole: self.name(hole[2]) if hole[1] else self.expr(hole[2], depth - 1), self.pick(*EXPRESSIONS[kind])
        )
        return f"({made})" if self.chance(0.4) else made

    def _leaf(self, kind: str) -> str:
        if self.chance(0.06):
            return self.pick(
                "u0",
                "u0.x",
                f"{self.name('d')}.nope",
                "item",
                f"{self.name('o')}[5].n",
                f"(u0 | default({self.name(kind)}))",
            )
        if self.chance(0.05):
            return f"hostvars[{self.pick('inventory_hostname', repr('a'), repr('b'))}].{self.name(kind)}"
        if self.chance(0.07):
            register = self.pick("r1", "r2", "r3")
            return {
                "n": f"({register}.rc | default(9))", "s": f"({register}.msg | default('-') | string | length | string)",
                "l": f"({register}.results | default([]) | map(attribute='item') | list)", "d": f"({register}.ansible_facts | default({{}}))",
                "o": f"({register}.stat | default([]))", "b": f"{register} is {self.pick('defined', 'changed', 'failed', 'skipped', 'succeeded')}",
            }[kind]  # fmt: skip
        return self.name(kind)
