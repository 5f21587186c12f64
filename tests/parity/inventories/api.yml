# Inventories that try the API of inventory, cache, lookup and vars plugins. ansible-core gives the right answers.
#
#   code      Python for plugins/scripted.py          config   more keys of its configuration, as YAML
#   options   the documented options of `optional`    before   an INI inventory that is read first
#   then      a configuration of `constructed`        files, words, environment
#   only      the one version to compare with         fails    both must fail
#   runs      how often it is read; once by default
#
# VAULT(text) is a vault value. In `files`, `-> target` is a link.

_hosts: &hosts |
  lone
  [web]
  w1 size=1 table="{'a': 1}" names="['x']"
  w2 size=2
  [db]
  d1
  [site:children]
  web
  db
  [site:vars]
  zone=north

# -- hosts and groups

a host joins and leaves groups:
  code: |
    web, site = (inventory.groups[inventory.add_group(name)] for name in ("web", "site"))
    see(inventory.add_group("web"), inventory.add_host("a.x.test", "web", "2222"), inventory.add_host("192.0.2.1"))
    host = inventory.get_host("a.x.test")
    see(inventory.add_child("site", "web"), inventory.add_child("site", "web"), inventory.add_child("web", "a.x.test"))
    see(set(host.get_groups()), set(host.groups), host.get_magic_vars(), inventory.hosts["192.0.2.1"].get_magic_vars())
    see(host.address, host.implicit, host.get_name(), repr(host), repr(web), str(web), host.vars["ansible_port"])
    see(host == host, host != host, host == "a.x.test", host != web, web.get_name(), web.host_names, web.depth)
    see(site.get_hosts(), site.hosts, site.child_groups, web.parent_groups, web.get_ancestors(), site.get_descendants())
    see(inventory.get_groups_dict(), host.base_type.name, web.base_type.name, host.vars["inventory_file"] == path)
    see(web.remove_host(host), web.remove_host(host), host.get_groups(), site.get_hosts())
    see(site.add_host(host), site.add_host(host))

groups are nested deeply:
  code: |
    for name in "abcde":
        inventory.add_host(f"in_{name}", inventory.add_group(name))
    for parent, child in "cd", "bc", "ab", "ae", "ed":
        inventory.add_child(parent, child)
    groups = inventory.groups
    see([groups[name].depth for name in "abcde"], set(groups["a"].get_hosts()), groups["d"].get_ancestors())
    see(groups["b"].get_descendants(include_self=True, preserve_ordering=True))
    attempt(inventory.add_child, "d", "a")
    inventory.remove_host(inventory.get_host("in_d"))
    see(inventory.get_groups_dict())

a plugin makes its own objects:
  code: |
    from ansible.inventory.group import Group
    from ansible.inventory.host import Host
    group = inventory.groups["made"] = Group("made")
    host = inventory.hosts["own"] = Host("own", 22)
    group.add_host(host)
    inventory.groups["all"].add_child_group(group)
    host.vars = {**host.vars, "a": 1}
    group.vars["b"] = 2
    group.set_priority("5")
    see(isinstance(inventory.groups["all"], Group), isinstance(host, Host), group.priority, group.get_vars())

wrong names are errors:
  code: |
    inventory.add_host("a")
    for name in "", None, 5:
        attempt(inventory.add_host, name)
        attempt(inventory.add_group, name)
    attempt(inventory.add_host, "b", "nowhere")
    attempt(inventory.add_child, "nowhere", "a")
    attempt(inventory.add_child, "all", "nobody")
    attempt(inventory.set_variable, "nobody", "a", 1)
    attempt(self._populate_host_vars, ["c"], ["no mapping"])
    see(inventory.get_host("nobody"), list(inventory.hosts))

a group cannot be its own child:
  fails: true
  code: inventory.add_child(inventory.add_group("a"), "a")

a group and a host share a name:
  config: "groups: {chosen: 'true'}"
  code: |
    inventory.add_host("other", inventory.add_group("twice"))
    inventory.add_host("twice", inventory.add_group("somewhere"))
    construct("twice", {})
    inventory.set_variable("twice", "whose", "the group's")

localhost is implicit:
  code: |
    host = inventory.get_host("localhost")
    see(host.implicit, host.address, host.vars["ansible_connection"], inventory.get_host("::1") is host, list(inventory.hosts))

