"""A filter or lookup works as if each task had a process of its own, as it has under ansible-core."""

import re

import pytest

PLUGIN = """
import asyncio, collections, functools, itertools, logging, re, sqlite3, time
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display
{}
class FilterModule:
    def filters(self):
        return {{__name__.rpartition(".")[2]: lambda _: count()}}
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        time.sleep(0.01)  # so that the hosts' calls overlap
        return [count()]
"""
COUNTERS = {
    "nested": "T = {'a': {'b': ([{'c': []}],)}}\ndef count(): c = T['a']['b'][0][0]['c']; c.append(1); return len(c)",
    "in_class": "class C: n = 0\ndef count(): C.n += 1; return C.n",
    "in_object": "class C: n = 0\nc = C()\ndef count(): c.n += 1; return c.n",
    "in_default": "def count(calls=[]): calls.append(1); return len(calls)",
    "in_closure": "def make(n):\n  def count(): nonlocal n; n += 1; return n\n  return count\ncount = make(0)",
    "in_cache": "@functools.cache\ndef calls(): return []\ndef count(): calls().append(1); return len(calls())",
    "in_iterator": "count = functools.partial(next, itertools.count(1))",
    "in_deque": "D = collections.deque()\ndef count(): D.append(1); return len(D)",
    "in_sqlite": "DB = sqlite3.connect(':memory:'); DB.execute('create table t (n)')\n"
    "def count(): return DB.execute('insert into t values (0)').lastrowid",
}
CALLS = {"filter": "0 | {}", "lookup": "lookup('{}')"}


def counts(pyplay, kind, sources):
    """Call each plugin in two tasks of two items on three hosts. Return the distinct (item, count) of each."""
    pyplay.write({f"{kind}_plugins/{name}.py": PLUGIN.format(source) for name, source in sources.items()})
    text = " ".join(f"{name}={{{{ item }}}}{{{{ {CALLS[kind].format(name)} }}}}" for name in sources)
    task = f'{{debug: {{msg: "{text}"}}, loop: [a, b]}}'
    pyplay.write({"site.yml": f"[{{hosts: all, gather_facts: false, tasks: [{task}, {task}]}}]"})
    done = pyplay("site.yml", "-i", "h1,h2,h3")
    assert done.code == 0, done.out + done.err
    return {name: set(re.findall(rf"\b{name}=(\w+)", done.out)) for name in sources}


@pytest.mark.long
@pytest.mark.parametrize("kind", CALLS)
def test_what_a_plugin_keeps_ends_with_the_task(pyplay, kind):
    assert counts(pyplay, kind, COUNTERS) == {name: {"a1", "b2"} for name in COUNTERS}


@pytest.mark.long
@pytest.mark.parametrize("kind", CALLS)
def test_a_plugin_may_run_an_event_loop(pyplay, kind):
    source = "def count(): return asyncio.run(asyncio.sleep(0.01, 1))"
    assert counts(pyplay, kind, {"own": source}) == {"own": {"a1", "b1"}}


def test_a_file_without_state_is_not_run_for_each_task(pyplay):
    source = (
        "open('loads', 'a').write('x')\n"
        "display, log, TABLE = Display(), logging.getLogger('x'), {'a': [re.compile('a'), len]}\n"
        "def count(): return 1"
    )
    assert counts(pyplay, "filter", {"pure": source}) == {"pure": {"a1", "b1"}}
    assert len((pyplay.root / "loads").read_text()) <= 3  # once in each worker
