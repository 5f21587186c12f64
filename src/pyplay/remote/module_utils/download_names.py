"""The name of a file that is downloaded into a directory. Source: observed with ansible-core 2.22."""

import email.message
import email.utils
import os
import urllib.parse

_DEFAULT = "index.html"


def offered(headers: email.message.Message) -> str:
    """Return the name in the Content-Disposition header, without directories, or ""."""
    name = headers.get_param("filename", "", "Content-Disposition")
    return os.path.basename(email.utils.collapse_rfc2231_value(name))


def as_written(url: str) -> str:
    """Return the last part of `url` with its escapes, as `get_url` names a file."""
    return os.path.basename(urllib.parse.urlsplit(url).path) or _DEFAULT


def decoded(url: str) -> str:
    """Return the last part of `url` that is not empty, decoded, as `uri` names a file."""
    return os.path.basename(urllib.parse.unquote(urllib.parse.urlparse(url).path.rstrip("/"))) or _DEFAULT
