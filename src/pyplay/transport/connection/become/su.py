"""su: its command line, prompts and refusals. Source: su(1) of util-linux and of shadow, BusyBox, FreeBSD."""

import re
import shlex
from collections.abc import Sequence

from pyplay.transport.connection.base import BecomeOptions, wrong_password
from pyplay.transport.connection.become.sudo import for_login_shell, starts_shell
from pyplay.transport.connection.shells import with_arguments, words_of

# su's translations of "Password". An ASCII or full-width colon follows in the prompt.
PROMPT_WORDS = (
    "password|passwort|kennwort|mot de passe|contraseña|contrasenya|senha|palavra-passe|parola|wachtwoord|adgangskode|"
    "lösenord|passord|salasana|hasło|heslo|geslo|lozinka|jelszó|parolă|şifre|пароль|парола|лозинка|"
    "κωδικός|סיסמה|كلمة السر|密码|密碼|パスワード|암호|mật khẩu|sandi|parole|slaptažodis|parool|pasfhocal|pasvorto|"
    "pasahitza|contrasinal|contrasigno|focal faire|iphasiwedi|šifra|şifrə|συνθηματικό|პაროლი|ססמה|口令|"
    "गुप्तशब्द|शब्दकूट|पासवर्ड|পাসওয়ার্ড|গুপ্তশব্দ|ਪਾਸਵਰਡ|પાસવર્ડ|ପ୍ରବେଶ ସଙ୍କେତ|"
    "கடவுச்சொல்|సంకేతపదము|ಗುಪ್ತಪದ|അടയാളവാക്ക്|හස්පදය|ཆོག་ཡིག"
)
MAX_PROMPT_LENGTH = 80  # in characters; enough for the longest translation, any text after it, and the colon
PROMPT = rf"(?i)(?:{PROMPT_WORDS})[^\n]{{0,40}}[:：]$"  # noqa: RUF001  # full width on purpose
FAILURE_MESSAGE = (
    rb"(?i)authentication fail|incorrect password|permission denied|sorry|authentication token|fehlgeschlagen|"
    rb"(?:^|\n)su: .*(?:\xc3\xa9chec|fallo|errore|\xe5\xa4\xb1\xe8\xb4\xa5)"
)
_CHOOSE_SHELL_OPTION = (
    'case $(uname 2>/dev/null) in *BSD|DragonFly|Darwin|SunOS|AIX) ;; *) set -- -s /bin/sh "$@";; esac; {su} "$@"'
)
_SHELL_OR_LOGIN = re.compile(r"-|--login|--shell(=.*)?|-[fmpP]*[ls].*")


class Su:
    """Runs `su USER -s SHELL -c LINE`. Most versions of su read the password from stdin; the rest get a terminal."""

    name = "su"
    pty = False

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:  # noqa: ARG002  # su has its own prompt
        """Return su's argv.

        The command is quoted for a POSIX shell, so `-s /bin/sh` is added, unless the user chose a shell or a login.
        It is left out on systems where `-s` means something else or nothing, which only the host can tell.
        """
        su = f"{options.exe or 'su'} {options.flags or ''}".strip()
        if starts_shell(words_of(options.exe or "")):  # as `sudo -i su` does
            argv = for_login_shell(argv)
        arguments = [options.user, "-c", "exec " + shlex.join(argv)]
        if _chooses_shell(su):
            return with_arguments(su, *arguments)
        return ["/bin/sh", "-c", _CHOOSE_SHELL_OPTION.format(su=su if "=" in su else f"exec {su}"), "sh", *arguments]

    def has_prompt(self, output: bytes, key: str) -> bool:  # noqa: ARG002  # su has its own prompt
        """Whether `output` ends in a translation of "Password" and a colon."""
        return re.search(PROMPT, output.decode("utf-8", "replace").rstrip()[-MAX_PROMPT_LENGTH:].lower()) is not None

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        if re.search(rb"(?i)does not exist|unknown (?:id|user|login)|no passwd entry", output):
            return "the user does not exist on the host"
        if re.search(FAILURE_MESSAGE, output):
            return f"{wrong_password(self.name)}; or su does not allow it"
        return None

    def needs_pty(self, output: bytes) -> bool:
        """Whether su complained that it has no terminal, as older versions do."""
        return re.search(rb"(?i)must be run from a terminal|not a tty|standard in must be a tty", output) is not None


def _chooses_shell(line: str) -> bool:
    """Whether su gets an option for a shell or a login. `line` may start with a wrapper, as `sudo su -` does."""
    words = words_of(line)
    start = next((index for index, word in enumerate(words) if word.rpartition("/")[2] == "su"), 0)
    return any(map(_SHELL_OR_LOGIN.fullmatch, words[start:]))