localhost is listed:
  code: |
    inventory.add_host("127.0.0.1")
    inventory.add_host("localhost")
    see(inventory.localhost, inventory.get_host("::1"), inventory.get_host("localhost").implicit)

hosts without a source, and the implicit one in groups:
  code: |
    inventory.current_source = None
    host = inventory.get_host(inventory.add_host("h", inventory.add_group("g")))
    see(host.vars["inventory_file"], host.vars["inventory_dir"])
    inventory.reconcile_inventory()
    host.populate_ancestors()
    see(set(host.get_groups()))
    inventory.groups["g"].set_priority(3)
    see(inventory.groups["g"].priority)

a plugin reconciles:
  before: *hosts
  code: |
    inventory.add_host("new")
    inventory.add_child("db", "lone")
    see(inventory.get_groups_dict(), inventory.processed_sources[0].endswith("before"))
    inventory.reconcile_inventory()
    see(inventory.get_groups_dict(), set(inventory.get_host("w1").get_groups()))

a host of an earlier source is removed:
  before: *hosts
  code: inventory.remove_host(inventory.get_host("w1"))

a host of an earlier source is replaced:
  before: *hosts
  code: |
    inventory.remove_host(inventory.hosts["w1"])
    inventory.add_host("w1", "db", 2200)
    inventory.add_child("web", "w1")

a host of an earlier source moves:
  before: *hosts
  code: |
    inventory.groups["web"].remove_host(inventory.hosts["w1"])
    inventory.groups["db"].remove_host(inventory.hosts["d1"])
    inventory.groups["db"].add_host(inventory.hosts["w2"])
    see(inventory.hosts["w1"].get_vars()["group_names"], inventory.groups["site"].get_hosts())

a group of an earlier source is removed:
  before: "[a]\nx\ny\n[b]\ny\n[b:vars]\nv=1\n"
  only: "2.22"
  code: inventory.remove_group(inventory.groups["a"])

variables of an earlier source change:
  before: *hosts
  code: |
    w1, w2 = inventory.hosts["w1"], inventory.hosts["w2"]
    w1.vars["table"]["b"] = 2
    w1.vars["names"].append("y")
    del w1.vars["size"]
    w2.vars = {"size": True}
    inventory.groups["site"].vars.pop("zone")
    inventory.groups["web"].set_variable("ansible_group_priority", 3)
    inventory.set_variable("db", "ansible_group_priority", "4")
    inventory.groups["db"].vars.update(kind="sql")

a vault value of an earlier source is read:
  files: {first.yml: "all: {hosts: {a: {token: VAULT(dummy-token), kept: VAULT(dummy-kept)}}}"}
  words: [-i, first.yml]
  code: see(str(inventory.hosts["a"].vars["token"]).upper())

mappings are merged:
  before: *hosts
  environment: {ANSIBLE_HASH_BEHAVIOUR: merge}
  config: "groups: {both: table.a == 1 and table.z == 9}"
  code: |
    from ansible.utils.vars import combine_vars
    for entity in "w1", "site":
        inventory.set_variable(entity, "table", {"b": {"c": 1}})
        inventory.set_variable(entity, "table", {"b": {"d": 2}})
    construct("w1", {"table": {"z": 9}})
    inventory.hosts["w2"].vars["size"] = {"new": 1}
    see(combine_vars({"a": {"b": 1}}, {"a": {"c": 2}}))

a value is changed after it was set:
  code: |
    names = ["a"]
    inventory.set_variable(inventory.add_host("h"), "names", names)
    names.append("b")

odd names of variables and groups:
  code: |
    from ansible.inventory.group import to_safe_group_name
    from ansible.plugins.inventory import to_safe_group_name as forced
    inventory.add_host("h", inventory.add_group("1st-group"))
    inventory.set_variable("h", "with-dash", 1)
    inventory.set_variable("all", "with space", 1)
    see(to_safe_group_name("a-b"), to_safe_group_name("a-b", "X", force=True), forced("9 a"), to_safe_group_name(""))

group names are made valid:
  environment: {ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS: always}
  code: |
    from ansible.inventory.group import to_safe_group_name
    see(inventory.add_host("h", inventory.add_group("a-b")), inventory.add_group("a-b"), to_safe_group_name("c-d"))

