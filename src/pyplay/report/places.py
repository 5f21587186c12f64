"""Parse the `file:line:column` locations in events, and show the source lines that they point to."""

import re

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.remote.module_utils.no_log import MASK, mask_logins
from pyplay.remote.module_utils.secret_names import SECRET_WORD
lazy from pyplay.base.source.diagnostic_text import render_text, source_line

_BEFORE_CREDENTIAL = (
    rf"(?i)(?:(?<!update_){SECRET_WORD}"
    r"""["']?(?:=|: {0,80}+)|--password )"""
    r"""(?!["']?\{\{ ?[\w.]{1,200}+ ?\}\}|$)"""  # a variable's name is not secret
)


def origin_at(path: str) -> Origin | None:
    """Parse `file:line:column`, `file:line` or `file` into an Origin. Return None for an empty `path`."""
    file, _, rest = path.partition(":")
    parts = path.rsplit(":", 2)
    if len(parts) == 3 and parts[1].isdigit() and parts[2].isdigit():
        return Origin(parts[0], int(parts[1]), int(parts[2]))
    return Origin(file, int(rest)) if rest.isdigit() else Origin(path) if path else None


def line_of(path: str) -> str:
    """Strip the column: `site.yml:9:13` → `site.yml:9`."""
    return path.rpartition(":")[0]


def excerpt(origin: Origin | None, *, private: bool = False) -> str:
    """Return the location `origin` and its source line with a caret under it, or "" if `origin` is None.

    If `private` is true, the task has `no_log`. The source line is then left out, because it may contain a secret.
    """
    if not origin:
        return ""
    return render_text(without_password(Diagnostic("", "", origin)), show_source=not private).partition("\n")[2]


def without_password_in(text: str) -> str:
    """Return `text`, without the logins of its URLs, and cut off where any other password begins."""
    text = mask_logins(text)
    password = re.search(_BEFORE_CREDENTIAL, text)
    return text[: password.end()] + MASK if password else text


def without_password(diagnostic: Diagnostic) -> Diagnostic:
    """Return `diagnostic` with its source line cut off where a password begins.

    A host can make any task fail or warn, so any line of a playbook may end up in the output. The whole rest of the
    line is masked, because the end of the value cannot be found reliably from a single line.
    """
    if diagnostic.origin is None or diagnostic.source is not None:
        return diagnostic
    return replace(diagnostic, source=without_password_in(source_line(diagnostic.origin) or ""))
