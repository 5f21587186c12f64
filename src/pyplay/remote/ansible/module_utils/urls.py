"""HTTP requests for modules written for Ansible, implemented with `pyplay.remote.module_utils.urls`."""

import base64
import email.message
import email.utils
import http.client
import http.cookiejar as cookiejar
import io
import os
import re
import socket
import ssl
import sys
import tempfile
import traceback
import urllib.error as urllib_error
import urllib.request as urllib_request
from gzip import GzipFile  # noqa: F401
from urllib.parse import unquote, urljoin, urlparse, urlunparse

from pyplay.remote.module_utils import forms
from pyplay.remote.module_utils import urls as pyplay_urls

from ._url_handlers import (  # noqa: F401
    PEM_CERT_RE,
    GzipDecodedReader,
    HTTPRedirectHandler,
    UnixHTTPConnection,
    UnixHTTPHandler,
    UnixHTTPSConnection,
    UnixHTTPSHandler,
    get_ca_certs,
    get_channel_binding_cert_hash,
    getpeercert,
    unix_socket_patch_httpconnection_connect,
)
from .basic import missing_required_lib
from .common.text.converters import container_to_text, to_bytes, to_native, to_text

# Other names that modules import from here.
_REEXPORTED = (cookiejar, socket, email.utils, http.client, unquote, urljoin, urlunparse, missing_required_lib, sys)

HAS_SSL = HAS_SSLCONTEXT = HAS_URLPARSE = HAS_CRYPTOGRAPHY = True
HAS_GSSAPI = False
GSSAPI_IMP_ERR = "pyplay has no GSSAPI authentication"
HTTPGSSAPIAuthHandler = None
HAS_GZIP = True
GZIP_IMP_ERR = None
HTTPError = urllib_error.HTTPError
URLError = urllib_error.URLError


class ConnectionError(Exception):  # noqa: A001  # the name that importers use
    """The server cannot be reached."""


class ProxyError(ConnectionError):
    """The proxy refused."""


class SSLValidationError(ConnectionError):
    """The server's certificate could not be verified."""


class NoSSLError(SSLValidationError):
    """This Python has no TLS."""


class MissingModuleError(Exception):
    """A required Python library is missing."""

    def __init__(self, message, import_traceback, module=None):
        Exception.__init__(self, message)
        self.import_traceback = import_traceback
        self.module = module


CertificateError = ssl.CertificateError


class RequestWithMethod(urllib_request.Request):
    """A request whose second argument is its method. ansible-core 2.17 has removed it."""

    def __init__(self, url, method, data=None, headers=None, **options):
        """Make the request."""
        super().__init__(url, data, headers or {}, method=method.upper(), **options)


class ParseResultDottedDict(dict):
    """The parts of a URL, as keys and as attributes."""

    def __init__(self, *args, **kwargs):
        dict.__init__(self, *args, **kwargs)
        self.__dict__ = self

    def as_list(self):
        """Return the six parts in their order."""
        return [self.get(name) for name in ("scheme", "netloc", "path", "params", "query", "fragment")]


def generic_urlparse(parts):
    """Convert a result of `urlparse` to a dict that also holds the user name, password, host name and port."""
    parsed = ParseResultDottedDict(parts._asdict())
    for name in ("username", "password", "hostname", "port"):
        parsed[name] = getattr(parts, name)
    return parsed