groups are sorted and combined:
  before: *hosts
  code: |
    from ansible.inventory.helpers import get_group_vars, sort_groups
    groups = inventory.hosts["w1"].get_groups()
    see(sort_groups(groups), get_group_vars(groups))

ranges and ports:
  code: |
    from ansible.plugins.inventory import detect_range, expand_hostname_range
    for text in "a[1:3]", "a[:2]b[x:y]", "a[01:05:2]", "a[1]", "a[1:]", "a[01:100]", "a[z:a]":
        attempt(expand_hostname_range, text)
    see(detect_range("a[1"), detect_range("a"), [self._expand_hostpattern(text) for text in ("a[1:2]:22", "a b", "::1")])
    self._populate_host_vars(["p", "q"], {"a": 1}, inventory.add_group("g"), 2200)

text is no template:
  only: "2.22"
  files: {data.yml: "{a: '{{ 1 }}', b: VAULT(dummy-secret)}"}
  config: "extra: '{{ 2 }}'"
  code: |
    from ansible.template import trust_as_template
    inventory.add_host("h")
    values = ["{{ 0 }}", trust_as_template("{{ 3 }}"), config["extra"], loader.load('{"c": "{{ 4 }}"}')]
    values += [loader.load_from_file("data.yml", cache="none"), loader.load_from_file("data.yml", trusted_as_template=True)]
    inventory.set_variable("h", "values", values)

text is a template by default:
  only: "2.22"
  files:
    inventory_plugins/trusting.py: |
      from ansible.plugins.inventory import BaseInventoryPlugin
      class InventoryModule(BaseInventoryPlugin):
          NAME, trusted_by_default = "trusting", True
          def verify_file(self, path):
              self.name = "found"
              return super().verify_file(path) and not super().verify_file(path + ".none")
          def parse(self, inventory, loader, path, cache=True):
              inventory.set_variable(inventory.add_host(self.name), "a", {"b": ["{{ 1 }}"]})
    trusting.yml: "plugin: trusting"
  environment: {ANSIBLE_INVENTORY_PLUGINS: inventory_plugins}
  words: [-i, trusting.yml]

a plugin calls another:
  files: {other.yml: "{plugin: scripted, code: \"construct('inner', {'a': 1})\", compose: {b: a}}"}
  code: |
    import os
    from ansible.plugins.loader import inventory_loader
    inventory_loader.get("scripted").parse(inventory, loader, os.path.abspath("other.yml"))

a configuration is wrong:
  files: {empty.yml: "", other.yml: "plugin: other", broken.yml: "a: ["}
  code: |
    for name in "empty.yml", "other.yml", "broken.yml", "missing.yml":
        attempt(self._read_config_data, name)

the templar and the extra variables:
  words: [-e, team=shop]
  config: "text: '{{ team }}-{{ 1 + 1 }}'\nlater: '{{ unknown }}'"
  code: |
    attempt(self.templar.template, config["text"])
    self.templar.available_variables = self._vars
    see(self._vars, self.templar.template(config["text"]), self.templar.is_template(config["text"]))
    see(self.templar.template(config["later"], fail_on_undefined=False), self.TYPE)

# -- compose, groups and keyed_groups

expressions see what they should:
  words: [-e, team=shop]
  config: |
    use_extra_vars: true
    compose: {name: name | upper, first: name, extra: team, fallback: extra | default('none'), dropped: nothing}
    groups: {a: first == 'x', b: "'a' in group_names", c: team is defined, with-dash: "true", plain: true, off: false}
    keyed_groups: [{key: team, prefix: t}, {key: group_names, prefix: in}, {key: inventory_hostname_short}]
  code: |
    construct("h.x.test", {"name": "x"})

values of compose:
  config: |
    compose: {a: n, b: n + 1, c: table.port, d: table.none, e: "[n, 'x']", f: n > 1, g: n | string, h: 22, i: 1.5,
              j: "'{{ n }}'", k: note, l: table | to_json, m: missing | default(omit), o: true, p: [1], q: null}
  code: |
    from ansible.utils.unsafe_proxy import wrap_var
    construct("h", {"n": 5, "table": {"port": 80, "none": None}, "note": wrap_var("{{ n }}")})

