"""Validate a module's arguments against its OPTIONS table. This runs both on hosts and on the controller.

A table is literal data with these keys:

- `options`: {name: option}; see below.
- `mutually_exclusive`, `required_together`, `required_one_of`: lists of lists of names.
- `required_if`: a list of [name, value, names]. With True as a fourth item, one of the names is enough.
- `required_by`: {name: [names]}.
- `file_options`: true adds the common `FILE_OPTIONS`, such as owner, group and mode.
- `old`: what the setting `compat` changes. Its `options` are merged into the table's, and its other keys replace
  those of the table.

An option has these keys:

- `type`: one of `CONVERTERS`; `str` by default. For a list, `elements` is the type of its items.
- `required`, `default`, `choices`, `aliases`, `doc`.
- `env`: an environment variable that takes precedence over `default`.
- `options`: the sub-options of a dictionary. Rules such as `required_if` can be put next to this key.
- `no_log`: the value is a secret, and is masked wherever it appears in the result.
- `hidden`: the value is left out of the arguments shown in the result, because it may be long.
- `nullable`: null is a real value.
- `null_counts`: null stays null for `raw`, is empty for `str` and `path`, and is an error for other types.
- `blank_unset`: "" also counts as not given, because playbooks pass it with that meaning.
- `blank_false`: null and "" are false, as for the booleans that ansible-core's action plugins read.

Otherwise, an option that is null counts as not given. ansible-core does that only for options without a default or
choices, so the others get a warning. So does a null that switches a default off.
"""

import os

from pyplay.remote.module_utils import no_log, rules
from pyplay.remote.module_utils.core_version import COMPAT_NOTE

UNKNOWN = "Unsupported parameters"
"""The start of the message about an unknown option."""

FILE_OPTIONS = {
    "owner": {"type": "str", "doc": "The file's owner, by name or id."},
    "group": {"type": "str", "doc": "The file's group, by name or id."},
    "mode": {
        "type": "raw",
        "blank_unset": True,
        "doc": "Permissions: octal digits in quotes ('0644') or symbolic (u=rw,g=r).",
    },
    "attributes": {"type": "str", "aliases": ["attr"], "doc": "File flags in chattr's syntax (+i, =A)."},
    "seuser": {"type": "str", "doc": "User part of the SELinux context; _default uses the policy's value."},
    "serole": {"type": "str", "doc": "Role part of the SELinux context; _default uses the policy's value."},
    "setype": {"type": "str", "doc": "Type part of the SELinux context; _default uses the policy's value."},
    "selevel": {"type": "str", "doc": "Level part of the SELinux context; _default uses the policy's value."},
    "unsafe_writes": {
        "type": "bool",
        "default": False,
        "env": "ANSIBLE_UNSAFE_WRITES",
        "doc": "Write in place if the file cannot be replaced atomically, such as a bind mount in a container.",
    },
}


class Fault:
    """One error in the arguments. `option` is the dotted name of the option, or "" if no single option is to blame."""

    __slots__ = ("code", "help", "message", "option")

    def __init__(self, code: str, option: str, message: str, help: str = "") -> None:  # noqa: A002  # like Diagnostic
        """Store the fields."""
        self.code = code
        self.option = option
        self.message = message
        self.help = help

    def __str__(self) -> str:
        return "%s (%s)" % (self.message, self.help) if self.help else self.message

    def __repr__(self) -> str:
        return "Fault(%r, %r, %r, %r)" % (self.code, self.option, self.message, self.help)


class ConversionError(ValueError):
    """A value does not fit the type that an option declares."""


def to_bool(value: object) -> bool:
    """Convert a boolean, 0, 1, or one of the words yes/no, on/off, true/false, y/n and t/f in any case."""
    if isinstance(value, bool):
        return value
    text = str(value).strip().lower() if isinstance(value, (str, int, float)) else None
    if text in rules.STRINGS_TRUE or value == 1:
        return True
    if text in rules.STRINGS_FALSE or value == 0:
        return False
    raise ConversionError("%r is neither true nor false" % (value,))


def _is_number(text: str) -> bool:
    digits = text[1:] if text[:1] in ("-", "+") else text
    return digits.isdecimal()


