"""HTTP requests for modules such as `get_url` and `uri`: urllib, with the options that these modules share."""

import base64
import gzip
import http.client
import os
import socket
import ssl
import tempfile
import urllib.error
import urllib.parse
import urllib.request

from pyplay.remote.module_utils import phrases, scratch, secret_names

MAX_BODY_BYTES = 1 << 27
"""The most bytes of a response to hold in memory. A module may run on the controller and ask an untrusted host."""
TOO_LARGE = "the response has more than %d MiB" % (MAX_BODY_BYTES >> 20)
_BLOCK_BYTES = 1 << 18
_PORTS = {"http": 80, "https": 443}


class RequestFailed(Exception):
    """A request got no response, or an error response.

    `status` is the HTTP status code, and `answer` is the response. Without a response, they are -1 and None.
    """

    def __init__(self, message: str, status: int = -1, answer: object = None) -> None:
        """Initialize with the reason, the status and the answer."""
        Exception.__init__(self, message)
        self.status = status
        self.answer = answer


class Request:
    """One request and how to make it."""

    def __init__(
        self,
        url: str,
        method: object = None,
        data: object = None,
        headers: object = None,
        timeout: float = 10,
        username: object = None,
        password: object = None,
        force_basic: bool = False,
        validate_certs: bool = True,
        use_proxy: bool = True,
        use_netrc: bool = True,
        agent: str = "ansible-httpget",
        client_cert: object = None,
        client_key: object = None,
        ca_path: object = None,
        ciphers: object = None,
        follow: str = "urllib2",
        unix_socket: object = None,
        unredirected: tuple = (),
        decompress: bool = True,
        handlers: tuple = (),
        context: object = None,
    ) -> None:
        """Store the URL and the options, which correspond to those of `get_url` and `uri`.

        `follow` says which redirects to follow: all, safe, none, urllib2, yes or no. `handlers` are additional urllib
        handlers. `context` is a TLS context to use instead of creating one from the options.
        """
        parts = urllib.parse.urlsplit(url)
        if parts.username is not None and username is None:
            username, password = urllib.parse.unquote(parts.username), urllib.parse.unquote(parts.password or "")
        if "@" in parts.netloc:
            parts = parts._replace(netloc=parts.netloc.rpartition("@")[2])
        self.url = urllib.parse.urlunsplit(parts)
        self.host = parts.hostname or ""
        self.method = method
        self.data = data
        self.headers = dict(headers or {})
        self.timeout = timeout
        self.username = username
        self.password = password
        self.force_basic = force_basic
        self.validate_certs = validate_certs
        self.use_proxy = use_proxy
        self.use_netrc = use_netrc
        self.agent = agent
        self.client_cert = client_cert
        self.client_key = client_key
        self.ca_path = ca_path
        self.ciphers = ciphers
        self.follow = str(follow).lower()
        self.unix_socket = unix_socket
        self.unredirected = {name.lower() for name in unredirected}
        self.decompress = decompress
        self.handlers = handlers
        self.context = context


def request_of(args: dict, url: object = None, headers: object = None, **more: object) -> Request:
    """Return the request that the options of `get_url` or `uri` describe. `more` is passed on to `Request`.

    If `url` replaces the option of that name, it gets the task's credentials only if it has the same origin.
    """
    if url and not may_share_credentials(args["url"], url):
        args = dict(args, url_username=None, url_password=None)
        headers = {name: value for name, value in (headers or {}).items() if not secret_names.may_hold_login(name)}
    return Request(
        url or args["url"],
        headers=headers,
        timeout=args["timeout"],
        username=args["url_username"],
        password=args["url_password"],
        force_basic=args["force_basic_auth"],
        validate_certs=args["validate_certs"],
        use_proxy=args["use_proxy"],
        use_netrc=args["use_netrc"],
        agent=args["http_agent"],
        client_cert=args["client_cert"],
        client_key=args["client_key"],
        ciphers=args["ciphers"],
        unredirected=tuple(args["unredirected_headers"]),
        decompress=args["decompress"],
        **more,
    )


def drop_credentials(redirected: urllib.request.Request, source: str) -> None:
    """Remove the credentials from a request to which the URL `source` has redirected, if it has another origin."""
    if not may_share_credentials(source, redirected.full_url):
        for name in list(redirected.headers):
            if secret_names.may_hold_login(name):
                redirected.remove_header(name)