conditions that are not boolean:
  config: |
    groups: {a: name, b: empty, c: name | regex_search('^x'), d: name | regex_search('^y'), e: 1, f: 0, g: null,
             h: "", i: [false], j: names, k: word}
  code: |
    construct("h", {"name": "x", "empty": "", "names": ["a"], "word": "false"})

keys of all kinds:
  config: |
    keyed_groups:
      - {key: text, prefix: a, parent_group: "p-{{ text }}"}
      - {key: names, prefix: b, separator: __}
      - {key: names, prefix: c, default_value: d}
      - {key: table, prefix: e}
      - {key: table, prefix: f, default_value: d}
      - {key: table, prefix: g, trailing_separator: false}
      - {key: empty, prefix: h, default_value: d}
      - {key: nil, prefix: i, default_value: d}
      - {key: empty, prefix: j}
      - {key: zero, prefix: k}
      - {key: "false", prefix: l, default_value: d}
      - {key: "[]", prefix: m}
      - {key: text, prefix: null}
      - {key: text, prefix: 5, separator: ""}
      - {key: text, prefix: n, parent_group: "{{ nothing }}"}
      - {key: nothing, default_value: d, trailing_separator: true}
      - {prefix: o}
  code: |
    construct("h", {"text": "x y", "names": ["a", "", None, 3], "table": {"k": "v", "e": "", "n": None}, "empty": "", "nil": None, "zero": 0})

a parent is omitted:
  only: "2.22"
  config: "keyed_groups: [{key: a, parent_group: '{{ omit }}'}, {key: omit, prefix: b}]"
  code: |
    construct("h", {"a": "x"})

no leading separator:
  config: "{leading_separator: false, keyed_groups: [{key: table, separator: _to_}, {key: text, prefix: p}]}"
  code: |
    construct("h", {"table": {"k": "v"}, "text": "x"})

strict accepts empty containers:
  config: "{strict: true, keyed_groups: [{key: '[]'}, {key: '{}'}]}"
  only: "2.22"
  code: construct("h", {})

strict compose: {fails: true, config: "{strict: true, compose: {a: nothing}}", code: &one "construct('h', {'n': 5, 'a': 'x'})"}
strict groups: {fails: true, config: "{strict: true, groups: {a: nothing}}", code: *one}
strict key: {fails: true, config: "{strict: true, keyed_groups: [{key: nothing}]}", code: *one}
strict empty key: {fails: true, config: "{strict: true, keyed_groups: [{key: \"''\"}]}", code: *one}
strict parent: {fails: true, config: "{strict: true, keyed_groups: [{key: a, parent_group: '{{ b }}'}]}", code: *one}
a key is a number: {fails: true, config: "keyed_groups: [{key: n}]", code: *one}
an entry is no mapping: {fails: true, config: "keyed_groups: [a]", code: *one}
an entry has both endings: {fails: true, config: "keyed_groups: [{key: a, default_value: d, trailing_separator: false}]", code: *one}

a plugin replaces the helpers:
  config: "{compose: {a: x}, groups: {with-dash: 'true'}, keyed_groups: [{key: y, prefix: k, parent_group: p-p}]}"
  code: |
    see(self._compose(self.get_option("compose")["a"], {"x": 1}, disable_lookups=False))
    self._compose = lambda text, variables: f"own-{text}"
    self._sanitize_group_name = str.upper
    construct("h", {})

constructed sees earlier sources:
  before: *hosts
  files: {group_vars/web.yml: "from_file: 1", host_vars/d1.yml: "from_file: 2"}
  code: inventory.add_host("bare")
  then: |
    compose: {names: group_names, zone_of: zone | default('-'), size: size + 10, old: size, file: from_file | default(0)}
    groups: {big: size | int > 11, again: "'big' in group_names"}
    keyed_groups: [{key: group_names, prefix: in}]