class Request:
    """Makes requests, using its constructor's options as defaults."""

    def __init__(
        self,
        headers=None,
        use_proxy=True,
        force=False,
        timeout=10,
        validate_certs=True,
        url_username=None,
        url_password=None,
        http_agent=None,
        force_basic_auth=False,
        follow_redirects="urllib2",
        client_cert=None,
        client_key=None,
        cookies=None,
        unix_socket=None,
        ca_path=None,
        unredirected_headers=None,
        decompress=True,
        ciphers=None,
        use_netrc=True,
        context=None,
    ):
        self.headers = dict(headers or {})
        if not isinstance(headers or {}, dict):
            raise ValueError("headers must be a mapping")
        self.defaults = {
            "use_proxy": use_proxy,
            "force": force,
            "timeout": timeout,
            "validate_certs": validate_certs,
            "url_username": url_username,
            "url_password": url_password,
            "http_agent": http_agent,
            "force_basic_auth": force_basic_auth,
            "follow_redirects": follow_redirects,
            "client_cert": client_cert,
            "client_key": client_key,
            "unix_socket": unix_socket,
            "ca_path": ca_path,
            "unredirected_headers": unredirected_headers,
            "decompress": decompress,
            "ciphers": ciphers,
            "use_netrc": use_netrc,
        }
        self.cookies = cookies if cookies is not None else cookiejar.CookieJar()
        self.context = context

    def __getattr__(self, name):
        defaults = self.__dict__.get("defaults", {})
        if name in defaults:
            return defaults[name]
        raise AttributeError("%r has no attribute %r" % (type(self).__name__, name))

    def open(
        self, method, url, data=None, headers=None, last_mod_time=None, use_gssapi=False, cookies=None, **overrides
    ):
        """Return the response, a stream with `headers` and `code`.

        Raises urllib's HTTPError and URLError, SSLValidationError, ConnectionError, ValueError.
        """
        options = dict(self.defaults)
        options.update({name: value for name, value in overrides.items() if value is not None})
        all_headers = dict(self.headers)
        all_headers.update(headers or {})
        if use_gssapi:
            raise MissingModuleError(missing_required_lib("gssapi"), None, module="gssapi")
        if options["force"]:
            all_headers.setdefault("cache-control", "no-cache")
        elif last_mod_time is not None:
            all_headers.setdefault("If-Modified-Since", email.utils.format_datetime(last_mod_time, usegmt=True))
        request = pyplay_urls.Request(
            url,
            method=method.upper(),
            data=to_bytes(data, nonstring="passthru"),
            headers=all_headers,
            timeout=options["timeout"],
            username=options["url_username"],
            password=options["url_password"],
            force_basic=options["force_basic_auth"],
            validate_certs=options["validate_certs"],
            use_proxy=options["use_proxy"],
            use_netrc=options["use_netrc"],
            agent=options["http_agent"] or get_user_agent(),
            client_cert=options["client_cert"],
            client_key=options["client_key"],
            ca_path=options["ca_path"],
            ciphers=options["ciphers"],
            follow=options["follow_redirects"],
            unix_socket=options["unix_socket"],
            unredirected=tuple(options["unredirected_headers"] or ()),
            decompress=options["decompress"],
            handlers=(urllib_request.HTTPCookieProcessor(self.cookies if cookies is None else cookies),),
            context=self.context,
        )
        return _send(request)

    def get(self, url, **kwargs):
        """Send a GET request."""
        return self.open("GET", url, **kwargs)

    def options(self, url, **kwargs):
        """Send an OPTIONS request."""
        return self.open("OPTIONS", url, **kwargs)

    def head(self, url, **kwargs):
        """Send a HEAD request."""
        return self.open("HEAD", url, **kwargs)

    def post(self, url, data=None, **kwargs):
        """Send a POST request."""
        return self.open("POST", url, data=data, **kwargs)

    def put(self, url, data=None, **kwargs):
        """Send a PUT request."""
        return self.open("PUT", url, data=data, **kwargs)

    def patch(self, url, data=None, **kwargs):
        """Send a PATCH request."""
        return self.open("PATCH", url, data=data, **kwargs)

    def delete(self, url, **kwargs):
        """Send a DELETE request."""
        return self.open("DELETE", url, **kwargs)