def to_int(value: object) -> int:
    """Convert a number or a string to an integer. 3.0 is accepted, but 3.5 is not. A boolean stays, as in Ansible."""
    if isinstance(value, int):
        return value
    try:
        if isinstance(value, str):
            return int(value) if _is_number(value.strip()) else _exact_int(float(value), value)
        if isinstance(value, float):
            return _exact_int(value, value)
    except (ValueError, OverflowError):
        pass
    raise ConversionError("%r is not an integer" % (value,))


def _exact_int(number: float, value: object) -> int:
    if number != int(number):
        raise ConversionError("%r is not an integer" % (value,))
    return int(number)


def to_float(value: object) -> float:
    """Convert a number or a string to a float."""
    if isinstance(value, float):
        return value
    if isinstance(value, (int, str)):
        try:
            return float(value)
        except ValueError:
            pass
    raise ConversionError("%r is not a number" % (value,))


def to_text(value: object) -> str:
    """Convert any value to a string."""
    if isinstance(value, str):
        return value
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    return str(value)


def to_path(value: object) -> str:
    """Convert a value to a string, and expand `~` and `$VARIABLES` in it."""
    return os.path.expanduser(os.path.expandvars(to_text(value)))


def to_list(value: object) -> list:
    """Convert a value to a list. A string is split at commas, and a number or boolean becomes one item."""
    if isinstance(value, list):
        return value
    if isinstance(value, (tuple, set, frozenset)):
        return list(value)
    if isinstance(value, str):
        return value.split(",")
    if isinstance(value, (int, float)):
        return [str(value)]
    raise ConversionError("%s cannot be converted to a list" % _describe(value))


def to_dict(value: object) -> dict:
    """Convert a value to a mapping. A string may be JSON, or `key=value` pairs separated by commas or spaces."""
    if isinstance(value, dict):
        return value
    if isinstance(value, str):
        text = value.strip()
        if text.startswith("{"):
            import ast  # noqa: PLC0415  # rarely needed on hosts
            import json  # noqa: PLC0415

            # Python's parser takes up to 500 bytes per character, and the text may come from another machine.
            for read in (json.loads, ast.literal_eval) if len(text) <= 200000 else (json.loads,):
                try:
                    parsed = read(text)
                except (ValueError, TypeError, SyntaxError, RecursionError, MemoryError):
                    continue
                if isinstance(parsed, dict):
                    return parsed
            raise ConversionError("the string is neither JSON nor a literal mapping")
        if "=" in text:
            return _parse_pairs(text)
    raise ConversionError("%s is not a mapping" % _describe(value))


def _parse_pairs(text: str) -> dict:
    import re  # noqa: PLC0415  # it takes a host 4 ms to load

    pairs = {}
    for word in re.findall(r"""(?:[^\s,"']|"(?:\\.|[^"])*"|'(?:\\.|[^'])*')+""", text):
        key, equals, value = word.partition("=")
        if not equals:
            raise ConversionError("%r has no '='" % word)
        if len(value) > 1 and value[0] == value[-1] and value[0] in "\"'":
            value = value[1:-1]
        pairs[key] = value
    return pairs


def to_json(value: object) -> str:
    """Convert a value to JSON text. A string is assumed to be JSON already."""
    if isinstance(value, (str, bytes)):
        return to_text(value).strip()
    if isinstance(value, (dict, list, tuple)):
        import json  # noqa: PLC0415  # rarely needed on hosts

        return json.dumps(value)
    raise ConversionError("%s is not JSON" % _describe(value))


_UNITS = {"": 1, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "T": 1 << 40, "P": 1 << 50, "E": 1 << 60, "Z": 1 << 70}
_UNITS["Y"] = 1 << 80


def _parse_size(value: object, letter: str, word: str) -> int:
    import re  # noqa: PLC0415  # it takes a host 4 ms to load

    match = re.match(r"\s*(\d+(?:\.\d*)?|\.\d+)\s*([A-Za-z]*)\s*$", to_text(value))
    if match:
        number, unit = match.groups()
        prefix = unit[:1].upper() if unit[:1].upper() in _UNITS else ""
        rest = unit[len(prefix) :]
        if rest in ("", letter, "i" + letter) or rest.lower() in (word, word + "s"):
            return round(float(number) * _UNITS[prefix])
    raise ConversionError("%r is not a size such as 10, 5K or 1.5G%s" % (value, letter))