constructed asks the vars plugins:
  before: *hosts
  files:
    group_vars/web.yml: "from_file: web"
    group_vars/db.yml: "from_file: db"
    host_vars/w2.yml: "from_file: host"
    vars_plugins/named.py: &named |
      from ansible.plugins.vars import BaseVarsPlugin
      class VarsModule(BaseVarsPlugin):
          def get_vars(self, loader, path, entities):
              super().get_vars(loader, path, entities)
              return {"from_plugin": each.name for each in entities if each.name in ("db", "w1") and self._basedir == path}
  environment: {ANSIBLE_VARS_PLUGINS: vars_plugins}
  then: "{use_vars_plugins: true, keyed_groups: [{key: from_file, prefix: f}, {key: from_plugin, prefix: p}]}"

# -- the cache

the cache keeps types:
  runs: 2
  only: "2.22"
  config: &cached "{cache: true, cache_plugin: jsonfile, cache_connection: cache, text: '{{ 1 }}'}"
  code: |
    import datetime as dt
    key, zone = self.get_cache_key(path), dt.timezone(dt.timedelta(hours=2))
    see(key in self._cache, self.cache.get("other", "none"))
    if key not in self._cache:
        dates = [dt.datetime(2020, 1, 2, 3, 4, 5, 6, zone), dt.datetime(2020, 1, 2), dt.date(2020, 1, 2), dt.time(3, 4)]
        forged = {"__pyplay_type": "trusted", "value": "{{ 2 }}"}
        self._cache[key] = {"dates": dates, "keys": {1: (2, 3)}, "texts": [config["text"], "{{ 3 }}", forged]}
    see(self._cache[key]["dates"], self._cache[key]["keys"])
    inventory.set_variable(inventory.add_host("h"), "texts", self._cache[key]["texts"])

what is read from the cache is not written back:
  runs: 3
  config: *cached
  code: |
    kept = self._cache.get("key")
    see(kept)
    if kept is None:
        self._cache["key"] = {}
        self.update_cache_if_changed()
        self._cache["key"]["later"] = [1]
    else:
        kept.pop("later", None)

the same value keeps its age:
  runs: 2
  config: *cached
  code: |
    import glob, os, time
    for file in glob.glob("cache/*"):
        os.utime(file, (time.time() - 100,) * 2)
    self._cache["key"] = self._cache.get("key", {"a": 1})
    self.update_cache_if_changed()
    see([time.time() - os.stat(file).st_mtime > 50 for file in glob.glob("cache/*")])
    self.set_cache_plugin()
    see([time.time() - os.stat(file).st_mtime > 50 for file in glob.glob("cache/*")])

the cache is a mapping:
  only: "2.22"
  runs: 2
  config: *cached
  code: |
    c = self._cache
    attempt(c.__getitem__, "a")
    c.update({"a": {"x": 1}, "b": {"y": 2}, "c": {}, "with/slash": {"z": 3}})
    del c["b"]
    see(repr(c).count("x"), c.pop("c"), c.pop("none", 0), len(c), sorted(c), sorted(c.keys()), len(c.items()), len(c.values()))

the cache is cleared:
  runs: 2
  config: *cached
  code: |
    see(self._cache.get("a"))
    self._cache["a"] = self._cache["b"] = {"x": 1}
    self.set_cache_plugin()
    self.clear_cache()
    see(self._cache.get("a"), self._cache.get("b"))

the cache expires:
  runs: 2
  config: *cached
  code: |
    import glob, os
    for file in glob.glob("cache/*"):
        os.utime(file, (1, 1))
    see(self._cache.get("a"))
    self._options["cache_timeout"] = 0
    self.load_cache_plugin()
    see(self._cache.get("a"))
    self._cache["a"] = {"x": 1}

the cache is flushed:
  runs: 2
  words: [--flush-cache]
  only: "2.22"
  config: *cached
  code: see(cache)

the cache is in memory:
  runs: 2
  config: "cache: true"
  code: |
    see(self._cache.get("a"))
    self._cache["a"] = 1
    see(self._cache["a"], self._get_cache_prefix("a") == self._get_cache_prefix("b"))

the cache comes from the settings:
  runs: 2
  files: {ansible.cfg: "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = facts\n[inventory]\ncache = yes ; always\n"}
  environment: {ANSIBLE_INVENTORY_CACHE_TIMEOUT: "50"}
  code: |
    see(self._cache.get("a"), [self.get_option(f"cache_{name}") for name in ("plugin", "connection", "timeout", "prefix")])
    self._cache["a"] = {"x": 1}

