"""The Ansible modules that plugins may import, and their members."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any

import yaml

from pyplay.config.settings import Settings
from pyplay.plugins.api import errors, inventory_base, loaders, lookup_base, text, values, vaults
from pyplay.plugins.api.base_table import BASE_MODULES, json_members
from pyplay.plugins.api.callback_base import CallbackBase
from pyplay.plugins.api.config import PluginConfig
from pyplay.plugins.api.constants import constants, with_core_prefixes
from pyplay.plugins.api.display import display_class, text_width
from pyplay.plugins.api.helpers import SemanticVersion, is_subpath
from pyplay.plugins.api.members import Group
from pyplay.plugins.api.plugin_options import ensure_type
from pyplay.plugins.api.task_table import task_modules
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.api.variables import HostVars, HostVarsVars
from pyplay.source import splitter
from pyplay.source.prefixes import BUILTIN_PREFIX, short_name
from pyplay.source.vault import VaultText
from pyplay.templating.file_variables import file_variables
from pyplay.templating.filters import passwords
from pyplay.templating.filters.registry import FILTERS
from pyplay.templating.filters.yaml_dump import Dumper
from pyplay.templating.lookups.registry import LOOKUPS
from pyplay.templating.marks import lazy
from pyplay.templating.scope import MapScope
from pyplay.templating.tests.registry import TESTS
from pyplay.templating.undefined import Undefined

if TYPE_CHECKING:
    from pyplay.diagnostics.model import Diagnostic

Contents = Callable[[], Mapping[str, Any]]
_AS_ON_HOSTS = (
    "common.collections", "common.dict_transformations", "common.process", "compat.version", "parsing.convert_bool",
    "urls",
)  # fmt: skip
"""The `module_utils` that many plugins use. They are imported as part of pyplay, so their bytecode is cached."""


def _public(module: Any) -> Mapping[str, Any]:
    return {name: getattr(module, name) for name in dir(module) if not name.startswith("_")}


def _shipped(name: str) -> Mapping[str, Any]:
    return _public(text.shipped(name))


def _pick(module: Any, *names: str) -> Mapping[str, Any]:
    return {name: getattr(module, name) for name in names}


class FilterModule:
    """All built-in filters, in the form of ansible-core's filter plugins."""

    def filters(self) -> dict[str, Any]:
        """Return the filters by name."""
        return dict(FILTERS)


class TestModule:
    """All built-in tests, in the form of ansible-core's test plugins."""

    __test__ = False

    def tests(self) -> dict[str, Any]:
        """Return the tests by name."""
        return dict(TESTS)


def _filters() -> Mapping[str, Any]:
    return {
        **FILTERS,
        "FilterModule": FilterModule,
        "to_bool": partial(values.boolean, strict=False),
        "get_hash": FILTERS["hash"],
        "get_encrypted_password": FILTERS["password_hash"],
        "dict_to_list_of_dict_key_value_elements": FILTERS["dict2items"],
        "list_of_dict_key_value_elements_to_dict": FILTERS["items2dict"],
        "randomize_list": FILTERS["shuffle"],
        "do_vault": FILTERS["vault"],
        "do_unvault": FILTERS["unvault"],
        "logarithm": FILTERS["log"],
        "power": FILTERS["pow"],
        "inversepower": FILTERS["root"],
        "split_url": FILTERS["urlsplit"],
    }


def _tests() -> Mapping[str, Any]:
    return {**TESTS, "TestModule": TestModule, "version_compare": TESTS["version"]}


class _BuiltinFinder:
    """Finds built-in plugins, for plugins that are loaded outside a run."""

    def function(self, kind: str, name: str) -> Callable[..., Any] | None:
        """Return the filter, test or lookup `name`, or None if there is none."""
        return _BY_KIND[kind].get(name.rpartition(".")[2])

    def names(self, kind: str) -> Iterator[str]:
        """Return the names of the built-in plugins of `kind`."""
        yield from _BY_KIND.get(kind, ())

    def locate(self, kind: str, name: str, collections: Sequence[str]) -> tuple[str, str] | None:
        """Return the full name and a nominal file of the plugin `name` of `kind`, or None if there is none."""
        del collections
        short = short_name(name)
        return (BUILTIN_PREFIX + short, f"{kind}/{short}.py") if short in _BY_KIND.get(kind, ()) else None


_BY_KIND: Mapping[str, Mapping[str, Any]] = {"filter": FILTERS, "test": TESTS, "lookup": LOOKUPS}


class _TextDumper(Dumper):
    """The class that plugins import as `AnsibleDumper`."""

    vaults = "keep_encrypted"


def _template_vars(
    settings: Any, path: str, fullpath: str | None = None, dest_path: str | None = None, **_: Any
) -> Any:
    """`generate_ansible_template_vars`: the variables that a template file sees."""
    return dict(file_variables(fullpath or path, path, dest_path, MapScope({}), settings or Settings()))