def to_bytes_count(value: object) -> int:
    """Read an amount of bytes: 10, 10B, 1K, 1.5 GB. Units are powers of 1024."""
    return _parse_size(value, "B", "byte")


def to_bits_count(value: object) -> int:
    """Read an amount of bits: 10, 10b, 1Kb, 1.5 Gb. Units are powers of 1024."""
    return _parse_size(value, "b", "bit")


def _identity(value: object) -> object:
    return value


CONVERTERS = {
    "str": to_text,
    "bool": to_bool,
    "int": to_int,
    "float": to_float,
    "list": to_list,
    "dict": to_dict,
    "path": to_path,
    "raw": _identity,
    "jsonarg": to_json,
    "json": to_json,
    "bytes": to_bytes_count,
    "bits": to_bits_count,
}

_TYPE_NAMES = {
    "str": "text",
    "bool": "a boolean (true or false)",
    "int": "an integer",
    "float": "a number",
    "list": "a list",
    "dict": "a mapping",
    "path": "a path",
    "jsonarg": "JSON",
    "json": "JSON",
    "bytes": "a size in bytes",
    "bits": "a size in bits",
}

_ITEM_KEYS = ("options", "apply_defaults", "no_log") + rules.KEYS
"""The keys of a list option that apply to each of its items."""

_NEVER_NULL = ("int", "float", "bool", "dict", "list")
"""The element types for which a list may not contain null."""


def _describe(value: object) -> str:
    if isinstance(value, dict):
        return "a mapping"
    if isinstance(value, (list, tuple)):
        return "a list"
    return repr(value)


def options_of(spec: dict) -> dict:
    """Return all options of a module's table, including the common file options if the table asks for them."""
    own = spec.get("options") or {}
    if not spec.get("file_options"):
        return own
    merged = dict(FILE_OPTIONS)
    merged.update(own)
    return merged


def is_unset(value: object, option: dict) -> bool:
    """Whether `value` counts as "not given" for `option`."""
    if value is None:
        return not any(map(option.get, ("nullable", "null_counts", "blank_false")))
    return bool(option.get("blank_unset") and value == "")


def null_warning(name: str, option: dict) -> str:
    """Return the warning about an option that is null, or "" if null has only one meaning there."""
    default = option.get("default")
    if is_unset(None, option):
        if default in (None, "") and not option.get("choices"):
            return ""
        effect = "is ignored" if default is None else "takes its default, %r" % (default,)
    elif option.get("blank_false") and default is not False:
        effect = "is false"
    elif option.get("null_counts") and default:
        effect = "is empty, not %r" % (default,)
    else:
        return ""
    return "option %r is null, so it %s: give it a value, or leave it out with `omit`" % (name, effect)


def _never(value: object) -> bool:  # noqa: ARG001  # the default for the parameter `dynamic` of `validate`
    return False