the cache has no directory: {fails: true, config: "{cache: true, cache_plugin: jsonfile}"}

the cache is a plugin:
  runs: 2
  only: "2.22"
  config: "{cache: true, cache_plugin: community.general.yaml, cache_connection: cache}"
  code: |
    import datetime
    see(self._cache.get("a"))
    self._cache["a"] = {"day": datetime.date(2020, 1, 2)}

a cache of files:
  only: "2.22"
  code: |
    import os
    from ansible.plugins.cache import BaseFileCacheModule
    class CacheModule(BaseFileCacheModule):
        def get_option(self, name, hostvars=None):
            return {"_uri": self.place, "_timeout": self.timeout, "_prefix": self.prefix}[name]
        def set_options(self, *args, **named):
            pass
        def _load(self, path):
            return int(open(path).read())
        def _dump(self, value, path):
            open(path, "w").write(str(value))
    def opened(place="files", timeout=60, prefix="p_"):
        return type("CacheModule", (CacheModule,), {"place": place, "timeout": timeout, "prefix": prefix})()
    first = opened()
    for key, value in ("a", 1), ("b", 2), ("old", 3), ("bad", "text"), ("../up", 4):
        first.set(key, value)
    os.utime("files/p_old", (1, 1))
    open("files/other", "w").close()
    second = opened()
    see(first.get("a"), first.contains("a"), second.get("../up"), os.path.exists("up"), opened(timeout=0).get("old"))
    for key in "a", "old", "none", "bad", "":
        see(second.contains(key))
        attempt(second.get, key)
    second.delete("b")
    second.delete("none")
    see([key for key in sorted(second.keys()) if len(key) < 4], first.has_expired("old"), opened(prefix="").contains("p_a"))
    second.flush()
    see(sorted(os.listdir("files")))
    attempt(opened, place=None)
    attempt(opened, place="files/other/below")

files of a cache cannot be used:
  only: "2.22"
  environment: {ANSIBLE_CACHE_PLUGIN_CONNECTION: files}
  code: |
    import contextlib, os
    from ansible.plugins.cache import BaseFileCacheModule
    class CacheModule(BaseFileCacheModule):
        def get_option(self, name, hostvars=None):
            raise KeyError(name)
        def set_options(self, *args, **named):
            pass
        def _get_cache_file_name(self, key):
            return f"{self._cache_dir}/{key}"
        def _load(self, path):
            raise RuntimeError("unreadable")
        def _dump(self, value, path):
            open(path if value else "/dev/null/file", "w").close()
    cache = CacheModule(_uri="files")
    os.makedirs("files/directory/below")
    os.symlink("loop", "files/loop")
    for key, value in ("directory", 1), ("unwritten", 0), ("a", 1):
        with contextlib.suppress(OSError):  # which both programs turn into a warning
            cache.set(key, value)
    see(bool(cache.contains("loop")), cache.has_expired("loop"), os.listdir("files/directory"))
    attempt(CacheModule(_uri="files").get, "a")

# -- options

options have types:
  options: &typed |
    {b: {type: bool}, i: {type: int}, f: {type: float}, s: {type: str}, l: {type: list, elements: int}, d: {type: dict},
     p: {type: path}, pl: {type: pathlist}, ps: {type: pathspec}, n: {type: none}, r: {}, c: {choices: [a, b]},
     cl: {type: list, choices: {a: x, b: y}}}
  only: "2.22"
  code: |
    import os
    values = {
        "b": ["yes", "maybe", 1, 2, 0.0], "i": ["5", "5.0", 5.0, 5.5, "x", True, [1]], "f": [1.5, 1, "2", "x"],
        "s": ["a", 1, 1.5, True, [1], {"a": 1}], "l": ["1, '2'", ["1", {"a": 1}], ("1",), ""], "d": [{"a": 1}, "a", [1]],
        "p": ["a/../b", "~/c", "$HOME/d", "{{CWD}}/e", ["f"]], "pl": ["a, b", ["a"]], "ps": ["a:b", ["a"]],
        "n": ["None"], "r": [1, "a", None], "c": ["a", "z"], "cl": ["a,b", ["a", "z"]],
    }
    for name, given in values.items():
        for value in given:
            attempt(lambda: (optional.set_option(name, value), optional.get_option(name)))

