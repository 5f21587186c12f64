"""Users' plugins, written as people write them for Ansible, work unchanged and see the shims; nobody else does."""

from __future__ import annotations

import os
import sys
import textwrap
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.api.standard import standard_environment
from pyplay.plugins.loading.importer import shim_names

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.base.diagnostics.model import Diagnostic

FILTER = """
    from __future__ import absolute_import, division, print_function
    __metaclass__ = type

    import ansible.errors
    from ansible.errors import AnsibleError, AnsibleFilterError
    from ansible.module_utils._text import to_native, to_text
    from ansible.module_utils.six import string_types, iteritems
    from ansible.module_utils.common.collections import is_sequence, Mapping
    from ansible.plugins.filter.core import combine, FilterModule as Core
    from ansible.utils.display import Display
    from ansible.module_utils.parsing.convert_bool import boolean
    try:
        import not_there_at_all
        HAS = True
    except ImportError:
        HAS = False

    display = Display()

    def shout(value, mark='!'):
        if not isinstance(value, string_types):
            raise AnsibleFilterError('shout wants text, not %s' % to_native(type(value)))
        display.vvv('shouting')
        return value.upper() + mark

    def warned(value):
        from ansible.module_utils.common.text.converters import to_bytes
        display.warning('careful')
        return to_text(to_bytes(value))

    def merged(value, other):
        return combine(value, other, recursive=True)

    class FilterModule(object):
        def filters(self):
            return {'shout': shout, 'warned': warned, 'merged': merged, 'flag': lambda v: boolean(v, strict=False),
                    'b64encode': lambda v: 'mine', 'core': lambda v: len(Core().filters()) > 50, 'has': lambda v: HAS}
"""

TEST = """
    from ansible import errors
    def is_palindrome(value):
        if not isinstance(value, str):
            raise errors.AnsibleFilterError('no text')
        return value == value[::-1]

    class TestModule(object):
        def tests(self):
            return {'palindrome': is_palindrome}
"""

LOOKUP = """
    DOCUMENTATION = '''
    name: greet
    options:
      greeting:
        description: what to say
        default: hello
        env: [{name: GREETING}]
        vars: [{name: my_greeting}]
        ini: [{section: greet, key: greeting}]
      times: {type: int, default: 1}
      names: {type: list, elements: str}
      loud: {type: bool, default: false, aliases: [shouting]}
      size: {choices: [small, big], default: small}
      tone: {default: mild, deprecated: {why: nobody hears it, alternatives: use loud}}
      hue: {env: [{name: HUE}], deprecated: {why: as tone}}
    '''
    from ansible.errors import AnsibleError, AnsibleLookupError
    from ansible.plugins.lookup import LookupBase
    from ansible.utils.display import Display

    display = Display()

    class LookupModule(LookupBase):
        def run(self, terms, variables=None, **kwargs):
            self.set_options(var_options=variables, direct=kwargs)
            display.debug('greeting')
            found = []
            for term in terms:
                if term == 'nobody':
                    raise AnsibleLookupError('there is nobody')
                if term == 'file':
                    path = self.find_file_in_search_path(variables, 'files', 'name.txt')
                    contents, show = self._loader._get_file_contents(path)
                    term = contents.decode().strip()
                if term == 'var':
                    term = self._templar.template(variables['who'])
                text = ' '.join([self.get_option('greeting')] * self.get_option('times') + [str(term)])
                found.append(text.upper() if self.get_option('loud') else text)
            self.get_option('size')
            return found
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for kind, text in (("filter", FILTER), ("test", TEST), ("lookup", LOOKUP)):
        directory = tmp_path / f"{kind}_plugins"
        directory.mkdir()
        (directory / ("greet.py" if kind == "lookup" else "mine.py")).write_text(textwrap.dedent(text))
    (tmp_path / "files").mkdir()
    (tmp_path / "files" / "name.txt").write_text("Ann\n")
    return tmp_path


class World:
    """A templar with a project's plugins, and the warnings that it produced."""

    def __init__(self, project: Path, settings: Any = None, **variables: Any) -> None:
        settings = settings or Settings()
        self.warnings: list[Diagnostic] = []
        self.plugins = UserPlugins(settings, on_warning=self.warnings.append)
        self.plugins.add_base_directory(str(project))
        self.plugins.add_configured()
        environment = standard_environment(
            settings, filters=self.plugins.filters, tests=self.plugins.tests, lookups=self.plugins.lookups
        )
        self.templar = Templar(environment, MapScope(variables), search_path=[str(project)], basedir=str(project))

    def __call__(self, expression: str) -> Any:
        return self.templar.evaluate(expression)


