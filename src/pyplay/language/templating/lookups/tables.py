"""Lookups that read one value from a CSV or ini file."""

import codecs
import configparser
import csv
import io
import re
from typing import Any

from pyplay.base.diagnostics.encodings import encoding_of
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.decoding import BOM, decode, stray_bytes
from pyplay.base.source.splitter import unquote
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import is_listlike, short_repr
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import (
    as_terms,
    boolean,
    check_known,
    integer,
    split_term,
    text,
    warn_unknown,
)

_CSV_OPTIONS: dict[str, Any] = {
    "file": "ansible.csv", "keycol": 0, "col": 1, "delimiter": "TAB", "default": None, "encoding": "utf-8",
}  # fmt: skip
_INI_OPTIONS: dict[str, Any] = {
    "type": "ini", "file": "ansible.ini", "section": "global", "re": False, "encoding": "utf-8", "default": "",
    "case_sensitive": False, "allow_no_value": False, "interpolation": True,
}  # fmt: skip
_PROPERTIES = "java_properties"


@effects(Reads.FILES, logs_reads=True)
def csvfile(terms: Any, call: LookupCall, /, **options: Any) -> list[Any]:
    """Return, for each key, the value in column `col` (1) of the first row that has the key in column `keycol` (0).

    Columns count from 0. The other options are `file` (ansible.csv), `delimiter` (TAB) and `encoding` (utf-8). If no
    row matches, the result is `default`, or nothing if that is not given. Options may also be written in the term:
    `'key file=x.csv delimiter=,'`. They then hold for the later terms too.
    """
    warn_unknown(options.keys() - _CSV_OPTIONS.keys(), "csvfile", call)
    base = {**_CSV_OPTIONS, **{name: value for name, value in options.items() if name in _CSV_OPTIONS}}
    values: list[Any] = []
    all_terms = as_terms(terms)
    if not all_terms:
        raise LookupFailed("lookup 'csvfile': there is no key to look for")
    for term in all_terms:
        key, term_options = split_term(term, "csvfile", _CSV_OPTIONS)
        if not key:
            raise LookupFailed("lookup 'csvfile': a term has no key to look for")
        base |= term_options
        value = _cell(key, base, call)
        if value is not None:
            values.extend(value if is_listlike(value) else [value])
    return values


def _cell(key: str, options: dict[str, Any], call: LookupCall) -> Any:
    delimiter = "\t" if options["delimiter"] == "TAB" else str(options["delimiter"])
    keycol, col = integer(options["keycol"], "csvfile", "keycol"), integer(options["col"], "csvfile", "col")
    contents = _contents(str(options["file"]), str(options["encoding"]), call, "csvfile")
    try:
        for row in csv.reader(io.StringIO(contents, newline=""), delimiter=delimiter):
            if row and _column(row, keycol) == key:
                return _column(row, col)
    except (csv.Error, TypeError) as error:
        raise LookupFailed(f"lookup 'csvfile': {options['file']}: {error}") from error
    except LookupFailed:
        _check_delimiter(contents, key, delimiter, options["file"], call)
        raise
    _check_delimiter(contents, key, delimiter, options["file"], call)
    return options["default"]


def _check_delimiter(contents: str, key: str, delimiter: str, name: str, call: LookupCall) -> None:
    """Warn if another delimiter fits the file, in which `key` was not found, better than `delimiter`."""
    lines = contents.splitlines()
    best = max(
        (delimiter, *",;\t|"),
        key=lambda mark: (sum(mark in line for line in lines), any(line.startswith(key + mark) for line in lines)),
    )
    if best != delimiter:
        used, likely = (mark.replace("\t", "TAB") for mark in (delimiter, best))
        message = f"lookup 'csvfile' reads {name} with the delimiter '{used}', but the file seems to use '{likely}'"
        call.on_warning(Diagnostic("csv-delimiter", message, help=f"add delimiter={likely}", severity=Severity.WARNING))


def _column(row: list[str], number: int) -> str:
    """Return column `number` of `row`. Raises LookupFailed if the row is too short."""
    if not -len(row) <= number < len(row):
        message = f"lookup 'csvfile': the row {short_repr(row)} has no column {number}, only {len(row)} columns"
        raise LookupFailed(
            message, help="columns count from 0; keycol selects the key column, and col the value column"
        )
    return row[number]


