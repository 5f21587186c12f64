"""vars_prompt: values that the user enters when a play starts."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.text import Computed, Trusted, mark_trusted, may_be_evaluated, origin_of
from pyplay.base.source.vault import Secret
from pyplay.language.templating.omit import OMIT
lazy from pyplay.scheduler.render import Renderer
lazy from pyplay.tasks.contract.terminal import Terminal


def ask(
    prompt: Mapping[str, Any], terminal: Terminal, renderer: Renderer, encrypt: Callable[[str, Mapping[str, Any]], str]
) -> Any:
    """Ask one prompt and return the answer. Without a terminal, or if the answer is empty, return the default.

    The result is None if there is neither an answer nor a default. An empty line is an answer, but not a password.

    The function `encrypt` hashes an answer, using the prompt's options `encrypt`, `salt` and `salt_size`. A typed
    answer may hold templates unless the prompt is `unsafe`. A default is not rendered a second time, because it may
    have read a host's text.
    """
    options = {key: renderer.value(value) for key, value in prompt.items()}
    value = _answer(options, terminal)
    if value is None or value is OMIT or (value == "" and options.get("encrypt") and "default" not in options):
        return None
    if options.get("encrypt"):
        return encrypt(str(value), options)
    if isinstance(value, str) and value is options.get("default"):
        raw = prompt["default"]
        is_data = value is not raw and renderer.reads_data((raw,), None)
        return value if is_data else mark_trusted(value, origin_of(raw), Computed)
    if isinstance(value, str):
        return mark_trusted(str(value)) if options.get("unsafe") else Trusted(value)
    return value


def _answer(options: Mapping[str, Any], terminal: Terminal) -> Any:
    default = options.get("default")
    if not terminal.interactive:
        return default
    text = str(options.get("prompt") or options["name"])
    question = f"{text} [{default}]: " if default is not None else f"{text}: "
    echo = not options.get("private", True)
    while True:
        answer = terminal.ask(question, echo=echo)
        if options.get("confirm") and answer != terminal.ask(f"confirm {question}", echo=echo):
            terminal.show("the two entries do not match; please try again")
            continue
        return answer if answer or default is None else default


def with_privacy(answer: Any, prompt: Mapping[str, Any], renderer: Renderer) -> Any:
    """Return `answer`, and mask it from now on if the prompt is private. Its type tells the workers to do the same."""
    if read_boolean(prompt.get("private", True)) is False or prompt.get("encrypt") or not isinstance(answer, str):
        return answer
    renderer.keep_secret(answer)
    return Secret(answer, origin_of(answer)) if may_be_evaluated(answer) else answer


def unanswered_warning(prompt: Mapping[str, Any]) -> Diagnostic:
    """Return the warning for a prompt that got no answer and has no default."""
    name = prompt["name"]
    return Diagnostic(
        "unanswered-prompt",
        f"the prompt for '{name}' was not answered and has no default, so it sets no variable",
        origin_of(name),
        severity=Severity.WARNING,
        help=f"pass -e {name}=VALUE, or give the prompt a `default`",
    )
