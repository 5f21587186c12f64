"""The lookup that fetches URLs."""

import os
from dataclasses import fields
from typing import Any

from pyplay.base.config.ini import read_ini
from pyplay.language.templating.context import option_variable
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import short_repr, type_name
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, boolean, items, number, text, warn_unknown
from pyplay.remote.module_utils.no_log import logins_in
lazy from pyplay.language.templating.lookups.http import Request, fetch

_CONFIG_NAMES = {"http_agent": "agent", "unredirected_headers": "unredir_headers"}
"""Options that have a different name in variables, the environment and ansible.cfg."""

_CALL_ONLY_OPTIONS = ("headers", "username", "password", "use_proxy", "validate_certs", "split_lines")
_CONVERTERS = {
    "force": boolean, "force_basic_auth": boolean, "use_proxy": boolean, "use_gssapi": boolean, "use_netrc": boolean,
    "validate_certs": boolean, "timeout": number, "ciphers": items, "unredirected_headers": items,
}  # fmt: skip


@effects(Reads.SERVER, is_direct=True, acts=True)
def url(terms: Any, call: LookupCall, /, *, split_lines: Any = True, **options: Any) -> list[str]:
    """Return the content of URLs as lines, or, with `split_lines=false`, each as one text.

    Request options: `validate_certs` (true), `ca_path`, `ciphers`, `use_proxy` (true), `username` and `password`,
    `force_basic_auth`, `use_netrc` (true), `headers`, `unredirected_headers`, `http_agent`, `force` (no caches),
    `timeout` (10 s), `follow_redirects` (all, safe, none, urllib2), `unix_socket`. Most may also come from the
    environment (`ANSIBLE_LOOKUP_URL_*`), variables `ansible_lookup_url_*` and the section [url_lookup] of ansible.cfg.
    `use_gssapi` is not available.
    """
    request = _request(options, call)
    call.keep_secret(str(request.password or ""))
    texts: list[str] = []
    for term in as_terms(terms):
        for login in logins_in(str(term)):
            call.keep_secret(login if ":" in login else "")
        body = fetch(text(term, "url", "a URL"), request)
        contents = body.decode("utf-8", "surrogateescape")
        texts.extend(contents.splitlines()) if boolean(split_lines, "url", "split_lines") else texts.append(contents)
    return texts


_DEPRECATED_REDIRECT_VALUES = {"yes": "all", "no": "none"}


def _request(options: dict[str, Any], call: LookupCall) -> Request:
    warn_unknown(options.keys() - {field.name for field in fields(Request)}, "url", call)
    section: dict[str, str] | None = None
    values: dict[str, Any] = {}
    for field in fields(Request):
        name = field.name
        value = options.get(name)
        if value is None and name not in _CALL_ONLY_OPTIONS:
            config_name = _CONFIG_NAMES.get(name, name)
            value = option_variable(call.variables, f"ansible_lookup_url_{config_name}")
            if value is None:
                value = os.environ.get(f"ANSIBLE_LOOKUP_URL_{config_name.upper()}")
            if value is None:
                section = _ini_section(call) if section is None else section
                value = section.get(name, section.get(config_name))
        if value is not None:
            values[name] = _CONVERTERS[name](value, "url", name) if name in _CONVERTERS else value
    if values.pop("use_gssapi", False):
        raise LookupFailed(
            "lookup 'url': use_gssapi is not supported", help="use username and password, or a netrc file"
        )
    if str(values.get("follow_redirects")) in _DEPRECATED_REDIRECT_VALUES:
        old = str(values["follow_redirects"])
        call.deprecate("follow-redirects", value=old, instead=_DEPRECATED_REDIRECT_VALUES[old])
    headers = values.get("headers", {})
    if not isinstance(headers, dict):
        raise LookupFailed(f"lookup 'url': headers must be a mapping, not {type_name(headers)}: {short_repr(headers)}")
    return Request(**values)


def _ini_section(call: LookupCall) -> dict[str, str]:
    parser = read_ini(getattr(call.settings, "config_file", None))
    return dict(parser["url_lookup"]) if parser and parser.has_section("url_lookup") else {}