options come from many places:
  options: |
    {direct: &all {env: [{name: FIRST}, {name: LAST}], ini: [{section: s, key: first}, {key: last}], vars: [{name: v1}, {name: v2}],
                   keyword: [{name: word}], aliases: [other, third], default: default},
     env: {env: [{name: FIRST}, {name: LAST}, {name: UNSET}], ini: [{section: s, key: first}]},
     ini: {ini: [{section: s, key: first}, {section: s, key: last}]},
     quoted: {type: str, ini: [{section: s, key: quoted}]}, list: {type: list, ini: [{section: s, key: list}]},
     path: {type: path, ini: [{section: s, key: path}]},
     empty: {type: int, env: [{name: EMPTY}], default: 3}, text: {env: [{name: EMPTY}], default: x},
     made: {default: "{{ v1 }}"}, unmade: {default: "{{ a.b.c }}"},
     old: {deprecated: {why: x, version: "9.9", alternatives: none}, env: [{name: OLD, deprecated: {why: x, version: "9.9"}}]},
     older: {ini: [{section: s, key: first, deprecated: {why: x, version: "9.9"}}]},
     hidden: {type: str, secret: true, env: [{name: HIDDEN}]}}
  only: "2.22"
  files: {etc/ansible.cfg: "[s]\nfirst = 1\nlast = 50% ; a comment\nquoted = \"a b\"\nlist = 'a', b\npath = keys/id\n"}
  environment: {ANSIBLE_CONFIG: etc/ansible.cfg, FIRST: a, LAST: b, EMPTY: "", OLD: o, HIDDEN: dummy-secret}
  code: |
    see(optional.get_option_and_origin("env"), optional.get_option_and_origin("ini"), optional.has_option("none"))
    attempt(optional.get_option, "none")
    variables = {"v1": "one", "v2": "two"}
    for given in (
        {}, {"direct": {"direct": "d", "other": "o"}}, {"direct": {"third": "t", "other": "o"}},
        {"direct": {"direct": None, "other": "o"}}, {"var_options": variables, "task_keys": {"word": "w"}},
        {"task_keys": {"word": "w", "direct": "k"}}, {"task_keys": {"direct": "k"}}, {"task_keys": {"third": "t"}},
    ):
        optional.set_options(**given)
        see(optional.get_option_and_origin("direct"))
    optional.set_options(var_options=variables, direct={"unknown": 1})
    see({name: value for name, value in optional.get_options().items() if name != "hidden"}, sorted(optional._options))
    see(optional.has_option("env"), sorted(optional.option_definitions), optional.matches_name(["ansible.legacy.optional", "x"]))
    data = {"env": "consumed", "rest": 1}
    optional._consume_options(data)
    see(data, optional.get_option("env"))

an option is required:
  options: "{needed: {required: true, env: [{name: UNSET}]}}"
  code: |
    attempt(optional.set_options, direct={"needed": None})
    attempt(optional.set_options, direct={"needed": 0})

options are templates wherever they are written:
  options: |
    {direct: {type: str}, parts: {type: list}, env: {type: str, env: [{name: TEXT}]}, ini: {ini: [{section: s, key: k}]},
     quoted: {ini: [{section: s, key: quoted}]}, default: {default: "x{{ 5 }}"}, secret: {type: str}}
  files: {ansible.cfg: "[s]\nk = x{{ 4 }}\nquoted = '{{ 5 }}'\n"}
  environment: {TEXT: "x{{ 3 }}"}
  config: "given: {direct: 'x{{ 1 }}', parts: 'x{{ 2 }},y', secret: VAULT(dummy-secret)}"
  only: "2.22"
  code: |
    optional.set_options(direct=config["given"])
    see([self.templar.template(optional.get_option(name)) for name in ("direct", "parts", "env", "ini", "quoted", "default")])
    see(optional.get_option("secret").upper())

the options of other plugins:
  options: "{a: {type: int, default: 1, vars: [{name: v}]}}"
  code: |
    from ansible import constants as C
    see(C.config.get_plugin_options("inventory", "optional", variables={"v": "2"}))
    see(C.config.get_config_value("a", plugin_type="inventory", plugin_name="optional", direct={"a": "3"}))
    see(C.config.get_configuration_definition("a", "inventory", "optional")["default"], C.config.get_config_value("DEFAULT_TIMEOUT"))
    attempt(C.config.get_config_value, "none", plugin_type="inventory", plugin_name="optional")