class _Validator:
    """One validation of a set of arguments. It collects the errors, the warnings and the values of no_log options.

    For `dynamic` and `complete`, see `validate`. In the methods, `where` is the name or name prefix to use in messages.
    """

    def __init__(self, dynamic: object, complete: bool) -> None:
        self.dynamic = dynamic
        self.complete = complete
        self.faults = []
        self.warnings = []
        self.secrets = []

    def table(self, spec: dict, raw_args: dict, where: str) -> dict:
        """Validate `raw_args` against one table. Returns them converted, with aliases resolved and defaults added.

        `where` is the prefix for option names in messages, such as `login.` for sub-options.
        """
        options = options_of(spec)
        args = self._names(options, raw_args, where)
        values = {}
        for name, value in args.items():
            values[name] = self._value(options[name], value, where + name)
        self._rules(spec, options, values, where)
        if self.complete:
            for name, option in options.items():
                if name not in values:
                    values[name] = self._default(option, where + name)
        return values

    def _names(self, options: dict, raw_args: dict, where: str) -> dict:
        """Return `raw_args` with aliases resolved and unset values dropped, and report the unknown options."""
        aliases = {}
        if not all(key in options for key in raw_args):
            aliases = rules.aliases_of(options)
        args = {}
        for key, value in raw_args.items():
            name = aliases.get(key, key)
            if name not in options:
                if not self.dynamic(key):
                    self._unknown(key, options, aliases, where)
                continue
            if value is None:
                self.warnings.extend(filter(None, [null_warning(where + key, options[name])]))
            if is_unset(value, options[name]):
                continue
            if name in args:
                self.warnings.append(
                    "option %r is also set as %r: the last value is used" % (where + name, where + key)
                )
            args[name] = value
        return args

    def _unknown(self, key: object, options: dict, aliases: dict, where: str) -> None:
        import difflib  # noqa: PLC0415  # only needed for errors

        known = sorted(name for name in options if not name.startswith("_"))
        suggestions = difflib.get_close_matches(str(key), known + sorted(aliases), 1, 0.6)
        name = where + str(key)
        message = "%s: %s. Supported parameters include: %s." % (UNKNOWN, name, ", ".join(known))
        self.faults.append(
            Fault("unknown-option", name, message, "did you mean %r?" % suggestions[0] if suggestions else "")
        )

    def _default(self, option: dict, where: str) -> object:
        env = option.get("env")
        value = (os.environ.get(env) if env else None) or option.get("default")
        if value is None:
            if option.get("apply_defaults") and option.get("options"):
                return self.table(option, {}, where + ".")
            return None
        return self._value(option, value, where)

    def _value(self, option: dict, value: object, where: str) -> object:
        """Convert and check the value of one option.

        A value that cannot be converted is reported and returned as it is.
        """
        kind = option.get("type", "str")
        if self.dynamic(value) or (value is None and (option.get("nullable") or is_unset(value, option))):
            return value
        if option.get("blank_false") and value in (None, ""):
            value = False
        elif value is None and kind in ("str", "path"):
            value = ""
        if kind not in CONVERTERS:
            kinds = "type %r of option %r is not one of: %s" % (kind, where, ", ".join(sorted(CONVERTERS)))
            self.faults.append(Fault("unknown-type", where, kinds, ""))
            return value
        if isinstance(value, bool) and kind == "str":
            value = rules.boolean_choice(value, option.get("choices") or ()) or value
        try:
            value = CONVERTERS[kind](value)
        except ConversionError as error:
            message = "option %r must be %s" % (where, _TYPE_NAMES[kind])
            advice = "it is null: give it a value, or omit it" if value is None else str(error)
            self.faults.append(Fault("wrong-type", where, message, advice))
            return value
        if option.get("no_log"):
            self.secrets.extend(no_log.texts_in(value))
        if "suboptions" in option:
            message = "the module declares `suboptions` for option %r" % where
            self.faults.append(Fault("unknown-type", where, message, "in OPTIONS, nested options are called `options`"))
        if kind == "list":
            value = self._items(option, value, where)
        elif kind == "dict" and option.get("options"):
            value = self.table(option, value, where + ".")
        self._choice(option, value, where)
        return value

    def _items(self, option: dict, value: list, where: str) -> list:
        kind = option.get("elements")
        if kind is None:
            return value
        inner = {key: option[key] for key in _ITEM_KEYS if key in option}
        inner["type"] = kind
        return [self._item(inner, item, "%s[%d]" % (where, index)) for index, item in enumerate(value)]

    def _item(self, option: dict, item: object, where: str) -> object:
        """Convert one list item.

        Here null does not mean unset: it becomes "" for strings, and is invalid for numbers.
        """
        if item is None and option["type"] in ("str", "path"):
            item = ""
        elif item is None and option["type"] in _NEVER_NULL:
            self.faults.append(
                Fault("wrong-type", where, "option %r must be %s" % (where, _TYPE_NAMES[option["type"]]))
            )
        return self._value(option, item, where)

    def _choice(self, option: dict, value: object, where: str) -> None:
        choices = option.get("choices")
        if not choices:
            return
        for item in rules.outside_choices(value, choices):
            if not self.dynamic(item):
                import difflib  # noqa: PLC0415  # only needed for errors

                suggestions = difflib.get_close_matches(str(item), [str(choice) for choice in choices], 1, 0.6)
                choice_list = ", ".join(str(choice) for choice in choices)
                message = "value of %s must be one of: %s, got: %s" % (where, choice_list, item)
                advice = "did you mean %r?" % suggestions[0] if suggestions else ""
                self.faults.append(Fault("bad-choice", where, message, advice))

    def _rules(self, spec: dict, options: dict, values: dict, where: str) -> None:
        """Check the rules between options, such as `mutually_exclusive`.

        A value that is still a template might render to `omit`, so it is never the cause of a violation.
        """

        def add(code: str, names: list, message: str) -> None:
            self.faults.append(Fault(code, where + names[0] if names else where.rstrip("."), message))

        def join_names(names: list, separator: str = ", ") -> str:
            return separator.join(where + name for name in names)

        missing = rules.required(options, values)
        if missing:
            add("missing-option", missing, "missing required arguments: %s" % join_names(missing))
        if spec.keys().isdisjoint(rules.KEYS):
            return
        certain = [name for name, value in values.items() if not self.dynamic(value)]
        for _, clashing in rules.mutually_exclusive(spec.get("mutually_exclusive"), certain):
            add("exclusive-options", clashing, "parameters are mutually exclusive: %s" % join_names(clashing, "|"))
        for group, missing in rules.required_together(spec.get("required_together"), values, certain):
            add(
                "missing-option",
                missing,
                "these options are required together: %s; missing: %s" % (join_names(group), join_names(missing)),
            )
        for group in rules.required_one_of(spec.get("required_one_of"), values):
            add("missing-option", group, "one of the following is required: %s" % join_names(group))
        for name, missing in rules.required_by(spec.get("required_by"), values, certain):
            add("missing-option", missing, "option %r requires: %s" % (where + name, join_names(missing)))
        if spec.get("required_if"):
            self._required_if(spec["required_if"], options, values, where)

    def _required_if(self, requirements: list, options: dict, values: dict, where: str) -> None:
        effective = {name: option["default"] for name, option in options.items() if option.get("default") is not None}
        effective.update(values)
        for name, value, missing, any_of in rules.required_if(requirements, effective):
            if not self.dynamic(effective[name]):
                names = ", ".join(where + other for other in missing)
                message = "%s=%s requires %s: %s" % (where + name, value, "one of" if any_of else "option", names)
                self.faults.append(Fault("missing-option", where + missing[0], message))


