"""sudo: its command line, prompts and refusals. Source: sudo(8), sudoers(5), and what sudo-rs prints."""

import re
import shlex
from collections.abc import Sequence

from pyplay.transport.connection.base import BecomeOptions, missing_password, wrong_password
from pyplay.transport.connection.shells import with_arguments, words_of
from pyplay.transport.connection.stream import line_around

DEFAULT_FLAGS = "-H -S -n"
CHDIR_SCRIPT = 'cd "$1" && shift && exec "$@"'
SHELL_FLAG = r"-[A-Za-z]*[is][A-Za-z]*|--login|--shell"
SAFE_BYTES = frozenset(b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789 ./:;,=_+(){}<>|&[]*-")
REFUSALS = (
    (
        rb"is not in the sudoers file|is not allowed to (?:run sudo|execute)|I'm sorry [^\n]{0,200}can't do that",
        "sudo does not allow it",
    ),
    (rb"unknown user|user '[^\n']*' not found", "the user does not exist on the host"),
    (rb"Account expired|account has expired|account validation failure", "the account is locked or expired"),
    (rb"effective uid is not 0|must be owned by uid 0", "sudo is not installed correctly"),
)


class Sudo:
    """Runs `sudo -H -S -n -u USER …`, or `sudo -H -S -p PROMPT -u USER …` if there is a password.

    With -S, sudo reads the password from stdin instead of /dev/tty.
    """

    name = "sudo"
    pty = False

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:
        """Return sudo's argv.

        As in Ansible, `become_flags` replaces the default flags. If there is a password, -n is removed and -S is added.
        """
        flags = words_of(options.flags if options.flags is not None else DEFAULT_FLAGS)
        if options.password is not None:
            flags = [flag for flag in (_without_n(flag) for flag in flags) if flag]
            if not any(re.fullmatch(r"-[A-Za-z]*S[A-Za-z]*|--stdin", flag) for flag in flags):
                flags.append("-S")
        elif "-n" not in flags and "--non-interactive" not in flags:
            flags.append("-n")
        program_argv = for_login_shell(argv) if starts_shell([*words_of(options.exe or ""), *flags]) else list(argv)
        asking = () if options.password is None else ("-p", prompt(key))
        line = " ".join([options.exe or "sudo", *flags])
        sudo_argv = with_arguments(line, *asking, "-u", options.user, "--", *program_argv)
        return sudo_argv if options.chdir is None else ["/bin/sh", "-c", CHDIR_SCRIPT, "sh", options.chdir, *sudo_argv]

    def has_prompt(self, output: bytes, key: str) -> bool:
        """Whether `output` contains the prompt that we passed with -p, or ends in a prompt from PAM."""
        return prompt(key).encode() in output or _ends_in_prompt(output)

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        if re.search(
            rb"(?:a password is required|interactive authentication is required|no password was provided)", output
        ):
            return missing_password(self.name)
        if re.search(rb"incorrect password attempt|Sorry, try again|Authentication failed, try again", output):
            return wrong_password(self.name)
        for pattern, reason in REFUSALS:
            match = re.search(pattern, output)
            if match:
                return f"{reason}: {line_around(output, match.start()).decode('utf-8', 'replace').strip()}"
        return None

    def needs_pty(self, output: bytes) -> bool:
        """Whether sudo complained that it has no terminal, as it does with `Defaults requiretty`.

        Translations of that message keep the word `tty`.
        """
        pattern = rb"must have a tty|must be run from a terminal|a terminal is required|(?im:^sudo ?: .{0,200}\btty\b)"
        return re.search(pattern, output) is not None


def _ends_in_prompt(output: bytes) -> bool:
    """Whether the last line asks for a password, in any wording."""
    line = output[output.rfind(b"\n") + 1 :].removesuffix(b" ")
    return line.endswith(b":") and b"password" in line.lower()


def starts_shell(words: Sequence[str]) -> bool:
    """Whether sudo, with these words on its command line, passes its command to a shell."""
    return any(re.fullmatch(SHELL_FLAG, word) for word in words)


def for_login_shell(argv: Sequence[str]) -> list[str]:
    """Return a command that runs `argv` unchanged under `sudo -i` or `sudo -s`.

    With those options, sudo joins the arguments into one line for the user's shell, and escapes every special character
    except `$`. That shell would expand any `$` in `argv`. So the command is encoded with octal escapes, which printf
    decodes on the host.

    Source: sudo(8), "the command is passed to the shell as an argument".
    """
    line = shlex.join(argv).encode("utf-8", "surrogateescape")
    escaped = "".join(chr(byte) if byte in SAFE_BYTES else f"\\0{byte:03o}" for byte in line)
    return ["/bin/sh", "-c", f"eval \"`printf %b '{escaped}'`\""]


def prompt(key: str) -> str:
    """Return the password prompt to pass to sudo. The random `key` keeps other output from being mistaken for it."""
    return f"[pyplay become {key}] password:"


def _without_n(flag: str) -> str:
    """Remove -n from a flag: `-Hn` becomes `-H`, and `-n` becomes ""."""
    if flag == "--non-interactive":
        return ""
    if re.fullmatch(r"-[A-Za-z]+", flag) and "n" in flag:
        flag = flag.replace("n", "")
        return "" if flag == "-" else flag
    return flag