@pytest.mark.parametrize(("expression", "expected"), [
    ("'a' | shout", "A!"),
    ("'a' | shout(mark='?')", "A?"),
    ("{'a': {'b': 1}} | merged({'a': {'c': 2}})", {"a": {"b": 1, "c": 2}}),
    ("'yes' | flag", True),
    ("'x' | b64encode", "mine"),
    ("'x' | ansible.builtin.b64encode", "eA=="),
    ("'x' | core", True),
    ("'x' | has", False),
    ("'anna' is palindrome", True),
    ("lookup('greet', 'Bob')", "hello Bob"),
    ("lookup('greet', 'Bob', greeting='hi', times=2)", "hi hi Bob"),
    ("lookup('greet', 'Bob', times='2')", "hello hello Bob"),
    ("lookup('greet', 'Bob', shouting=true)", "HELLO BOB"),
    ("query('greet', 'Bob', 'Ann')", ["hello Bob", "hello Ann"]),
    ("lookup('greet', 'file')", "hello Ann"),
    ("lookup('greet', 'var')", "hello world"),
])  # fmt: skip
def test_plugins_work(project: Path, expression: str, expected: Any) -> None:
    assert World(project, who=Trusted("{{ 'wor' ~ 'ld' }}"))(expression) == expected


@pytest.mark.parametrize(("expression", "message"), [
    ("42 | shout", "shout wants text"),
    ("42 is palindrome", "no text"),
    ("lookup('greet', 'nobody')", "there is nobody"),
    ("lookup('greet', 'x', size='huge')", "size"),
    ("lookup('greet', 'x', times='many')", "times"),
])  # fmt: skip
def test_errors_of_plugins_are_errors_of_the_template(project: Path, expression: str, message: str) -> None:
    with pytest.raises(TemplateError, match=message):
        World(project)(expression)