def _send(request):
    """Return the response to a request, raising errors as the types that modules expect."""
    try:
        response = pyplay_urls.open_url(request, reads_errors=True)
    except pyplay_urls.RequestFailed as failed:
        cause = failed.__cause__
        if isinstance(cause, HTTPError):
            raise cause from None
        reason = getattr(cause, "reason", cause)
        if isinstance(reason, ssl.SSLError) and "CERTIFICATE_VERIFY_FAILED" in str(reason):
            raise SSLValidationError("the certificate of %s is not trusted: %s" % (request.host, reason)) from cause
        if isinstance(cause, URLError):
            raise cause from None
        if isinstance(cause, ValueError):
            raise ValueError(str(cause)) from None
        raise URLError(reason if reason is not None else str(failed)) from None
    is_gzipped = request.decompress and (response.headers.get("Content-Encoding") or "").lower() == "gzip"
    return _GzipResponse(response) if is_gzipped else response


class _GzipResponse:
    """Wraps a response to decompress its content; everything else is delegated."""

    def __init__(self, response):
        self._response = response
        self._stream = pyplay_urls.body(response)
        del response.headers["Content-Encoding"]
        del response.headers["Content-Length"]

    def __getattr__(self, name):
        return getattr(self._response, name)

    def __enter__(self):
        return self

    def __exit__(self, *exc_info):
        self.close()

    def __iter__(self):
        return iter(self._stream)

    def read(self, size=-1):
        """Return content."""
        return self._stream.read(size)

    def readline(self, size=-1):
        """Return a line."""
        return self._stream.readline(size)

    def close(self):
        """Close the connection."""
        self._response.close()


def open_url(url, data=None, headers=None, method=None, **kwargs):
    """Return the response to one request; see Request.open."""
    return Request().open(method or ("POST" if data else "GET"), url, data=data, headers=headers, **kwargs)


class MultipartProtocol:
    """A multipart form, to which fields can be added."""

    def __init__(self):
        self._boundary = forms.new_boundary()
        self._parts = []
        self.content_type = "multipart/form-data; boundary=" + self._boundary

    def add(self, name, filename=None, filepath=None, content=None, cte=None, ct=b"application/octet-stream"):
        """Add a field, with `content` or with that of the file `filepath`. `cte` is its transfer encoding."""
        if filepath is not None:
            with open(filepath, "rb") as stream:
                content = stream.read()
        field = {"filename": filename, "mime_type": ct, "multipart_encoding": cte}
        self._parts.append(forms.part(to_text(name), dict(container_to_text(field), content=content)))

    def as_iter(self):
        """Yield the body in pieces."""
        return forms.pieces(self._boundary, self._parts)

    def as_bytes(self):
        """Return the body."""
        return b"".join(self.as_iter())

    def as_fp(self):
        """Return the body as a stream."""
        return io.BytesIO(self.as_bytes())


def prepare_multipart(fields):
    """Encode a multipart form, and return (content type, body). Raises TypeError or ValueError for invalid fields."""
    form = create_multipart(fields)
    return form.content_type, form.as_bytes()


def create_multipart(fields):
    """Return a `MultipartProtocol` with `fields`. Raises TypeError or ValueError for invalid fields."""
    if not isinstance(fields, dict):
        raise TypeError("the fields of a form must be a mapping, not %r" % type(fields))
    for name, field in fields.items():
        if not isinstance(field, (str, bytes, dict)):
            raise TypeError("the field %s must be a string or a mapping, not %r" % (name, type(field)))
    form = MultipartProtocol()
    form._parts = [forms.part(name, to_text(field, nonstring="passthru")) for name, field in sorted(fields.items())]
    return form


def basic_auth_header(username, password):
    """Return the value of an Authorization header."""
    pair = "%s:%s" % ("" if username is None else username, "" if password is None else password)
    return b"Basic " + base64.b64encode(to_bytes(pair))


def url_argument_spec():
    """Return the argument spec that modules which fetch URLs have in common."""
    return {
        "url": {"type": "str"},
        "force": {"type": "bool", "default": False},
        "http_agent": {"type": "str", "default": "ansible-httpget"},
        "use_proxy": {"type": "bool", "default": True},
        "validate_certs": {"type": "bool", "default": True},
        "url_username": {"type": "str"},
        "url_password": {"type": "str", "no_log": True},
        "force_basic_auth": {"type": "bool", "default": False},
        "client_cert": {"type": "path"},
        "client_key": {"type": "path"},
        "use_gssapi": {"type": "bool", "default": False},
    }


