"""Ask the user to approve the changes that an apply, destroy or undo has shown.

Only the whole word `yes` approves, so a stray key changes nothing. Commands call `check_can_ask` before they contact
any host. A CI job without `--auto-approve` thus fails at once, and not after all the planning.
"""

import sys
from collections.abc import Sequence

from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.source.paths import exists
from pyplay.language.collections.finder import split_name
lazy from pyplay.run.console import Console
lazy from pyplay.tasks.contract.terminal import Terminal


def check_can_ask(playbooks: Sequence[str], hint: str = "") -> None:
    """Raise AuthorError if there is no terminal on which to ask."""
    if not sys.stdin.isatty():
        hint = hint or "add --auto-approve, or save a plan with `pyplay plan -o FILE` and apply that file"
        missing = next((path for path in playbooks if not exists(path)), None)
        if missing and split_name(missing) is None:  # a collection's playbook, `ns.collection.name`, is no path
            raise AuthorError.of("missing-playbook", f"plan or playbook {missing} not found")
        raise OptionsError.of("no-approval", "cannot ask for approval: no terminal", help=hint)


def is_approved(console: Console) -> bool:
    """Whether the user approves the plan at the prompt."""
    if is_confirmed(console.terminal, "Apply this plan?"):
        return True
    console.write("Nothing was applied.\n")
    return False


def is_confirmed(terminal: Terminal, question: str) -> bool:
    """Whether the user answers `question` with `yes`."""
    answer = terminal.ask(f"{question} Type 'yes' to confirm: ", echo=True)
    return (answer or "").strip() == "yes"
