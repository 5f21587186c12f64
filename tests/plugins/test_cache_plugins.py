"""Users' cache plugins, for facts and for inventories."""

from __future__ import annotations

import pytest

FILES = {
    "cache_plugins/literal.py": '''
        import ast, pathlib
        from ansible.plugins.cache import BaseFileCacheModule
        DOCUMENTATION = """
        options:
          _uri: {ini: [{section: defaults, key: fact_caching_connection}], type: path}
          _prefix: {}
          _timeout: {default: 100, type: int}
        """
        class CacheModule(BaseFileCacheModule):
            def _load(self, filepath): return ast.literal_eval(pathlib.Path(filepath).read_text())
            def _dump(self, value, filepath): pathlib.Path(filepath).write_text(repr(value))
    ''',
    "ansible.cfg": "[defaults]\nfact_caching = literal\nfact_caching_connection = kept",
}
COUNT = "- set_fact: {runs: '{{ ansible_facts.runs | default(0) + 1 }}', cacheable: true}\n- debug: msg=run{{ runs }}"


@pytest.mark.long
def test_facts_are_kept_unless_flushed_or_writable_by_others(pyplay) -> None:
    pyplay.write(FILES)
    assert "run1" in pyplay.play(COUNT).out
    assert "run2" in pyplay.play(COUNT).out
    assert "run1" in pyplay.play(COUNT, "--flush-cache").out
    (pyplay.root / "kept/s1_localhost").chmod(0o666)
    assert "run1" in pyplay.play(COUNT).out


def test_a_cache_that_fails_is_one_warning(pyplay) -> None:
    pyplay.write({**FILES, "cache_plugins/literal.py": "raise SystemExit(9)"})
    done = pyplay.play(COUNT)
    assert (done.code, done.err.count("continues without the cache")) == (0, 1)


def test_an_inventory_is_kept(pyplay) -> None:
    pyplay.write({
        **FILES,
        "cloud.yml": "{plugin: cloud, cache: true, cache_plugin: literal, cache_connection: hosts}",
        "inventory_plugins/cloud.py": """
            import os
            from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable
            DOCUMENTATION = "extends_documentation_fragment: [inventory_cache]"
            class InventoryModule(BaseInventoryPlugin, Cacheable):
                NAME = "cloud"
                def parse(self, inventory, loader, path, cache=True):
                    super().parse(inventory, loader, path)
                    self._read_config_data(path)
                    inventory.add_host(self._cache.setdefault("key", [os.environ["NAME"]])[0])
        """,
    })  # fmt: skip
    for name in ("first", "second"):
        assert "first" in pyplay("inventory", "-i", "cloud.yml", "--graph", NAME=name).out
    assert (pyplay.root / "hosts/ansible_inventory_s1_key").exists()