def test_options_come_from_variables_environment_and_ini(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    config = project / "ansible.cfg"
    config.write_text("[greet]\ngreeting = from ini\n")
    settings = Settings(config_file=str(config))
    assert World(project, settings)("lookup('greet', 'x')") == "from ini x"
    monkeypatch.setenv("GREETING", "from env")
    assert World(project, settings)("lookup('greet', 'x')") == "from env x"
    assert World(project, settings, my_greeting="from var")("lookup('greet', 'x')") == "from var x"


def test_display_warnings_become_diagnostics(project: Path) -> None:
    world = World(project)
    assert world("'x' | warned") == "x"
    assert [warning.message for warning in world.warnings] == ["careful"]


def test_deprecated_options_that_are_set_are_reported(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(project)
    assert world("lookup('greet', 'x')") == "hello x"
    assert not world.templar.take_notices()
    world("lookup('greet', 'x', tone='harsh')")
    monkeypatch.setenv("HUE", "red")
    world("lookup('greet', 'x')")
    assert [notice.message for notice in world.templar.take_notices()] == [
        "the option tone is deprecated: nobody hears it (instead: use loud)", "the option hue is deprecated: as tone",
    ]  # fmt: skip


def test_plugins_may_ask_for_the_variables_of_a_template(project: Path) -> None:
    importer = UserPlugins(Settings()).plugin_env().importer
    path = project / "vars.py"
    path.write_text("from ansible.template import generate_ansible_template_vars as made\n")
    found = importer.load(str(path), "vars").made("name.txt", str(project / "files" / "name.txt"), "/there")
    assert (found["template_path"], found["template_destpath"]) == ("name.txt", "/there")
    assert found["ansible_managed"] == "Ansible managed"


def test_nothing_is_left_in_sys_modules(project: Path) -> None:
    before = {name for name in sys.modules if name.partition(".")[0] in {"ansible", "ansible_collections"}}
    World(project)("'a' | shout")
    after = {name for name in sys.modules if name.partition(".")[0] in {"ansible", "ansible_collections"}}
    assert after == before


def test_lookups_are_loaded_when_first_called(project: Path) -> None:
    (project / "lookup_plugins" / "broken.py").write_text("1/0\n")
    world = World(project)
    assert world("lookup('greet', 'x')") == "hello x"
    with pytest.raises(TemplateError, match="division by zero"):
        world("lookup('broken', 'x')")


def test_a_broken_file_is_a_warning_with_its_location(project: Path) -> None:
    path = project / "filter_plugins" / "aaa.py"
    path.write_text("import os\n\nfrom ansible.nothing import x\n")
    (project / "filter_plugins" / "bbb.py").write_text("def f(:\n")
    (project / "filter_plugins" / "ccc.py").write_text("x = 1\n")
    world = World(project)
    assert world("'a' | shout") == "A!"
    assert [(str(w.origin), w.code) for w in world.warnings] == [
        (f"{path}:3", "broken-plugin"),
        (f"{project}/filter_plugins/bbb.py:1", "broken-plugin"),
        (f"{project}/filter_plugins/ccc.py", "broken-plugin"),
    ]
    assert "Skipping filter plugin 'aaa': " in world.warnings[0].message
    assert "ansible.nothing" in world.warnings[0].message


def test_roles_may_be_added_while_running(project: Path) -> None:
    role = project / "roles" / "r" / "filter_plugins"
    role.mkdir(parents=True)
    (role / "more.py").write_text(
        "class FilterModule:\n    def filters(self):\n        return {'late': lambda v: 'late ' + v}\n"
    )
    world = World(project)
    with pytest.raises(TemplateError):
        world("'x' | late")
    world.plugins.add_base_directory(str(project / "roles" / "r"))
    assert world("'x' | late") == "late x"


def test_the_first_directory_wins_and_settings_come_last(
    project: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    other = tmp_path_factory.mktemp("other")
    (other / "x.py").write_text(
        "class FilterModule:\n    def filters(self):\n        return {'shout': len, 'size': len}\n"
    )
    world = World(project, Settings(filter_plugins=(str(other),), test_plugins=(), lookup_plugins=()))
    assert world("'abc' | shout") == "ABC!"
    assert world("'abc' | size") == 3


def test_a_setting_includes_two_levels_of_subdirectories(project: Path) -> None:
    for folder, names in {"own": "a", "own/x": "ab", "own/x/y": "bc", "own/x/y/z": "z"}.items():
        (project / folder).mkdir()
        filters = f"dict.fromkeys({names!r}, lambda _: {folder!r})"
        (project / folder / f"{names}.py").write_text(f"class FilterModule:\n    def filters(self): return {filters}\n")
    world = World(project, Settings(filter_plugins=(f"{project}/own",), test_plugins=(), lookup_plugins=()))
    assert world("[1 | a, 1 | b, 1 | c, 'z' is filter]") == ["own/x", "own/x", "own/x/y", False]


def test_module_utils_and_collections_of_the_user(project: Path) -> None:
    (project / "module_utils").mkdir()
    (project / "module_utils" / "mine.py").write_text(
        "from ansible.module_utils.six import PY3\nNAME = 'utils' if PY3 else ''\n"
    )
    collection = project / "collections" / "ansible_collections" / "acme" / "tools" / "plugins" / "module_utils"
    collection.mkdir(parents=True)
    (collection / "helper.py").write_text("from ansible.errors import AnsibleError\nfrom .other import WORD\n")
    (collection / "other.py").write_text("WORD = 'collection'\n")
    (project / "filter_plugins" / "uses.py").write_text(
        "from ansible.module_utils.mine import NAME\n"
        "from ansible_collections.acme.tools.plugins.module_utils.helper import WORD\n"
        "import ansible_collections.acme.tools.plugins.module_utils.other as other\n"
        "class FilterModule:\n    def filters(self):\n        return {'names': lambda v: [NAME, WORD, other.WORD]}\n"
    )
    settings = Settings(
        collections_path=(str(project / "collections"),),
        collections_scan_sys_path=False,
        collections_on_ansible_version_mismatch="ignore",
        compatible_version="2.21.5",
    )
    assert World(project, settings)("1 | names") == ["utils", "collection", "collection"]


def test_undefined_arguments_reach_only_those_that_want_them(project: Path) -> None:
    (project / "filter_plugins" / "marks.py").write_text(
        "from ansible.template import accept_args_markers\n"
        "from jinja2.runtime import Undefined\n"
        "@accept_args_markers\n"
        "def there(v):\n    return not isinstance(v, Undefined)\n"
        "class FilterModule:\n    def filters(self):\n        return {'there': there}\n"
    )
    world = World(project)
    assert world("nope | there") is False
    with pytest.raises(TemplateError):
        world("nope | shout")


def test_every_shim_can_be_imported(project: Path) -> None:

    importer = UserPlugins(load_settings({"HOME": "/root"}, os.sep)).plugin_env().importer
    assert all(importer.module(name).__name__ == name for name in shim_names())
    path = project / "all.py"
    path.write_text(
        "from ansible import constants as C\n"
        "import ansible.module_utils.six.moves.urllib.parse as parse\n"
        "from ansible.module_utils.six.moves import range, zip_longest\n"
        "from ansible.module_utils.six.moves.urllib.parse import quote\n"
        "from ansible.plugins.loader import lookup_loader\n"
        "from ansible.module_utils.compat.version import LooseVersion\n"
        "from ansible.errors import *\n"
        "RESULT = (C.DEFAULT_TIMEOUT, parse.quote(' '), LooseVersion('1.10') > LooseVersion('1.9'), AnsibleError)\n"
    )
    module = importer.load(str(path), "all")
    assert module.RESULT[:3] == (10, "%20", True)


def test_each_run_has_its_own_copy_of_a_shim() -> None:
    first, second = (UserPlugins(Settings(), verbosity=level).plugin_env().importer for level in (1, 2))
    first.module("ansible.plugins.lookup").LookupBase = None
    assert second.module("ansible.plugins.lookup").LookupBase is not None
    assert [one.module("ansible.utils.display").Display().verbosity for one in (first, second)] == [1, 2]
    assert not hasattr(UserPlugins(Settings()).plugin_env().importer.module("ansible.utils"), "display")


def lookup_file(project: Path, name: str, text: str) -> None:
    (project / "lookup_plugins" / f"{name}.py").write_text(textwrap.dedent(text))


KINDS_OF_TERMS = """
    from ansible.plugins.lookup import LookupBase
    class LookupModule(LookupBase):
        {mark} = True
        def run(self, terms, variables=None, **kwargs):
            return [type(term).__name__ for term in [*terms, *kwargs.values()]]
"""


@pytest.mark.parametrize("mark", ["accept_args_markers", "accept_lazy_markers"])
def test_lookups_that_take_undefined_values_get_them(project: Path, mark: str) -> None:
    lookup_file(project, "kinds", KINDS_OF_TERMS.format(mark=mark))
    lookup_file(project, "plain", KINDS_OF_TERMS.format(mark="other"))
    world = World(project)
    assert world("query('kinds', nope, 1, a=nope.b)") == ["Undefined", "int", "Undefined"]
    assert world("query('plain', nope, 1) | default('d')") == "d"
    assert world("query('plain', 1, a=nope) | default('d')") == "d"


def test_options_of_a_lookup_may_have_any_name(project: Path) -> None:
    lookup_file(
        project,
        "odd",
        """
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, names, variables=None, **kwargs):
                return [names, kwargs]
        """,
    )
    assert World(project)("query('odd', 1, terms=2, call=3, path=4)") == [[1], {"terms": 2, "call": 3, "path": 4}]


READERS = """
    def identity(value): return value
    def kinds(value): return [type(member).__name__ for member in value]
    def first(value): return value[0]
    def last(value): return value[-1]
    def keys(value): return sorted(value)
    def values(value): return list(value.values())
    def got(value): return value.get('b')
    def deep(value): return value['c']['d'][1]
    class FilterModule:
        def filters(self):
            return {'r_' + f.__name__: f for f in (identity, kinds, first, last, keys, values, got, deep)}
"""


@pytest.mark.parametrize(("expression", "expected"), [
    ("[1, nope] | r_kinds | default('d')", "d"),
    ("[1, nope] | r_first | default('d')", 1),
    ("[1, nope] | r_last | default('d')", "d"),
    ("{'a': 1, 'b': nope} | r_keys | default('d')", ["a", "b"]),
    ("{'a': 1, 'b': nope} | r_values | default('d')", "d"),
    ("{'a': 1, 'b': nope} | r_got | default('d')", "d"),
    ("{'c': {'d': [nope, 2]}} | r_deep | default('d')", 2),
    ("{'c': {'d': [2, nope]}} | r_deep | default('d')", "d"),
    ("([1, nope] | r_identity)[0]", 1),
])  # fmt: skip
def test_filters_of_users_fail_with_the_undefined_members_that_they_read(
    project: Path, expression: str, expected: Any
) -> None:
    (project / "filter_plugins" / "readers.py").write_text(textwrap.dedent(READERS))
    assert World(project)(expression) == expected


def test_terms_keep_the_trust_that_they_came_with(project: Path) -> None:
    lookup_file(
        project,
        "same",
        """
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **kwargs):
                return [*terms, 'made here']
        """,
    )
    found = World(project, mine=Trusted("mine"))("query('same', mine)")
    assert [type(text) for text in found] == [Trusted, str]


def test_dataclasses_with_postponed_annotations_load(project: Path) -> None:
    (project / "filter_plugins" / "data.py").write_text(
        "from __future__ import annotations\n"
        "import dataclasses, typing\n"
        "@dataclasses.dataclass\n"
        "class Point:\n    x: int\n    y: typing.ClassVar[int] = 2\n    z: dataclasses.InitVar[int] = 3\n"
        "class FilterModule:\n    def filters(self):\n        return {'point': lambda v: dataclasses.asdict(Point(v))}\n"
    )
    assert World(project)("1 | point") == {"x": 1}


MOVES = ("error", "parse", "request", "response", "robotparser")


@pytest.mark.parametrize("line", [
    *(f"from ansible.module_utils.six.moves.urllib import {name} as it" for name in MOVES),
    *(f"import ansible.module_utils.six.moves.urllib.{name} as it" for name in MOVES),
    "import ansible.module_utils.six.moves.urllib as it",
    "from ansible.module_utils.six.moves import urllib as it",
    "from ansible.module_utils.six.moves import configparser as it",
    "from ansible.plugins.inventory import AnsibleError as it",
    "from ansible.plugins.callback import CallbackBase as it",
    "from ansible.parsing.vault import EncryptedString as it",
    "from ansible.module_utils.datatag import native_type_name as it",
    "from ansible.utils.vars import transform_to_native_types as it",
])  # fmt: skip
def test_imports_of_collection_plugins_are_available(project: Path, line: str) -> None:
    path = project / "imports.py"
    path.write_text(f"{line}\n")
    assert UserPlugins(Settings()).plugin_env().importer.load(str(path), "imports").it


DOCUMENTED = """
    DOCUMENTATION = '''
    name: asks
    extends_documentation_fragment: [acme.tools.base, acme.tools.base.plugins]
    options:
      own: {type: int, default: 1}
      strict: {type: bool, default: true}
    '''
    from ansible import constants as C
    from ansible.plugins.lookup import LookupBase
    from ansible.plugins.loader import lookup_loader, filter_loader, module_loader, action_loader
    class LookupModule(LookupBase):
        def __init__(self, loader=None, templar=None, **kwargs):
            assert self.get_option('own') == 1
            super().__init__(loader, templar, **kwargs)
        def run(self, terms, variables=None, **kwargs):
            self.set_options(var_options=variables, direct=kwargs)
            where = lookup_loader.find_plugin_with_context('acme.tools.asks')
            lookup_loader.get('acme.tools.asks', class_only=True)
            defined = C.config.get_configuration_definitions('lookup', where.plugin_resolved_name)
            value, origin = C.config.get_config_value_and_origin(
                'url', None, 'lookup', where.plugin_resolved_name, None, variables=variables)
            return [self.get_options(), sorted(defined), value, origin, where.resolved,
                    lookup_loader.get('env', self._loader, self._templar).run(['NOPE_ZZ']),
                    filter_loader.get('upper') is None, lookup_loader.get('nope', loader=self._loader),
                    [bool(module_loader.find_plugin(name)) for name in ('ping', 'acme.tools.mod', 'nope', 'a.b.c')]]
"""
FRAGMENT = """
    class ModuleDocFragment:
        DOCUMENTATION = '''
        options:
          url: {type: str, default: 'http://here'}
          retries: {type: int, default: 3}
        '''
        PLUGINS = '''
        options:
          url: {vars: [{name: my_url}]}
        '''
"""


@pytest.fixture
def collection(project: Path) -> Settings:
    """Return settings with a collection whose lookup asks for its options and for other plugins."""
    plugins = project / "collections" / "ansible_collections" / "acme" / "tools" / "plugins"
    for kind, name, text in (
        ("lookup", "asks", DOCUMENTED), ("doc_fragments", "base", FRAGMENT), ("modules", "mod", "x = 1\n"),
    ):  # fmt: skip
        (plugins / kind).mkdir(parents=True)
        (plugins / kind / f"{name}.py").write_text(textwrap.dedent(text))
    return Settings(
        config_file=None,
        collections_path=(str(project / "collections"),),
        collections_scan_sys_path=False,
        collections_on_ansible_version_mismatch="ignore",
        compatible_version="2.21.5",
    )


def test_lookups_have_the_options_of_their_fragments_and_ask_for_plugins(project: Path, collection: Settings) -> None:
    found = World(project, collection, my_url="http://there")("query('acme.tools.asks', retries='7')")
    assert found == [
        {"url": "http://there", "retries": 7, "own": 1, "strict": True}, ["own", "retries", "strict", "url"],
        "http://there", "var: my_url", True, [""], True, None, [True, True, False, False],
    ]  # fmt: skip
    assert World(project, collection)("query('acme.tools.asks')")[0]["url"] == "http://here"


def test_all_options_are_validated_before_a_lookup_continues(project: Path, collection: Settings) -> None:
    with pytest.raises(TemplateError, match="retries"):
        World(project, collection)("query('acme.tools.asks', retries='many')")
    assert World(project, collection)("query('acme.tools.asks', strict='maybe')")[0]["strict"] is False


@pytest.mark.parametrize(("expression", "expected"), [
    ("lookup('config', 'url', plugin_type='lookup', plugin_name='acme.tools.asks')", "http://there"),
    ("lookup('config', 'retries', plugin_type='lookup', plugin_name='acme.tools.asks')", 3),
    ("query('config', 'url', plugin_type='lookup', plugin_name='acme.tools.asks', show_origin=true)",
     [["http://there", "var: my_url"]]),
    ("query('config', 'nope', plugin_type='lookup', plugin_name='acme.tools.asks', on_missing='skip')", []),
])  # fmt: skip
def test_the_lookup_config_knows_the_options_of_lookups(
    project: Path, collection: Settings, expression: str, expected: Any
) -> None:
    settings = load_settings({"HOME": "/root", "ANSIBLE_COLLECTIONS_PATH": collection.collections_path[0]}, os.sep)
    assert World(project, settings, my_url="http://there")(expression) == expected


def test_options_from_undefined_variables_fail_when_they_are_read(project: Path, collection: Settings) -> None:
    lookup_file(
        project,
        "some",
        """
        DOCUMENTATION = '''
        name: some
        options:
          one: {vars: [{name: my_one}]}
          two: {default: 2}
        '''
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **kwargs):
                self.set_options(var_options=variables, direct=kwargs)
                return [self.get_option(term) for term in terms]
        """,
    )
    world = World(project, collection, my_one=Trusted("{{ nope }}"))
    assert world("query('some', 'two')") == [2]
    assert world("query('some', 'one') | default('d')") == "d"


def test_lookups_reach_the_tests_of_templates(project: Path) -> None:
    lookup_file(
        project,
        "ask",
        """
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **kwargs):
                return [self._templar.environment.tests[term](2) for term in terms]
        """,
    )
    assert World(project)("query('ask', 'even', 'odd', 'number')") == [True, False, True]


@pytest.mark.parametrize("line", ["import importlib", "from importlib import import_module", "import importlib.util"])
def test_plugins_import_modules_by_name(project: Path, collection: Settings, line: str) -> None:
    utils = project / "collections" / "ansible_collections" / "acme" / "tools" / "plugins" / "module_utils"
    utils.mkdir()
    (utils / "word.py").write_text("from ansible.errors import AnsibleError\nWORD = 'found'\n")
    call = "import_module" if "from" in line else "importlib.import_module"
    (project / "filter_plugins" / "late.py").write_text(
        f"{line}\n"
        f"def late(name): return {call}('ansible_collections.' + name).__name__\n"
        f"def place(name): return {call}('ansible_collections.' + name).__file__\n"
        f"def other(name): return {call}(name).__name__\n"
        "class FilterModule:\n    def filters(self): return {'late': late, 'place': place, 'other': other}\n"
    )
    world = World(project, collection)
    assert world("'acme.tools.plugins.module_utils.word' | late").endswith(".word")
    assert world("'acme.tools' | place").startswith(str(project / "collections"))
    assert world("'json.decoder' | other") == "json.decoder"
    assert "ansible_collections.acme.tools" not in sys.modules


def test_a_module_may_put_another_in_its_place(project: Path) -> None:
    path = project / "jar.py"
    path.write_text("from ansible.module_utils.six.moves.http_cookiejar import CookieJar\n")
    assert UserPlugins(Settings()).plugin_env().importer.load(str(path), "jar").CookieJar.__module__ == "http.cookiejar"


AS_PYTHON = """
import importlib, importlib.resources, importlib.util, inspect, pickle, pkgutil, sys, typing
from ansible_collections.a.b.plugins.module_utils.both import KIND
from ansible_collections.a.b.plugins.module_utils.package import *

PACKAGE = "ansible_collections.a.b.plugins.module_utils.package"

class First:
    other: "Second"

class Second:
    pass

def check(_):
    assert (KIND, sub.VALUE) == ("package", 1)
    assert sys.modules[__name__].First is First is type(pickle.loads(pickle.dumps(First())))
    assert "other" in inspect.getsource(First)
    assert typing.get_type_hints(First) == {"other": Second}
    assert [each.name for each in pkgutil.iter_modules(importlib.import_module(PACKAGE).__path__)] == ["sub"]
    assert pkgutil.get_data(PACKAGE, "data") == importlib.resources.files(PACKAGE).joinpath("data").read_bytes()
    assert importlib.util.find_spec(PACKAGE + ".missing") is None
    return "as Python"

class FilterModule:
    def filters(self):
        return {"check": check}
"""


@pytest.mark.long
@pytest.mark.parametrize("name", ["a.b.check", "check"])
def test_a_plugin_is_a_module_like_any_other(pyplay, name: str) -> None:
    files = {
        "filter/check.py": AS_PYTHON,
        "module_utils/both.py": "KIND = 'file'",
        "module_utils/both/__init__.py": "KIND = 'package'",
        "module_utils/package/__init__.py": "__all__ = ['sub']",
        "module_utils/package/sub.py": "VALUE = 1",
        "module_utils/package/data": "text",
    }
    pyplay.write({f"collections/ansible_collections/a/b/plugins/{path}": text for path, text in files.items()})
    pyplay.write({"filter_plugins/check.py": AS_PYTHON})
    done = pyplay.play(f"- debug: {{msg: '{{{{ 1 | {name} }}}}'}}")
    assert '"msg": "as Python"' in done.out, done
