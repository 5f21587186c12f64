"""Text without colour. Callback plugins get functions that add it."""

from typing import Any


def stringc(text: str, *_: Any, **__: Any) -> str:
    """Return `text` unchanged. Ansible's function adds colour, which pyplay provides only to callback plugins."""
    return text


def colorize(lead: str, num: int, *_: Any) -> str:
    """Return one counter of the play recap, such as `ok=3`, without colour."""
    return f"{lead}={num!s:<4}"


def hostcolor(host: str, *_: Any, **__: Any) -> str:
    """Return the host name padded for the play recap, without colour."""
    return f"{host:<26}"
