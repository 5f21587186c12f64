"""doas: its command line, prompts and refusals. Source: doas(1) of OpenBSD and OpenDoas."""

import re
from collections.abc import Sequence

from pyplay.transport.connection.base import BecomeOptions, missing_password, wrong_password
from pyplay.transport.connection.shells import with_arguments, words_of


class Doas:
    """`doas -u USER …`, with -n if there is no password. It prompts only on a terminal."""

    name = "doas"
    pty = True

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:  # noqa: ARG002  # doas has its own prompt
        """Return the doas command line."""
        flags = words_of(options.flags or "")
        if options.password is None and "-n" not in flags:
            flags.append("-n")
        return with_arguments(" ".join([options.exe or "doas", *flags]), "-u", options.user, *argv)

    def has_prompt(self, output: bytes, key: str) -> bool:  # noqa: ARG002  # doas has its own prompt
        """Whether `output` ends in a prompt such as `doas (user@host) password:`, or in one from PAM."""
        return re.search(rb"(?i)(password|doas \(\S+\) [^\n]{1,40}): *$", output) is not None

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        if re.search(rb"(?i)authorization required|authentication required", output):
            return missing_password(self.name)
        if re.search(rb"(?i)authorization failed|authentication failed", output):
            return wrong_password(self.name)
        match = re.search(rb"(?im)^doas: (?:unknown user|operation not permitted|doas is not enabled)[^\n]*", output)
        return match.group().decode("utf-8", "replace").strip() if match else None

    def needs_pty(self, output: bytes) -> bool:
        """Whether doas complained that it has no terminal. This is unlikely, because it is always given one."""
        return b"a tty is required" in output