def url_redirect_argument_spec():
    """Return the argument spec of the option `follow_redirects`."""
    return {"follow_redirects": {"type": "str", "default": "safe", "choices": ["all", "none", "safe", "urllib2"]}}


def get_user_agent():
    """Return the default value of the header User-Agent."""
    return "ansible-httpget"


def fetch_url(
    module,
    url,
    data=None,
    headers=None,
    method=None,
    use_proxy=None,
    force=False,
    last_mod_time=None,
    timeout=10,
    use_gssapi=False,
    unix_socket=None,
    ca_path=None,
    cookies=None,
    unredirected_headers=None,
    decompress=True,
    ciphers=None,
    use_netrc=True,
):
    """Send a request with the module's URL options, and return (response or None, info).

    `info` has the keys `url`, `status`, `msg`, `cookies` and `cookies_string`, plus the response headers in lower case.
    `status` is -1 if there was no response. For an HTTP error, `info` also has the `body`.
    """
    params = module.params
    jar = cookies if cookies is not None else cookiejar.LWPCookieJar()
    info = {"url": url, "status": -1}
    if use_proxy is None:
        use_proxy = params.get("use_proxy", True)
    follow = params.get("follow_redirects", "urllib2")
    try:
        response = open_url(
            url,
            data=data,
            headers=headers,
            method=method,
            use_proxy=use_proxy,
            force=force,
            last_mod_time=last_mod_time,
            timeout=timeout,
            validate_certs=params.get("validate_certs", True),
            url_username=params.get("url_username", ""),
            url_password=params.get("url_password", "") or None,
            http_agent=params.get("http_agent", "ansible-httpget"),
            force_basic_auth=params.get("force_basic_auth", ""),
            follow_redirects=follow,
            client_cert=params.get("client_cert"),
            client_key=params.get("client_key"),
            cookies=jar,
            use_gssapi=params.get("use_gssapi", use_gssapi),
            unix_socket=unix_socket,
            ca_path=ca_path,
            unredirected_headers=unredirected_headers,
            decompress=decompress,
            ciphers=ciphers,
            use_netrc=use_netrc,
        )
    except NoSSLError as error:
        module.fail_json(msg=to_native(error), **info)
    except (ConnectionError, ValueError) as error:
        module.fail_json(msg=to_native(error), **info)
    except MissingModuleError as error:
        module.fail_json(msg=to_text(error), exception=error.import_traceback)
    except HTTPError as error:
        return error, _error_info(error, info)
    except URLError as error:
        code = int(getattr(error, "code", -1))
        info.update(msg="Request failed: %s" % to_native(error), status=code)
    except OSError as error:
        info.update(msg="Connection failure: %s" % to_native(error), status=-1)
    except http.client.BadStatusLine as error:
        info.update(msg="the server closed the connection: %s" % to_native(error.line), status=-1)
    except Exception as error:
        info.update(msg="the request failed: %s" % to_native(error), exception=traceback.format_exc(), status=-1)
    else:
        _add_headers(info, response)
        pairs = ["%s=%s" % (cookie.name, cookie.value) for cookie in jar]
        info.update(cookies={cookie.name: cookie.value for cookie in jar}, cookies_string="; ".join(pairs))
        size = response.headers.get("Content-Length", "unknown")
        info.update(msg="OK (%s bytes)" % size, url=response.geturl(), status=response.code)
        return response, info
    return None, info


def _add_headers(info, response):
    """Add a response's headers to `info`, joining repeated ones with commas."""
    for name, value in response.headers.items():
        key = name.lower()
        info[key] = "%s, %s" % (info[key], value) if key in info and key != "url" else value


