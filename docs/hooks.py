"""MkDocs hooks."""  # noqa: INP001

import re


def on_page_content(html: str, **_: object) -> str:
    """Unescape the pipes in a table's code, as GitHub does."""
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
