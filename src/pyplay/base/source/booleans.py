"""Parse the words that Ansible accepts for true and false in keywords, options and settings."""

TRUE = frozenset({"yes", "on", "1", "true", "t", "y"})
FALSE = frozenset({"no", "off", "0", "false", "f", "n"})


def read_boolean(value: object) -> bool | None:
    """Convert a bool, 0, 1, or a word in `TRUE` or `FALSE` to a bool. Return None for anything else."""
    if isinstance(value, (bool, int, float)):
        return bool(value) if value in (0, 1) else None
    lowered = value.strip().lower() if isinstance(value, str) else None
    return True if lowered in TRUE else False if lowered in FALSE else None


def may_be_true(value: object) -> bool:
    """Whether the value of a boolean keyword is true, or could turn out to be true, as a template could."""
    return value is not None and read_boolean(value) is not False
