"""Ask the user for the passphrase of a private key, as ssh does."""

from collections.abc import Awaitable, Callable

lazy from pyplay.tasks.actions.base import Prompter


def passphrase_asker(prompter: Prompter) -> Callable[[str, int], Awaitable[str | None]] | None:
    """Return the callback that prompts for a passphrase, or None if the run is not interactive.

    The callback takes the key file and the attempt number. Each question is asked once per run, and all workers and
    logins share the answer.
    """
    if not prompter.interactive:
        return None

    async def ask(path: str, attempt: int) -> str | None:
        retry_notice = f"Wrong passphrase (attempt {attempt} of 3). " if attempt else ""
        return await prompter.ask(f"{retry_notice}Passphrase for the key {path}: ", echo=False, keep=True)

    return ask