def contents_table(
    settings: Any = None,
    on_warning: Callable[[Diagnostic], None] | None = None,
    verbosity: int = 0,
    *,
    config: PluginConfig | None = None,
    finder: loaders.PluginFinder | None = None,
) -> dict[str, Contents]:
    """Return a table that maps each `ansible.*` module name to a function that returns the module's members."""
    Display = display_class(on_warning or (lambda _: None), verbosity)  # noqa: N806  # a class

    def members(**contents: Any) -> Contents:
        return lambda: contents

    tasks = task_modules()
    digests = partial(_pick, values, "secure_hash", "secure_hash_s", "md5", "md5s")
    converters = members(**_public(text.converters), json_loads=json.loads, to_json=FILTERS["to_json"])
    unsafe = members(
        wrap_var=values.wrap_var, AnsibleUnsafe=str, AnsibleUnsafeText=str, AnsibleUnsafeBytes=bytes,
        to_unsafe_text=_unsafe_text, to_unsafe_bytes=text.to_bytes, NativeJinjaUnsafeText=str,
    )  # fmt: skip
    dumper = members(AnsibleDumper=_TextDumper)
    template_vars = partial(_template_vars, settings)
    templates = members(
        Templar=PluginTemplar,
        generate_ansible_template_vars=template_vars,
        trust_as_template=values.trust_as_template,
        is_trusted_as_template=values.is_trusted_as_template,
        accept_args_markers=lazy,
        accept_lazy_markers=lazy,
        AnsibleUndefined=_undefined(),
    )

    def release() -> Mapping[str, Any]:
        return {"__version__": getattr(settings, "compatible_version", Settings().compatible_version)}

    return {
        **BASE_MODULES,
        "ansible": release,
        "ansible._internal._yaml._dumper": dumper,
        "ansible._internal._yaml._loader": members(AnsibleLoader=yaml.SafeLoader),
        "ansible._internal._templating._template_vars": members(generate_ansible_template_vars=template_vars),
        "ansible.context": members(CLIARGS={"verbosity": verbosity}),
        "ansible.constants": partial(constants, config or PluginConfig(settings)),
        **tasks,
        "ansible.plugins.action": lambda: {
            **tasks["ansible.plugins.action"](),
            **_public(errors),
            "display": Display(),
        },
        "ansible.config.manager": members(ensure_type=ensure_type),
        "ansible.errors": partial(_public, errors),
        **{f"ansible.module_utils.{name}": partial(_shipped, name) for name in _AS_ON_HOSTS},
        "ansible.module_utils._text": converters,
        "ansible.module_utils.ansible_release": release,
        "ansible.module_utils.basic": lambda: {
            **_pick(values, "missing_required_lib", "boolean"),
            **_pick(text.shipped("common.collections"), "is_iterable"),
            **_pick(text.shipped("common.process"), "get_bin_path"),
            **converters(),
        },
        "ansible.module_utils.common._collections_compat": lambda: _public(__import__("collections.abc").abc),
        "ansible.module_utils.common.json": lambda: {"json_dump": FILTERS["to_json"], **json_members()},
        "ansible.module_utils.common.text.converters": converters,
        "ansible.module_utils.common.text.formatters": members(
            bytes_to_human=FILTERS["human_readable"], human_to_bytes=FILTERS["human_to_bytes"]
        ),
        "ansible.module_utils.common.yaml": members(
            HAS_YAML=True,
            yaml_load=yaml.safe_load,
            yaml_load_all=yaml.safe_load_all,
            yaml_dump=yaml.safe_dump,
        ),
        "ansible.module_utils.datatag": partial(_pick, values, "native_type_name"),
        "ansible.module_utils.six": lambda: {
            **_shipped("six"),
            **_pick(text.shipped("common.collections"), "is_iterable"),
        },
        "ansible.module_utils.six.moves": _moves,
        "ansible.module_utils.six.moves.urllib": members(),
        "ansible.module_utils.six.moves.urllib.error": lambda: _public(__import__("urllib.error").error),
        "ansible.module_utils.six.moves.urllib.parse": lambda: _public(__import__("urllib.parse").parse),
        "ansible.module_utils.six.moves.urllib.request": lambda: _public(__import__("urllib.request").request),
        "ansible.parsing.dataloader": members(DataLoader=lookup_base.DataLoader),
        "ansible.parsing.splitter": _splitter,
        "ansible.parsing.utils.addresses": lambda: {"parse_address": inventory_base.parse_address},
        "ansible.parsing.vault": vaults.contents,
        "ansible.parsing.yaml.dumper": dumper,
        "ansible.parsing.yaml.loader": members(AnsibleLoader=yaml.SafeLoader),
        "ansible.parsing.yaml.objects": members(
            AnsibleUnicode=str, AnsibleSequence=list, AnsibleMapping=dict, AnsibleVaultEncryptedUnicode=VaultText
        ),
        "ansible.plugins": members(AnsiblePlugin=lookup_base.AnsiblePlugin),
        "ansible.plugins.callback": members(CallbackBase=CallbackBase),
        "ansible.plugins.filter": members(),
        "ansible.plugins.filter.core": _filters,
        "ansible.plugins.filter.encryption": _filters,
        "ansible.plugins.filter.mathstuff": _filters,
        "ansible.plugins.filter.urls": _filters,
        "ansible.plugins.filter.urlsplit": _filters,
        "ansible.inventory": members(),
        "ansible.inventory.data": lambda: {"InventoryData": inventory_base.InventoryData},
        "ansible.inventory.group": lambda: {"to_safe_group_name": inventory_base.to_safe_group_name, "Group": Group},
        "ansible.inventory.helpers": members(),
        "ansible.inventory.manager": lambda: {"InventoryData": inventory_base.InventoryData},
        "ansible.plugins.inventory": inventory_base.contents,
        "ansible.plugins.loader": partial(loaders.contents, finder or _BuiltinFinder()),
        "ansible.plugins.lookup": members(
            LookupBase=lookup_base.LookupBase,
            AnsiblePlugin=lookup_base.AnsiblePlugin,
            AnsibleFileNotFound=errors.AnsibleFileNotFound,
            Display=Display,
            display=Display(),
        ),
        **{f"ansible.plugins.lookup.{name}": partial(_builtin_lookup, name) for name in LOOKUPS},
        "ansible.plugins.test": members(),
        "ansible.plugins.test.core": _tests,
        "ansible.plugins.test.files": _tests,
        "ansible.plugins.test.mathstuff": _tests,
        "ansible.plugins.test.uri": _tests,
        "ansible.release": release,
        "ansible.template": templates,
        "ansible.utils.cmd_functions": members(run_cmd=values.run_cmd),
        "ansible.utils.collection_loader": members(),
        "ansible.utils.display": members(Display=Display, get_text_width=text_width),
        "ansible.utils.encrypt": members(
            random_salt=lambda length=8: passwords.new_salt(length),
            do_encrypt=_do_encrypt,
            random_password=_random_password,
        ),
        "ansible.utils.fqcn": members(add_internal_fqcns=with_core_prefixes),
        "ansible.utils.hashing": lambda: {
            **digests(),
            "checksum": values.secure_hash,
            "checksum_s": values.secure_hash_s,
        },
        "ansible.utils.listify": partial(_pick, values, "listify_lookup_plugin_terms"),
        "ansible.utils.path": lambda: {
            **_pick(values, "unfrackpath", "makedirs_safe"),
            "basedir": os.path.dirname,
            "is_subpath": is_subpath,
        },
        "ansible.utils.version": members(SemanticVersion=SemanticVersion),
        "ansible.vars.hostvars": members(HostVars=HostVars, HostVarsVars=HostVarsVars),
        "ansible.utils.unsafe_proxy": unsafe,
        "ansible.utils.vars": lambda: {
            **_pick(values, "merge_hash", "combine_vars", "isidentifier", "validate_variable_name", "get_unique_id"),
            "transform_to_native_types": values.transform_to_native_types,
        },
    }