def _error_info(error, info):
    try:
        body = error.read() if error.fp is not None else b""
    except (AttributeError, OSError):
        body = b""
    _add_headers(info, error)
    info.update(msg=to_native(error), body=body, status=error.code)
    return info


def _split_file_name(url):
    parts = os.path.basename(urlparse(url).path).rsplit(".", 1)
    return parts[0], "." + parts[1] if len(parts) > 1 else ""


def fetch_file(
    module,
    url,
    data=None,
    headers=None,
    method=None,
    use_proxy=True,
    force=False,
    last_mod_time=None,
    timeout=10,
    unredirected_headers=None,
    decompress=True,
    ciphers=None,
):
    """Download `url` to a temporary file, and return the file's path. The file is removed when the module exits."""
    stem, suffix = _split_file_name(url)
    # closed by the `with` below
    file = tempfile.NamedTemporaryFile(dir=module.tmpdir, prefix=stem, suffix=suffix, delete=False)  # noqa: SIM115
    module.add_cleanup_file(file.name)
    with file:
        response, info = fetch_url(
            module, url, data, headers, method, use_proxy, force, last_mod_time, timeout,
            unredirected_headers=unredirected_headers, decompress=decompress, ciphers=ciphers,
        )  # fmt: skip
        if response is None or info["status"] >= 400:
            module.fail_json(msg="cannot fetch %s: %s" % (url, info["msg"]))
        for block in iter(lambda: response.read(65536), b""):
            file.write(block)
    return file.name


def get_response_filename(response):
    """Return the file name from a response's Content-Disposition header, or else from its URL, or else None."""
    header = response.headers.get("Content-Disposition")
    if header:
        message = email.message.Message()
        message["Content-Disposition"] = header
        name = message.get_filename()
        if name:
            return os.path.basename(name)
    return os.path.basename(unquote(urlparse(response.geturl()).path)) or None


def parse_content_type(response):
    """Return (content type, main type, subtype, charset) of a response."""
    message = response.headers
    kind = message.get_content_type()
    main, _, sub = kind.partition("/")
    return kind, main, sub, message.get_param("charset") or "utf-8"


def rfc2822_date_string(timetuple, zone="-0000"):
    """Format a time tuple as in mail and HTTP headers."""
    return "%s %s" % (email.utils.format_datetime(_to_datetime(timetuple)).rsplit(" ", 1)[0], zone)


def _to_datetime(timetuple):
    import datetime  # noqa: PLC0415  # rarely needed

    return datetime.datetime(*timetuple[:6])  # noqa: DTZ001  # the caller appends the time zone


def extract_pem_certs(data):
    """Yield the PEM certificates in `data`, including their BEGIN and END lines."""
    pattern = r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----"
    return (match.group() for match in re.finditer(pattern, to_text(data), re.DOTALL))


def make_context(cafile=None, cadata=None, capath=None, ciphers=None, validate_certs=True, **files):
    """Return a TLS context."""
    context = ssl.create_default_context(cafile=cafile, cadata=cadata, capath=capath)
    if not validate_certs:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    if files.get("client_cert"):
        context.load_cert_chain(files["client_cert"], files.get("client_key"))
    if ciphers:
        context.set_ciphers(":".join(ciphers))
    return context


def mask_url(url):
    """Return `url` with its user name and password masked. Raises ValueError, without the URL, if it is invalid."""
    try:
        parts = urlparse(url)
    except ValueError:
        raise ValueError("mask_url could not parse the url provided") from None
    if not (parts.username or parts.password):
        return url
    login = "****:****" if parts.password else "****"
    return urlunparse(parts._replace(netloc="%s@%s" % (login, parts.netloc.rpartition("@")[2])))


def is_fetch_success(info, additional_codes=None):
    """Whether the `info` from `fetch_url` reports success: status 200 for HTTP, no status for FTP, else either."""
    status, url = info.get("status", -1), info.get("url", "").lower()
    expected = [200] if url.startswith("http") else [None] if url.startswith("ftp") else [200, None]
    return status in expected or status in (additional_codes or ())