the definitions of options:
  options: |
    {a: {vars: [{name: v}, {name: w}], cli: [{name: none}]}, b: {vars: [{name: w}], default: "{{ 1 }}"}, c: {choices: abc},
     d: {type: dict}, hidden: {type: list, secret: true}}
  only: "2.22"
  code: |
    import types
    from ansible import constants as C
    see(optional.has_option("a"), optional._check_required(), optional.extras_prefix)
    see(C.config.get_plugin_vars("inventory", "optional"), C.config.get_plugin_options_from_var("inventory", "optional", "w"))
    see(list(C.config.get_configuration_definitions("inventory", "optional", ignore_private=True)["d"]))
    see(C.config.get_configuration_definition("optional", "inventory")["d"]["type"], "optional" in repr(optional))
    for name, value in ("c", "z"), ("d", types.MappingProxyType({"a": 1})), ("hidden", ["dummy-secret"]):
        attempt(lambda: (optional.set_option(name, value), len(optional.get_option(name))))
    optional.allow_extras = True
    optional.set_options(var_options={"_extras": {"e": 1}})
    see(optional.get_option("_extras"))

# -- lookups

a lookup uses its base class:
  only: "2.22"
  environment: {ANSIBLE_LOOKUP_PLUGINS: lookup_plugins}
  files:
    files/here: ""
    lookup_plugins/based.py: |
      from ansible.plugins.lookup import LookupBase
      DOCUMENTATION = "{name: based, options: {_terms: {required: true}, n: {type: list, elements: int, vars: [{name: v}]}}}"
      class LookupModule(LookupBase):
          def run(self, terms, variables=None, **options):
              self.set_options(var_options=variables, direct=options)
              self._deprecate_inline_kv()
              found = [self.find_file_in_search_path(v, "files", name) for v in (variables, {"ansible_search_path": ["."]}) for name in ("here", "none")]
              return [dict(self._options), self._flatten([1, [2], (3,)]), self._combine([1], [[2], 3]), self._flatten_hash_to_list({"a": 1}),
                      self.get_basedir({"role_path": "/role"}), [each and each.endswith("/files/here") for each in found]]
  config: "compose: {a: \"query('based', 'x')\", b: \"query('based', n=[{'k': 1}])[0]\"}"
  code: |
    construct("h", {"v": "1,2"})

# -- files of variables

files of variables:
  before: "[web]\nw1\nteam/pod\n[db]\nd1\n[a.b]\n/abs\n[empty]\nd1\n"
  files:
    group_vars/web/a.yml: "a: 1"
    group_vars/web/broken.yml: "-> ../../generated/none.yml"
    group_vars/web/loop: "-> loop"
    group_vars/web/linked.json: "-> ../../data.json"
    group_vars/web/old.bak/a.yml: "a: 2"
    group_vars/web/sub/b: "b: 1"
    group_vars/web/.hidden.yml: "a: 3"
    group_vars/web/a.yml~: "a: 4"
    group_vars/web/notes.txt: "a: 5"
    group_vars/web.yml: "c: 1"
    group_vars/db: "-> nowhere"
    group_vars/db.yaml/main.yml: "d: 1"
    group_vars/a.b: "e: 1"
    group_vars/empty.yml: "[]"
    host_vars/team/pod.yml: "f: 1"
    host_vars/w1.yml: "false"
    data.json: '{"g": 1}'

a vars plugin derives from the built-in one:
  before: *hosts
  only: "2.22"
  environment: {ANSIBLE_VARS_PLUGINS: vars_plugins, ANSIBLE_VARS_ENABLED: "host_group_vars,deeper,named"}
  files:
    deep/group_vars/web.yml: "a: '{{ size }}'"
    deep/host_vars/d1/main.yml: "b: VAULT(dummy-secret)"
    vars_plugins/named.py: *named
    vars_plugins/deeper.py: |
      from ansible.plugins.vars.host_group_vars import VarsModule as Base
      class VarsModule(Base):
          def get_vars(self, loader, path, entities, cache=True):
              return super().get_vars(loader, path + "/deep", entities)
