"""Generate the nginx configuration that serves a mirror in the same way as `pyplay mirror serve`."""

import re
from pathlib import Path

from pyplay.galaxy.mirror.layout import CONTENT
from pyplay.galaxy.mirror.staging import lock_mirror, write_text
from pyplay.galaxy.site import NO_ROLE, ROLES, ROLES_API

DEFAULT_PREFIX = "/providers/"


def nginx_snippet(root: Path, prefix: str = DEFAULT_PREFIX) -> str:
    """Return the nginx `location` blocks that serve the mirror `root`. `prefix` is its URL path, ending in a slash."""
    directory = re.sub(r'["\\]', r"\\\g<0>", str(root.absolute()))
    content, pattern = prefix + CONTENT, re.escape(prefix)
    return f"""\
location {prefix} {{
    alias "{directory}/";
    types {{ application/json json; application/zip zip; }}
    default_type application/octet-stream;
    autoindex off;
    index index.json;
    absolute_redirect off;
}}
location ~ ^{pattern}(.*/)?\\. {{
    return 404;
}}
location = {content}/api/ {{
    rewrite ^ {content}/{ROLES_API} last;
}}
location = {content}/{ROLES}/ {{
    if ($arg_owner__username$arg_name ~ "[^A-Za-z0-9_.+-]") {{ return 404; }}
    rewrite ^ {content}/{ROLES}/$arg_owner__username.$arg_name/index.json last;
}}
location ~ ^{pattern}{CONTENT}/({ROLES}/[^/]+/index\\.json)$ {{
    alias "{directory}/{CONTENT}/$1";
    default_type application/json;
    error_page 404 =200 {content}/{NO_ROLE};
}}
"""


def write_snippet(root: Path, prefix: str) -> Path:
    """Write the snippet to `.nginx.conf` in the mirror, and return its path.

    The file is hidden, so it is not served.
    """
    path = root.absolute() / ".nginx.conf"
    with lock_mirror(root):
        write_text(path, nginx_snippet(root, prefix))
    return path
