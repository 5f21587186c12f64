"""Write retry files, which list the hosts that failed or were unreachable, for use with `--limit @FILE`.

Source: the settings retry_files_enabled and retry_files_save_path; name and form observed with ansible-core 2.21.
"""

import os
from collections.abc import Callable, Sequence
from pathlib import Path

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import shell_word
from pyplay.language.inventory.patterns import split_pattern
from pyplay.language.inventory.ranges import split_port
lazy from pyplay.base.config.settings import Settings


class RetryFiles:
    """Writes the retry file of each playbook, if the settings enable retry files."""

    def __init__(
        self, settings: Settings, print_text: Callable[[str], object], warn: Callable[[Diagnostic], object]
    ) -> None:
        self._settings, self._print_text, self._warn = settings, print_text, warn

    def write(self, playbook: str, hosts: Sequence[str]) -> None:
        """Write `hosts` to the retry file of `playbook`, one per line. Warn if it cannot be written."""
        if not self._settings.retry_files_enabled or not hosts:
            return
        path = self._path(playbook)
        if patterns := [host for host in hosts if not _is_literal(host)]:  # `add_host` may take names from a result
            message = f"the retry file omits {patterns[0]!r:.100}, because that name would be read as a pattern"
            self._warn(Diagnostic("retry-file", message, severity=Severity.WARNING))
        try:
            if len(patterns) == len(hosts):  # `--limit` refuses an empty file, and an old one has the wrong hosts
                Path(path).unlink(missing_ok=True)
                return
            os.makedirs(os.path.dirname(path), exist_ok=True)  # noqa: PTH103, PTH120  # str paths
            with open(path, "w") as file:  # noqa: PTH123  # str paths
                file.writelines(f"{host}\n" for host in hosts if _is_literal(host))
        except OSError as error:
            message = f"cannot write the retry file {path}: {error.strerror}"
            hint = "set retry_files_save_path to another directory"
            self._warn(Diagnostic("retry-file", message, severity=Severity.WARNING, help=hint))
        else:
            self._print_text(f"\tto retry, use: --limit {shell_word('@' + path)}\n")

    def _path(self, playbook: str) -> str:
        directory, name = os.path.split(os.path.abspath(playbook))  # noqa: PTH100  # str paths
        return os.path.join(self._settings.retry_files_save_path or directory, f"{os.path.splitext(name)[0]}.retry")  # noqa: PTH118, PTH122  # str paths


def _is_literal(name: str) -> bool:
    """Whether `name`, as a line of a limit file, selects only the host of that name."""
    is_whole = split_pattern(name) == [name] and split_port(name)[1] is None
    return is_whole and not name.startswith(("~", "!", "&")) and set(name).isdisjoint("*?[#")
