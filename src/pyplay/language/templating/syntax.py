"""Detect template syntax without importing Jinja."""


def has_template(text: str) -> bool:
    """Whether `text` holds template syntax with the usual delimiters."""
    return "{" in text and ("{{" in text or "{%" in text or "{#" in text)


def is_template(value: object) -> bool:
    """Whether `value` is a string with template syntax. This does not check whether it is trusted."""
    return isinstance(value, str) and has_template(value)