class Validated:
    """The result of `validate`.

    It holds the converted `args`, the errors (`faults`), the `warnings`, and the values of no_log options (`secrets`).
    """

    __slots__ = ("args", "faults", "secrets", "warnings")

    def __init__(self, args: dict, faults: list, warnings: list, secrets: list) -> None:
        """Store the fields."""
        self.args = args
        self.faults = faults
        self.warnings = warnings
        self.secrets = secrets


def with_old_forms(spec: dict) -> dict:
    """Return the table `spec` as it is under the setting `compat`."""
    old = spec["old"]
    options = {name: dict(spec["options"].get(name, {}), **option) for name, option in old.get("options", {}).items()}
    return dict(spec, **dict(old, options=dict(spec["options"], **options)))


def validate(spec: dict, raw_args: dict, dynamic: object = _never, complete: bool = True) -> Validated:
    """Validate arguments against a module's table. Internal `_ansible_*` arguments are ignored.

    The controller also uses this function before a run, when some values are still templates. `dynamic(value)` says
    whether a value is a template. The type and choices of a template are not checked.

    If `complete` is false, defaults are not filled in.
    """
    check = _Validator(dynamic, complete)
    plain = {key: value for key, value in raw_args.items() if not str(key).startswith("_ansible_")}
    args = check.table(spec, plain, "")
    if "old" in spec and complete:
        old = _Validator(dynamic, complete)
        old_args = old.table(with_old_forms(spec), plain, "")
        if raw_args.get("_ansible_compat"):
            refused = [] if old.faults else [fault.message.partition(". ")[0] for fault in check.faults]
            warnings = old.warnings + ["accepted only because of the setting compat: " + text for text in refused]
            return Validated(old_args, old.faults, warnings, old.secrets)
        if check.faults and not old.faults:
            check.faults[-1].help = COMPAT_NOTE
    return Validated(args, check.faults, check.warnings, check.secrets)
