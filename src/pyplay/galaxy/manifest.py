"""Select the files of a collection by the `manifest` directives in its `galaxy.yml`.

The directives are those of Python's MANIFEST.in, and distlib carries them out, as it does for ansible-galaxy.
Source: the Ansible documentation, "Manifest Directives"; the defaults were observed with ansible-core 2.21.
"""

import logging
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from distlib import DistlibException  # pyright: ignore[reportMissingTypeStubs]
from distlib.manifest import Manifest  # pyright: ignore[reportMissingTypeStubs]

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.galaxy.checkouts import is_stray_link
from pyplay.galaxy.errors import ContentError

_YAML = "**.yml **.yaml"
_DOCUMENTED_PLUGINS = (
    "become", "cache", "callback", "cliconf", "connection", "filter", "httpapi", "inventory", "lookup", "netconf",
    "shell", "strategy", "test", "vars",
)  # fmt: skip
_INCLUDED = {
    **dict.fromkeys((".reuse", "LICENSES", "tests"), "**"),
    **dict.fromkeys((f"plugins/{kind}" for kind in _DOCUMENTED_PLUGINS), _YAML),
    "docs": f"{_YAML} **.rst **.json **.j2 **.txt **.license",
    "roles": f"{_YAML} **.json **.j2 **.license",
    "playbooks": f"{_YAML} **.json **.license",
    "changelogs": f"{_YAML} **.license",
    "plugins": "*/**.py */**.license",
    "plugins/modules": f"{_YAML} **.ps1 **.license",
    "plugins/module_utils": "**.ps1 **.psm1 **.cs **.license",
}
_HELP = "write `manifest: {directives: [recursive-exclude tests **]}`; the other key is `omit_default_directives`"


def selected_paths(directory: Path, metadata: Mapping[str, Any]) -> set[str]:
    """Return the files to pack and their directories, relative to `directory`. Raises ContentError.

    `metadata` is the content of `galaxy.yml`. Links to outside directories and broken links are always among them, so
    that the caller reports them.
    """
    logging.getLogger("distlib.manifest").setLevel(logging.ERROR)  # most default directives match nothing
    manifest: Any = Manifest(str(directory))
    files = list(_files(Path(manifest.base), directory, ()))
    manifest.allfiles = [str(path) for path in files]  # distlib's own search follows every link
    for directive in _directives(metadata):
        try:
            manifest.process_directive(directive)
        except (DistlibException, re.error) as error:
            message = f"invalid manifest directive '{directive}': {error}"
            raise ContentError.of("bad-collection", message, origin_of(directive), help=_HELP) from error
    unusable = [path for path in files if not path.is_file()]
    paths = (*manifest.sorted(wantdirs=True), *filter(Path.is_symlink, unusable))
    return {Path(path).relative_to(manifest.base).as_posix() for path in paths}


def _files(directory: Path, top: Path, above: tuple[Path, ...]) -> Iterator[Path]:
    """Yield the files and stray links below `directory`. Follow links within `top`, but not their cycles."""
    for path in directory.iterdir():
        if is_stray_link(path, top) or path.is_file():
            yield path
        elif path.is_dir() and path.resolve() not in above:
            yield from _files(path, top, (*above, directory.resolve()))


def _directives(metadata: Mapping[str, Any]) -> list[str]:
    origin = getattr(metadata, "key_origins", {}).get("manifest")
    options: Any = {} if metadata["manifest"] is None else metadata["manifest"]
    if metadata.get("build_ignore"):
        message = "`manifest` and `build_ignore` are mutually exclusive"
        raise ContentError.of("bad-collection", message, origin, help="remove one of them")
    if not is_map(options) or options.keys() - {"directives", "omit_default_directives"}:
        raise ContentError.of("bad-collection", "`manifest` is not a mapping of the known keys", origin, help=_HELP)
    own, omits_defaults = options.get("directives", []), options.get("omit_default_directives", False)
    if not (is_list(own) and all(isinstance(item, str) for item in own) and isinstance(omits_defaults, bool)):
        raise ContentError.of("bad-collection", "`manifest` has a value of the wrong type", origin, help=_HELP)
    if omits_defaults and not own:
        message = "`omit_default_directives` without `directives` selects no file"
        raise ContentError.of("bad-collection", message, origin, help=_HELP)
    if omits_defaults:
        return own
    return [
        f"include meta/*.yml *.txt *.md *.rst *.license COPYING LICENSE {metadata.get('license_file') or ''}",
        *(f"recursive-include {directory} {patterns}" for directory, patterns in _INCLUDED.items()),
        *own,
        f"exclude galaxy.yml galaxy.yaml {metadata.get('namespace')}-{metadata.get('name')}-*.tar.gz",
        "recursive-exclude tests/output **",
        "global-exclude /.* /__pycache__ *.pyc *.pyo *.bak *~ *.swp",
    ]
