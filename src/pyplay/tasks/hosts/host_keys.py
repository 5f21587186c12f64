"""Ask the user whether to trust an unknown host key, as ssh does."""

from collections.abc import Awaitable, Callable

lazy from pyplay.tasks.actions.base import Prompter
lazy from pyplay.transport.connection.login.host_key_texts import HostKeyQuestion


def host_key_asker(prompter: Prompter) -> Callable[[HostKeyQuestion], Awaitable[bool]] | None:
    """Return the callback that prompts for unknown host keys, or None if the run is not interactive."""
    if not prompter.interactive:
        return None

    async def ask(question: HostKeyQuestion) -> bool:
        text = (
            f"The key of {question.host} ({question.address}, port {question.port}) is not known.\n"
            f"It is a {question.key_type} key with the fingerprint {question.fingerprint}.\n"
            "Trust it and connect (yes/no)? "
        )
        while True:
            typed = await prompter.ask(text, echo=True)
            word = (typed or "no").strip().lower()
            if word in ("yes", "no") or word == question.fingerprint.lower():
                return word != "no"
            text = "Please type yes, no or the fingerprint: "

    return ask