def may_share_credentials(source: str, target: str) -> bool:
    """Whether two URLs have the same scheme, host and port, or `target` only moves from port 80 to TLS on 443."""
    try:
        old, new = (
            (parts.hostname, parts.scheme, parts.port or _PORTS.get(parts.scheme))
            for parts in map(urllib.parse.urlsplit, (source, target))
        )
    except ValueError:
        return False
    return old == new or (old[0] == new[0] and old[1:] + new[1:] == ("http", 80, "https", 443))


class OriginPasswords(urllib.request.HTTPPasswordMgr):
    """Answers the challenges of one origin. urllib's own managers would not answer below another path."""

    def __init__(self, url: str, user: str, password: str) -> None:
        """Store the credentials that were given for `url`."""
        super().__init__()
        self.url, self.credentials = url, (user, password)

    def find_user_password(self, realm: object, authuri: str) -> tuple:  # noqa: ARG002  # urllib's signature
        """Return the user and the password for the URL `authuri`, or two Nones."""
        return self.credentials if may_share_credentials(self.url, authuri) else (None, None)


class _Redirects(urllib.request.HTTPRedirectHandler):
    """Follows the redirects that `follow` allows. 307 and 308 keep the request's method and body."""

    def __init__(self, follow: str) -> None:
        self.follow = follow

    def redirect_request(self, request, fp, code, message, headers, url):  # urllib's signature
        method = request.get_method()
        if self.follow in ("none", "no", "false") or (self.follow == "safe" and method not in ("GET", "HEAD")):
            raise urllib.error.HTTPError(request.full_url, code, message, headers, fp)
        keeps_method = code in (307, 308)
        if self.follow == "urllib2" and method not in ("GET", "HEAD") and (keeps_method or method != "POST"):
            raise urllib.error.HTTPError(request.full_url, code, message, headers, fp)
        if not keeps_method and method != "HEAD":
            method = "GET"
        new_headers = {
            name: value
            for name, value in request.headers.items()
            if keeps_method or name.lower() not in ("content-length", "content-type", "transfer-encoding")
        }
        data = request.data if keeps_method else None
        origin = request.origin_req_host
        new = urllib.request.Request(
            url.replace(" ", "%20"),
            data=data,
            headers=new_headers,
            origin_req_host=origin,
            unverifiable=True,
            method=method,
        )
        drop_credentials(new, request.full_url)
        # urllib would read the redirect's body, which may be endless. It stays open, for the error of a redirect loop.
        fp.read = lambda *_: b""
        return new

    http_error_308 = urllib.request.HTTPRedirectHandler.http_error_302


def _context(request: Request) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=request.ca_path or None)
    if not request.validate_certs:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    if request.client_cert:
        context.load_cert_chain(request.client_cert, request.client_key or None)
    if request.ciphers:
        context.set_ciphers(":".join(request.ciphers))
    return context


def _unix_handler(path: str) -> object:
    class Connection(http.client.HTTPConnection):
        def connect(self) -> None:
            self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
            self.sock.settimeout(self.timeout)
            self.sock.connect(path)

    class Handler(urllib.request.HTTPHandler):
        def http_open(self, request: object) -> object:
            return self.do_open(Connection, request)

    return Handler()


def _credentials(request: Request) -> tuple:
    if request.username is not None:
        return request.username, request.password or ""
    if request.use_netrc and request.host:
        import netrc  # noqa: PLC0415  # needed only if no credentials are given

        try:
            entry = netrc.netrc(os.environ.get("NETRC")).authenticators(request.host)
        except (OSError, netrc.NetrcParseError):
            return ()
        if entry:
            return entry[0] or "", entry[2] or ""
    return ()