def _builtin_lookup(name: str) -> Mapping[str, Any]:
    class LookupModule(lookup_base.LookupBase):
        def run(self, terms: Any, variables: Any = None, **kwargs: Any) -> list[Any]:
            return loaders.LookupObject(LOOKUPS[name], self._call).run(terms, variables, **kwargs)

    return {"LookupModule": LookupModule}


def _moves() -> Mapping[str, Any]:
    moves = text.shipped("six.moves")
    return {**vars(moves), "__getattr__": partial(getattr, moves)}


def _unsafe_text(*args: Any, **named: Any) -> Any:
    return values.wrap_var(text.to_text(*args, **named))


def _undefined() -> type:
    return Undefined


def _splitter() -> Mapping[str, Any]:
    return _pick(splitter, "split_args", "parse_kv", "unquote")


def _do_encrypt(
    result: str, encrypt: str, salt_size: int | None = None, salt: str | None = None, ident: str | None = None
) -> str:
    return passwords.password_hash(result, encrypt, salt, salt_size, ident=ident)


def _random_password(length: int = 20, chars: str | None = None, seed: Any = None) -> str:
    from pyplay.templating.lookups.password import PasswordSpec, make_password  # noqa: PLC0415

    spec = PasswordSpec(length, seed=None if seed is None else str(seed))
    return make_password(spec if chars is None else PasswordSpec(length, (chars,), seed=spec.seed))
