"""Send a request to a web service, check the response and return its content."""

import hashlib
import http.cookiejar
import itertools
import json
import os
import time
import urllib.parse
import urllib.request
from email.utils import formatdate

from pyplay.remote.module_utils import channel, download_names, file_attributes, files, forms, phrases, replacing, urls

DEPRECATED_FOLLOW_VALUES = {"yes": "all", "no": "none"}
OPTIONS = {
    "options": {
        "url": {"type": "str", "required": True, "doc": "The URL."},
        "method": {"type": "str", "default": "GET", "doc": "The HTTP method."},
        "body": {"type": "raw", "doc": "The content to send."},
        "body_format": {
            "type": "str",
            "default": "raw",
            "choices": ["form-urlencoded", "json", "raw", "form-multipart"],
            "doc": "The encoding of `body`.",
        },
        "src": {
            "type": "path",
            "blank_unset": True,
            "doc": "A file to send. It is on the controller, or on the host with remote_src.",
        },
        "remote_src": {"type": "bool", "default": False, "doc": "`src` is on the host."},
        "headers": {"type": "dict", "default": {}, "doc": "Extra request headers."},
        "status_code": {
            "type": "list",
            "elements": "int",
            "default": [200],
            "doc": "The status codes that mean success.",
        },
        "return_content": {"type": "bool", "default": False, "doc": "Return the response's body as `content`."},
        "dest": {"type": "path", "doc": "File or directory to store the response's body in."},
        "creates": {"type": "path", "doc": "Do nothing if this path exists."},
        "removes": {"type": "path", "doc": "Do nothing unless this path exists."},
        "follow_redirects": {
            "type": "str",
            "default": "safe",
            "choices": ["all", "no", "none", "safe", "urllib2", "yes"],
            "doc": "Which redirects to follow; safe follows them only for GET and HEAD.",
        },
        "timeout": {"type": "int", "default": 30, "doc": "Seconds to wait for the server."},
        "force": {"type": "bool", "default": False, "doc": "Bypass HTTP caches."},
        "url_username": {"type": "str", "aliases": ["user"], "doc": "User for HTTP authentication."},
        "url_password": {
            "type": "str",
            "aliases": ["password"],
            "no_log": True,
            "doc": "Password for HTTP authentication.",
        },
        "force_basic_auth": {"type": "bool", "default": False, "doc": "Send the credentials with the first request."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate."},
        "ca_path": {"type": "path", "doc": "CA certificates to trust, in PEM format."},
        "client_cert": {"type": "path", "doc": "The client certificate, in PEM format; it may include the key."},
        "client_key": {"type": "path", "doc": "The client certificate's key, in PEM format."},
        "ciphers": {"type": "list", "elements": "str", "doc": "TLS ciphers, as OpenSSL names them."},
        "decompress": {"type": "bool", "default": True, "doc": "Decompress a gzip-encoded response."},
        "http_agent": {"type": "str", "default": "ansible-httpget", "doc": "The User-Agent header."},
        "unix_socket": {"type": "path", "doc": "Connect to this socket instead of the URL's host."},
        "use_proxy": {"type": "bool", "default": True, "doc": "Use the proxy set in the environment."},
        "use_netrc": {"type": "bool", "default": True, "doc": "Look up credentials in ~/.netrc."},
        "use_gssapi": {
            "type": "bool",
            "default": False,
            "doc": "Not supported: the task fails if this is true.",
        },
        "unredirected_headers": {
            "type": "list",
            "elements": "str",
            "default": [],
            "doc": "Headers to drop when following a redirect.",
        },
    },
    "mutually_exclusive": [["body", "src"]],
    "file_options": True,
    "check_mode": "none",
    "diff": False,
    "platforms": "posix",
    "returns": {
        "status": "The HTTP status, or -1 if there was no response.",
        "url": "The final URL.",
        "content": "The response's body, if `return_content` is set or the status was not accepted.",
        "json": "The parsed body, if it is JSON.",
        "msg": "The status message.",
        "redirected": "Whether a redirect was followed.",
        "path": "The file that was stored.",
        "elapsed": "The duration in seconds.",
    },
}


NOT_MODIFIED = 304
_RESERVED_KEYS = {
    "changed",
    "failed",
    "skipped",
    "rc",
    "msg",
    "json",
    "content",
    "ansible_facts",
    "warnings",
    "exception",
    "diff",
}
_RESERVED_KEYS |= {"invocation", "results", "deprecations", "redirected", "elapsed", "status", "url", "path"}
_RESERVED_KEYS |= {"unreachable", "_resources"}
_MAX_JSON_VALUES = 5000000  # the controller refuses larger results, and parsing them takes gigabytes


def build_body(module, headers):
    """Return the request's body as bytes, or None. Adds the matching Content-Type to `headers`."""
    args = module.args
    if args["src"] is not None:
        return read_source(module)
    body = args["body"]
    kind = args["body_format"]
    if body is None and kind not in ("json", "form-urlencoded"):
        return None
    header_names = {name.lower() for name in headers}
    if kind == "json":
        text = body if isinstance(body, str) else json.dumps(body)
        headers.update({} if "content-type" in header_names else {"Content-Type": "application/json"})
        return text.encode("utf-8")
    if kind == "form-urlencoded":
        headers.update({} if "content-type" in header_names else {"Content-Type": "application/x-www-form-urlencoded"})
        return None if body is None else encode_form(body).encode("utf-8")
    if kind == "form-multipart":
        try:
            headers["Content-Type"], data = forms.multipart(body)
        except (TypeError, ValueError, OSError) as error:
            module.fail("cannot encode the body as a form: %s" % error)
        return data
    return body.encode("utf-8") if isinstance(body, str) else json.dumps(body).encode("utf-8")


def encode_form(body):
    """URL-encode a mapping or a list of pairs. A string is returned unchanged."""
    if isinstance(body, str):
        return body
    pairs = body.items() if isinstance(body, dict) else body
    flat = []
    for name, value in pairs:
        flat += [(name, item) for item in (value if isinstance(value, (list, tuple)) else [value])]
    return urllib.parse.urlencode([pair for pair in flat if pair[1] is not None])


def read_source(module):
    """Return the content of the file to send."""
    path = module.args["src"]
    if not module.args["remote_src"] and channel.connected():
        try:
            return b"".join(channel.request_blob("src"))
        except KeyError:
            module.fail("cannot send %s: the file does not exist" % path)
    try:
        return files.read_bytes(path)
    except OSError as error:
        return module.fail("cannot read %s: %s" % (path, error.strerror or error))


def store(module, data, rest, response, status):
    """Store the content if it differs from the file; return the path and whether to report a change.

    As in ansible-core, each download counts as one. The content is `data`, followed by the blocks of `rest` if it is
    too large to hold in memory.
    """
    args = module.args
    path = args["dest"]
    if os.path.isdir(path):
        path = os.path.join(path, download_names.offered(response.headers) or download_names.decoded(response.geturl()))
    wanted = file_attributes.WantedAttributes.from_args(args)
    if len(data) > urls.MAX_BODY_BYTES:
        if store_blocks(path, itertools.chain([data], rest), wanted):
            return path, True
    elif not os.path.exists(path) or (status != NOT_MODIFIED and files.checksum(path) != files.digest_of(data)):
        return path, store_blocks(path, [data], wanted)
    return path, bool(file_attributes.apply(path, wanted, False)) or status != NOT_MODIFIED


def store_blocks(path, blocks, wanted):
    """Write `blocks` to `path` unless it already has that content, and return whether it was written."""
    digest = hashlib.sha256()
    with replacing.Replacement(path, wanted, follow=False, like_linked=True, moved_from=replacing.REMOTE_TMP) as new:
        for block in blocks:
            digest.update(block)
            try:
                new.write(block)
            except OSError as error:
                files.fail(path, "cannot write %s: %s" % (path, error.strerror or error))
        if os.path.exists(path) and files.checksum(path, "sha256") == digest.hexdigest():
            return False
        new.commit()
    return True


def read_response(module, response, status, result):
    """Add the response's headers and content to `result`, and store the content if `dest` is set."""
    args = module.args
    accepted = status in args["status_code"]
    rest = urls.blocks(urls.body(response, args["decompress"]))
    data = urls.read_to_limit(rest)
    is_large = len(data) > urls.MAX_BODY_BYTES
    if is_large and (args["return_content"] or not accepted or not args["dest"]):
        module.fail(urls.TOO_LARGE + "; save it with `dest`, without `return_content`", status=status)
    if "Location" in response.headers:
        result["location"] = urllib.parse.urljoin(response.geturl(), response.headers["Location"])
    values = {}
    for name, value in response.headers.items():
        values.setdefault(name.lower().replace("-", "_"), []).append(value)
    for key, repeated in values.items():
        if key not in _RESERVED_KEYS:  # a server must not override the module's own keys
            result.setdefault(key, ", ".join(repeated))
    result.update(status=status, url=response.geturl())
    kind = response.headers.get_content_type()
    charset = response.headers.get_content_charset() or "utf-8"
    try:
        text = "" if is_large else data.decode(charset, "replace")
    except LookupError:
        text = data.decode("utf-8", "replace")
    if args["return_content"] or not accepted:
        result["content"] = text
    if kind.endswith(("/json", "+json", "/javascript")) and text and sum(map(text.count, ",[{")) <= _MAX_JSON_VALUES:
        try:
            result["json"] = json.loads(text)
        except ValueError:
            pass
    if status >= 300:
        result["body"] = text
    if args["dest"] and accepted:
        result["path"], result["changed"] = store(module, data, rest, response, status)
    if args["dest"]:
        path = result.setdefault("path", args["dest"])
        result.update(files.describe(path) if os.path.exists(path) else {})


def run(module):
    """Send the request and check the response."""
    args = module.args
    for name, skip_if_exists in (("creates", True), ("removes", False)):
        if args[name] is not None and os.path.exists(args[name]) == skip_if_exists:
            word = "exists" if skip_if_exists else "does not exist"
            return {"changed": False, "stdout": "skipped, since '%s' %s" % (args[name], word)}
    for name in ("method", "dest"):
        if args[name] == "":
            module.fail("%s is empty: give it a value, or omit it" % name)
    if args["use_gssapi"]:
        module.fail("use_gssapi is not supported: it needs the Python package gssapi on the host")
    headers = {str(name): str(value) for name, value in args["headers"].items()}
    if args["force"]:
        headers["Cache-Control"] = "no-cache"
    if args["follow_redirects"] in DEPRECATED_FOLLOW_VALUES:
        instead = DEPRECATED_FOLLOW_VALUES[args["follow_redirects"]]
        text = "the follow_redirects value '%s' is deprecated; write %s" % (args["follow_redirects"], instead)
        module.deprecate(text, version="2.22", collection="ansible.builtin")
    if args["dest"] and os.path.isfile(args["dest"]) and not args["force"]:
        headers.setdefault("If-Modified-Since", formatdate(os.path.getmtime(args["dest"]), usegmt=True))
    data = build_body(module, headers)
    jar = http.cookiejar.CookieJar()
    request = urls.request_of(
        args,
        headers=headers,
        method=args["method"].upper(),
        data=data,
        ca_path=args["ca_path"],
        follow=args["follow_redirects"],
        unix_socket=args["unix_socket"],
        handlers=(urllib.request.HTTPCookieProcessor(jar),),
    )
    start = time.monotonic()
    result = {"changed": False, "redirected": False, "elapsed": 0}
    try:
        response = urls.open_url(request, reads_errors=True)
        status, msg = response.status, phrases.DOWNLOADED % response.headers.get("Content-Length", "unknown")
    except urls.RequestFailed as error:
        response, status, msg = error.answer, error.status, str(error)
    if response is None:
        result.update({"content": ""} if args["return_content"] else {}, status=status, url=request.url)
    else:
        try:
            with response:
                read_response(module, response, status, result)
        except OSError as error:
            module.fail("cannot read the response of %s: %s" % (request.url, error), status=status, url=request.url)
    if response is not None and status < 300:
        result["cookies"] = {cookie.name: cookie.value for cookie in jar}
        result["cookies_string"] = "; ".join("%s=%s" % (cookie.name, cookie.value) for cookie in jar)
    result.update(elapsed=int(time.monotonic() - start), redirected=result["url"] != request.url)
    if status not in args["status_code"]:
        module.fail("%s %s" % (phrases.WRONG_STATUS % (status, args["status_code"]), msg), **result)
    return dict(result, msg=msg)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