def _contents(name: str, encoding: str, call: LookupCall, lookup: str) -> str:
    path = call.require_file("files", name, lookup)
    data = call.read_file(path)
    try:
        if codecs.lookup(encoding).name != "utf-8" and encoding_of(data) != "utf-8-sig":
            return data.decode(encoding).removeprefix(BOM)
        contents = decode(data, path, keep_line_ends=lookup == "csvfile")
    except (LookupError, UnicodeDecodeError) as error:
        raise LookupFailed(
            f"lookup '{lookup}': {name}: {error}", help="specify its encoding with the encoding option"
        ) from error
    for stray in stray_bytes(contents, name, comment=r"^\s*[#;]" if lookup == "ini" else None):
        message = f"lookup '{lookup}': {stray.origin}: {stray.message} ({stray.label})"
        raise LookupFailed(message, help="save it as UTF-8, or specify its encoding with the encoding option")
    return contents


@effects(Reads.FILES, logs_reads=True)
def ini(terms: Any, call: LookupCall, /, **options: Any) -> list[Any]:
    """Return the values of keys in an ini file, or `default` for keys that are missing.

    `file` (ansible.ini) and `section` (global) say where to look. `type=properties` reads Java properties, which have
    no sections. `re` treats keys as regular expressions and returns all matches. The options `case_sensitive`,
    `allow_no_value` (keys without `=`), `interpolation` (`%(key)s`) and `encoding` control how the file is parsed.
    Options may be written in the term: `'key section=x file=y.ini'`. Their values may contain spaces, and hold for
    the later terms too.
    """
    if "allow_none" in options:
        options["allow_no_value"] = options.pop("allow_none")
    warn_unknown(options.keys() - _INI_OPTIONS.keys(), "ini", call)
    base = {**_INI_OPTIONS, **{name: value for name, value in options.items() if name in _INI_OPTIONS}}
    values: list[Any] = []
    for term in as_terms(terms):
        key, term_options = _split_ini_term(text(term, "ini"))
        if term_options and not key:
            raise LookupFailed(
                f"lookup 'ini': {short_repr(term)} has options, but no key", help="start it with the key"
            )
        if "allow_none" in term_options:
            term_options["allow_no_value"] = term_options.pop("allow_none")
        base |= term_options
        values.extend(_values(key, base, call))
    return values


def _split_ini_term(term: str) -> tuple[str, dict[str, Any]]:
    """Split a term into its key and its options. A value runs up to the next `name=`, and has no escapes.

    Source: observed with ansible-core 2.22. It keeps all quotes, so we drop only those on which it would fail.
    """
    valid_options = {**_INI_OPTIONS, "allow_none": None}
    key, *assignments = re.split(r" (?=[^ =]*=)", " ".join(term.split()))
    if "=" in key or not assignments:
        return split_term(term, "ini", valid_options)
    options = dict(assignment.split("=", 1) for assignment in assignments)
    check_known(options, "ini", valid_options)
    return key, {name: value if name in ("default", "section") else unquote(value) for name, value in options.items()}


def _values(key: str, options: dict[str, Any], call: LookupCall) -> list[Any]:
    parser, section = _parse_ini(options, call), str(options["section"])
    if options["type"] == "properties":
        section = _PROPERTIES
    elif not parser.has_section(section):
        section = unquote(section)
    try:
        if boolean(options["re"], "ini", "re"):
            pattern = re.compile(key)
            return [value for name, value in parser.items(section) if pattern.match(name)]
        if not parser.has_section(section):
            sections = ", ".join(parser.sections()) or "none"
            raise LookupFailed(
                f"lookup 'ini': {options['file']} has no section [{section}]", help=f"its sections: {sections}"
            )
        value = parser.get(section, key, fallback=options["default"])
    except configparser.Error as error:
        raise LookupFailed(f"lookup 'ini': {options['file']}: {str(error).splitlines()[0]}") from error
    except re.error as error:
        raise LookupFailed(f"lookup 'ini': regular expression {short_repr(key)}: {error}") from error
    return [] if value is None else [value]


def _parse_ini(options: dict[str, Any], call: LookupCall) -> configparser.RawConfigParser:
    name = str(options["file"])
    if options["type"] not in ("ini", "properties"):
        raise LookupFailed(f"lookup 'ini': unknown type {short_repr(options['type'])}", help="ini or properties")
    contents = _contents(name, str(options["encoding"]), call, "ini")
    if options["type"] == "properties":
        contents = f"[{_PROPERTIES}]\n{contents}"
    interpolating = boolean(options["interpolation"], "ini", "interpolation")
    parser = configparser.ConfigParser(
        allow_no_value=boolean(options["allow_no_value"], "ini", "allow_no_value"),
        interpolation=configparser.BasicInterpolation() if interpolating else None,
    )
    if boolean(options["case_sensitive"], "ini", "case_sensitive"):
        parser.optionxform = str  # type: ignore[assignment,method-assign]  # as configparser documents it
    try:
        parser.read_string(contents, name)
    except configparser.Error as error:
        raise LookupFailed(f"lookup 'ini': {' '.join(str(error).split())}") from error
    return parser