def open_url(request: Request, reads_errors: bool = False) -> object:
    """Send the request and return urllib's response: a stream with `headers` and `status`.

    Raises RequestFailed. Its answer is already closed, unless the caller `reads_errors`.
    """
    handlers = [_Redirects(request.follow), *request.handlers]
    # Only the environment names proxies: asking macOS for its own can crash a forked process.
    handlers.append(urllib.request.ProxyHandler(urllib.request.getproxies_environment() if request.use_proxy else {}))
    try:
        has_options = request.context or request.ca_path or request.client_cert or request.ciphers
        if request.url.startswith("https") or has_options or not request.validate_certs:  # http may redirect to https
            handlers.append(urllib.request.HTTPSHandler(context=request.context or _context(request)))
    except (OSError, ValueError) as error:
        raise RequestFailed("cannot set up TLS: %s" % error) from error
    if request.unix_socket:
        handlers.append(_unix_handler(request.unix_socket))
    headers = {"User-Agent": request.agent}
    headers.update(request.headers)
    urllib_request = urllib.request.Request(request.url, data=request.data, method=request.method)
    credentials = _credentials(request)
    if credentials:
        if request.force_basic or request.username is None:
            pair = ("%s:%s" % credentials).encode("utf-8")
            headers.setdefault("Authorization", "Basic " + base64.b64encode(pair).decode("ascii"))
        else:
            manager = OriginPasswords(request.url, *credentials)
            handlers.append(urllib.request.HTTPBasicAuthHandler(manager))
            handlers.append(urllib.request.HTTPDigestAuthHandler(manager))
    for name, value in headers.items():
        if name.lower() in request.unredirected:
            urllib_request.add_unredirected_header(name, str(value))
        else:
            urllib_request.add_header(name, str(value))
    opener = urllib.request.build_opener(*handlers)
    try:
        return opener.open(urllib_request, timeout=request.timeout)
    except urllib.error.HTTPError as error:
        if not reads_errors and error.fp is not None:
            error.close()
        raise RequestFailed("HTTP Error %d: %s" % (error.code, error.reason), error.code, error) from error
    except urllib.error.URLError as error:
        raise RequestFailed("%s: %s" % (phrases.REQUEST_FAILED, error)) from error
    except (OSError, ValueError) as error:
        raise RequestFailed("%s: %s" % (phrases.CONNECTION_FAILED, error)) from error
    except Exception as error:  # http.client's protocol errors are of many kinds
        raise RequestFailed("%s: %s: %s" % (phrases.CONNECTION_FAILED, type(error).__name__, error)) from error


def body(response: object, decompress: bool = True) -> object:
    """Return a stream of the response's content, decompressed if needed."""
    if decompress and (response.headers.get("Content-Encoding") or "").lower() == "gzip":
        return gzip.GzipFile(fileobj=response)
    return response


def blocks(stream: object) -> object:
    """Yield the content of a stream that `body` returned. Raises OSError if it is shorter than announced."""
    try:
        yield from iter(lambda: stream.read(_BLOCK_BYTES), b"")
    except (http.client.HTTPException, EOFError) as error:  # a chunked or compressed body ends early
        raise OSError("Incomplete read: %s" % error) from error
    if getattr(stream, "length", None):
        raise OSError("Incomplete read: the last %d bytes are missing" % stream.length)


def read_to_limit(source: object) -> bytes:
    """Join the blocks of the iterator `source`, and stop as soon as they exceed `MAX_BODY_BYTES`."""
    pieces, size = [], 0
    for block in source:
        pieces.append(block)
        size += len(block)
        if size > MAX_BODY_BYTES:
            break
    return b"".join(pieces)


def content(request: Request) -> bytes:
    """Return the whole decompressed response body. Raises RequestFailed, OSError."""
    with open_url(request) as response:
        data = read_to_limit(blocks(body(response)))
    if len(data) > MAX_BODY_BYTES:
        raise RequestFailed(TOO_LARGE)
    return data


class Download:
    """A context manager that holds a URL's content in a temporary file. Raises RequestFailed or OSError."""

    def __init__(self, url: str, suffix: str = "", directory: object = None, request: object = None) -> None:
        """Fetch `url` at once, with the options of `request` if given."""
        self.response = open_url(request or Request(url))
        handle, self.path = tempfile.mkstemp(suffix, ".pyplay-", directory or scratch.directory())
        try:
            with os.fdopen(handle, "wb") as stream:
                source = body(self.response, True if request is None else request.decompress)
                for block in blocks(source):
                    stream.write(block)
        except BaseException:
            self.close()
            raise
        finally:
            self.response.close()

    def __enter__(self) -> "Download":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Remove the file."""
        if os.path.exists(self.path):
            os.unlink(self.path)
