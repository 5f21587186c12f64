"""Lookups that read or find files of the controller, in the directories where tasks look for files."""

# ruff: noqa: PTH118  # pathlib would normalize the paths

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import is_listlike, is_mapping, short_repr, type_name
from pyplay.language.templating.globs import matching_files
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, boolean, text, warn_unknown
from pyplay.language.templating.lookups.search import search_directories


@effects(Reads.FILES, logs_reads=True)
def file(terms: Any, call: LookupCall, /, *, lstrip: Any = False, rstrip: Any = True, **unknown: Any) -> list[str]:
    """Return the contents of files, searched in `files/`; vault files are decrypted.

    Trailing white space is removed unless `rstrip` is false; leading white space only if `lstrip` is true.
    """
    warn_unknown(unknown, "file", call)
    texts: list[str] = []
    terms = as_terms(terms)
    names = [term for term in terms if isinstance(term, str)]
    inputs.read_ahead("sources", tuple(call.templar.search_path), call.templar.basedir, "files", *names)
    for term in terms:
        path = call.require_file("files", text(term, "file", "a file name"), "file")
        data = call.read_file(inputs.named_by_user(path) if call.is_user_written(term) else path)
        contents = data.decode("utf-8", "surrogateescape")
        if boolean(lstrip, "file", "lstrip"):
            contents = contents.lstrip()
        texts.append(contents.rstrip() if boolean(rstrip, "file", "rstrip") else contents)
    return texts


@effects(Reads.FILES, logs_reads=True)
def unvault(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the contents of files, unstripped, decrypting vault files."""
    warn_unknown(unknown, "unvault", call)
    names = [text(term, "unvault", "a file name") for term in as_terms(terms)]
    return [
        call.read_file(call.require_file("files", name, "unvault")).decode("utf-8", "surrogateescape") for name in names
    ]


@effects(Reads.FILES, logs_reads=True)
def fileglob(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the files, not directories, that match shell patterns, sorted. A pattern is tried in `files/` first.

    Only the first directory of the search path that has a match is used. As in Ansible, only the name of the file may
    have wildcards.
    """
    warn_unknown(unknown, "fileglob", call)
    paths: list[str] = []
    for term in as_terms(terms):
        pattern = inputs.expanduser(text(term, "fileglob", "a pattern"))
        if any(wildcard in pattern.rpartition("/")[0] for wildcard in "*?["):
            message = "lookup 'fileglob' finds nothing if the directory of its pattern has a wildcard"
            hint = "use the fileglob filter, which takes wildcards anywhere"
            call.on_warning(Diagnostic("wildcard-directory", message, help=hint, severity=Severity.WARNING))
            continue
        directories = search_directories(call.templar.search_path, call.templar.basedir, "files")
        patterns = [os.path.join(directory, pattern) for directory in directories]
        inputs.read_ahead("glob", *patterns)
        matches = next((files for each in patterns if (files := matching_files(each))), list[str]())
        if not matches and not any(inputs.is_dir(each.rpartition("/")[0] or "/") for each in patterns):
            message = f"lookup 'fileglob' finds nothing, because the directory of {short_repr(pattern)} does not exist"
            call.on_warning(Diagnostic("missing-file", message, severity=Severity.WARNING))
        paths += matches
    return paths


_SEPARATORS = {"files": re.compile("[,;]"), "paths": re.compile("[,:;]")}


@dataclass(slots=True)
class _Search:
    """The state of a `first_found` search.

    `names` are the files to try, in order. `paths` are the directories that apply to names added from now on. If
    `skip` is true, finding nothing is not an error.
    """

    paths: list[str]
    skip: bool
    names: list[str] = field(default_factory=list[str])

    def add(self, names: list[str]) -> None:
        """Append `names` to the files to try, combined with each of the current `paths`."""
        self.names += _join_paths(names, self.paths)


@effects(Reads.SOURCES, logs_reads=True)
def first_found(
    terms: Any, call: LookupCall, /, *, files: Any = None, paths: Any = None, skip: Any = False, **unknown: Any
) -> list[str]:
    """Return the path of the first file that exists, as a one-item list. Fail if there is none, unless `skip` is true.

    Each term is a file name, or a mapping with `files`, `paths` (directories) and `skip`. A mapping's `paths` and
    `skip` override the options of the call, and also apply to later terms. The option `files` is used only if there are
    no terms. Files are searched in `files/`, but in `templates/` for a template task and in `vars/` for include_vars.
    Source: observed with ansible-core 2.21.
    """
    warn_unknown(unknown, "first_found", call)
    search = _Search(_names(paths, "paths", call), boolean(skip, "first_found", "skip"))
    if not terms and files is not None:
        search.add(_names(files, "files", call))
    for term in as_terms(terms):
        _collect(term, search, call)
    inputs.read_ahead("first_found", tuple(call.templar.search_path), call.templar.basedir, call.subdir, *search.names)
    for name in search.names:
        path = call.find_file(call.subdir, name)
        if path is not None:
            return [path]
    if search.skip:
        return []
    tried = ", ".join(search.names[:8]) or "no name was given"
    raise LookupFailed(
        f"lookup 'first_found': none of these files was found: {tried}", help="use skip=true to ignore missing files"
    )


def _collect(term: Any, search: _Search, call: LookupCall) -> None:
    if isinstance(term, str):
        search.add(_names(term, "files", call))
    elif is_mapping(term):
        options: Mapping[str, Any] = term
        search.paths = _names(options.get("paths"), "paths", call)
        search.skip = boolean(options.get("skip", False), "first_found", "skip")
        search.add(_names(options.get("files"), "files", call))
    elif is_listlike(term):
        for inner in term:
            _collect(inner, search, call)
    else:
        raise LookupFailed(
            f"lookup 'first_found' needs names, mappings or lists, not {type_name(term)}: {short_repr(term)}"
        )


def _join_paths(names: list[str], paths: list[str]) -> list[str]:
    return [os.path.join(path, name) for path in paths for name in names] if paths else names


def _names(value: Any, option: str, call: LookupCall) -> list[str]:
    """Return the names in a string or list of strings. Splitting on separators is deprecated."""
    if value is None:
        return []
    parts: list[str] = []
    for item in as_terms(value):
        names = _SEPARATORS[option].split(text(item, "first_found", "a name"))
        if len(names) > 1:
            call.deprecate("first-found-split", text=str(item), option=option)
        parts.extend(name.strip() for name in names)
    return [part for part in parts if part]
