"""The `config` lookup reads the options of lookups in a real run, where workers wrap them."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from command_line import CommandLine

PLUGIN = """
    from ansible.plugins.lookup import LookupBase

    DOCUMENTATION = "options: {sizes: {type: list, ini: [{section: mine, key: sizes}]}}"

    class LookupModule(LookupBase):
        def run(self, terms, variables=None, **options):
            return terms
    """


def test_a_task_reads_an_option_of_a_lookup_plugin(pyplay: CommandLine) -> None:
    pyplay.write({"lookup_plugins/mine.py": PLUGIN, "ansible.cfg": "[mine]\nsizes = S, M\n"})
    done = pyplay.play(
        """- debug: {msg: "{{ lookup('config', 'sizes', plugin_type='lookup', plugin_name='mine') | join }}"}"""
    )
    assert '"msg": "SM"' in done.out, done.out + done.err
