"""The rules between a module's options, such as `required_if`. Shared by `options` and `ansible.module_utils`.

Each function returns the violations of one rule. The callers write the error messages. They also decide which options
count as set: a null value counts in modules written for Ansible, but not in pyplay's own modules.

The parameter `present` holds the names of the options that are set. `certain` leaves out the options whose value is
still a template, because a template might render to `omit`. On a host, the two are equal.
"""

STRINGS_TRUE = frozenset(("y", "yes", "on", "1", "true", "t"))
STRINGS_FALSE = frozenset(("n", "no", "off", "0", "false", "f"))

KEYS = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")
"""The keys under which a module's OPTIONS table states its rules."""


def names_of(names: object) -> object:
    """Return `names`, which is one name or a list, as a collection without duplicates, in the original order."""
    return (names,) if isinstance(names, str) else dict.fromkeys(names)


def aliases_of(options: dict) -> dict:
    """Return {alias: name of the option}."""
    return {alias: name for name, option in options.items() for alias in option.get("aliases") or ()}


def nested_options(option: dict) -> object:
    """Return the sub-options of an option whose type is a mapping or a list of mappings, or None if it has none."""
    kind = option.get("type")
    if kind == "dict" or (kind == "list" and option.get("elements") == "dict"):
        return option.get("options")
    return None


def required(options: dict, present: object) -> list:
    """Return the sorted names of the required options that are not set."""
    return sorted(name for name, option in options.items() if option.get("required") and name not in present)


def mutually_exclusive(groups: object, certain: object) -> object:
    """Yield (group, names that are set) for each group in which more than one option is set."""
    for group in groups or ():
        clashing = [name for name in names_of(group) if name in certain]
        if len(clashing) > 1:
            yield group, clashing


def required_together(groups: object, present: object, certain: object) -> object:
    """Yield (group, missing names) for each group in which only some options are set."""
    for group in groups or ():
        missing = _missing(group, present)
        if missing and any(name in certain for name in names_of(group)):
            yield group, missing


def required_one_of(groups: object, present: object) -> object:
    """Yield each group of which no option is set."""
    for group in groups or ():
        if not any(name in present for name in names_of(group)):
            yield group


def required_by(requirements: object, present: object, certain: object) -> object:
    """Yield (name, missing names) for each option that is set although options that it requires are missing."""
    for name, needed in (requirements or {}).items():
        missing = _missing(needed, present)
        if missing and name in certain:
            yield name, missing


def required_if(requirements: object, values: dict) -> object:
    """Yield (name, value, missing names, whether one of them is enough) for each violated requirement.

    `values` holds the options that are set or have a default. If one of the required names is itself a list, any name
    in that list satisfies it.
    """
    for rule in requirements or ():
        name, value, needed = rule[:3]
        if name not in values or values[name] != value:
            continue
        any_of = len(rule) > 3 and bool(rule[3])
        missing = list(required_one_of(needed, values))
        if missing and (not any_of or len(missing) == len(needed)):
            yield name, value, missing, any_of


def outside_choices(value: object, choices: object) -> list:
    """Return the items of `value` that are not in `choices`. A value that is not a list counts as one item."""
    return [item for item in (value if isinstance(value, list) else [value]) if item not in choices]


def boolean_choice(value: bool, choices: object) -> object:
    """Return the choice that the user meant if YAML turned it into a boolean, as in `upgrade: yes`.

    Returns None unless exactly one of the `choices` has the meaning of `value`.
    """
    words = STRINGS_TRUE if value else STRINGS_FALSE
    candidates = [choice for choice in choices if isinstance(choice, str) and choice.lower() in words]
    return candidates[0] if len(candidates) == 1 else None


def _missing(names: object, present: object) -> list:
    return [name for name in names_of(names) if name not in present]
