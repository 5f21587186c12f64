"""su: its command line, prompts and refusals. Source: su(1) of util-linux and of shadow, BusyBox."""

from __future__ import annotations

import re
import shlex
from typing import TYPE_CHECKING

from pyplay.connection.base import wrong_password
from pyplay.startup.patterns import late_pattern

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.connection.base import BecomeOptions

# su's translations of "Password". An ASCII or full-width colon follows in the prompt.
WORDS = (
    "password|passwort|kennwort|mot de passe|contraseña|contrasenya|senha|palavra-passe|parola|wachtwoord|adgangskode|"
    "lösenord|passord|salasana|hasło|heslo|geslo|lozinka|jelszó|parolă|parolă|şifre|пароль|парола|пароль|лозинка|"
    "κωδικός|סיסמה|كلمة السر|密码|密碼|パスワード|암호|mật khẩu|sandi|parole|slaptažodis|parool|pasfhocal|pasvorto"
)
PROMPT_SIZE = 80  # characters: the longest of the words, what may follow it, and a colon
PROMPT = late_pattern(rf"(?:{WORDS})[^\n]{{0,40}}[:：]$", re.IGNORECASE)  # noqa: RUF001  # full width on purpose
FAILED = re.compile(
    rb"(?i)authentication fail|incorrect password|permission denied|sorry|authentication token|fehlgeschlagen|"
    rb"(?:^|\n)su: .*(?:\xc3\xa9chec|fallo|errore|\xe5\xa4\xb1\xe8\xb4\xa5)"
)


class Su:
    """`su USER -s SHELL -c LINE`. It reads the password from standard input where it can, else from a terminal."""

    name = "su"
    pty = False

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:  # noqa: ARG002  # su has its own prompt
        """Return su's argv; the line is quoted for a POSIX shell, which -s selects for any account."""
        flags = shlex.split(options.flags) if options.flags else []
        shell = [] if {"-s", "--shell", "-", "-l", "--login"} & set(flags) else ["-s", "/bin/sh"]
        return [*shlex.split(options.exe or "su"), *flags, *shell, options.user, "-c", "exec " + shlex.join(argv)]

    def asks(self, output: bytes, key: str) -> bool:  # noqa: ARG002  # as above
        """A line that ends in the word for password and a colon."""
        return PROMPT.search(output.decode("utf-8", "replace").rstrip()[-PROMPT_SIZE:].lower()) is not None

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        if re.search(rb"(?i)does not exist|unknown (?:id|user|login)|no passwd entry", output):
            return "the user does not exist on the host"
        if FAILED.search(output):
            return f"{wrong_password(self.name)}; or su does not allow it"
        return None

    def wants_pty(self, output: bytes) -> bool:
        """Older ones insist on a terminal."""
        return re.search(rb"(?i)must be run from a terminal|not a tty|standard in must be a tty", output) is not None
