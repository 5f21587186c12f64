"""Download a file from a URL to the host."""

import email.utils
import os
import re
import time

from pyplay.remote.module_utils import (
    check_mode_predictions,
    copies,
    download_names,
    file_attributes,
    files,
    phrases,
    replacing,
    urls,
)

TRAITS = {
    "confidential": ("headers",),
    "makes": ("dest",),
    "touches": {
        "independent": True,
        "writes": ("dest",),
        "reads": ("url", "tmp_dest", "client_cert", "client_key"),
        "downloads": True,
    },
    "moving_source": True,
    "downloads_file": True,
    "observed": "owner group mode unsafe_writes url dest checksum force backup timeout headers url_username username "
    "url_password password force_basic_auth validate_certs client_cert client_key ciphers decompress "
    "http_agent use_proxy use_netrc use_gssapi unredirected_headers tmp_dest",
}
OPTIONS = {
    "options": {
        "url": {"type": "str", "required": True, "doc": "The URL: http, https, ftp or file."},
        "dest": {
            "type": "path",
            "required": True,
            "doc": "The destination. If it is a directory, the file name comes from the server or the URL.",
        },
        "checksum": {
            "type": "str",
            "default": "",
            "doc": "algorithm:digest, or algorithm:URL of a checksum file. A file that matches is not downloaded.",
        },
        "force": {
            "type": "bool",
            "default": False,
            "doc": "Always download, even if the existing file is up to date or matches `checksum`.",
        },
        "backup": {"type": "bool", "default": False, "doc": "Keep a backup of the file before replacing it."},
        "timeout": {"type": "int", "default": 10, "doc": "Seconds to wait for the server."},
        "headers": {"type": "dict", "doc": "Extra request headers."},
        "url_username": {"type": "str", "aliases": ["username"], "doc": "User for HTTP authentication."},
        "url_password": {
            "type": "str",
            "aliases": ["password"],
            "no_log": True,
            "doc": "Password for HTTP authentication.",
        },
        "force_basic_auth": {"type": "bool", "default": False, "doc": "Send the credentials with the first request."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate."},
        "client_cert": {"type": "path", "doc": "The client certificate, in PEM format; it may include the key."},
        "client_key": {"type": "path", "doc": "The client certificate's key, in PEM format."},
        "ciphers": {"type": "list", "elements": "str", "doc": "TLS ciphers, as OpenSSL names them."},
        "decompress": {"type": "bool", "default": True, "doc": "Decompress a gzip-encoded response."},
        "http_agent": {"type": "str", "default": "ansible-httpget", "doc": "The User-Agent header."},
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
        "tmp_dest": {"type": "path", "doc": "Directory for the file during the download."},
    },
    "file_options": True,
    "check_mode": "partial",
    "diff": False,
    "resource": {"kind": "path", "identity": ["dest"], "survey": "content.GetUrl"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {
        "dest": "The path of the downloaded file.",
        "url": "The URL that was fetched.",
        "src": "Where the content came from, if it was downloaded.",
        "checksum_src": "SHA-1 of the download.",
        "checksum_dest": "SHA-1 of the previous file.",
        "status_code": "The HTTP status.",
        "backup_file": "Path of the backup.",
        "elapsed": "The duration in seconds.",
    },
}


def fail(module, result, msg, **more):
    """Fail with `result`, and with the attributes of `dest` if it exists."""
    attributes = files.describe(result["dest"]) if os.path.exists(result["dest"]) else {}
    module.fail(msg, **dict(result, **attributes, **more))


def build_request(args, url=None, headers=None):
    """Return the request that the options describe."""
    return urls.request_of(args, url, dict(args["headers"] or {}, **(headers or {})))


def check_tmp_dest(module):
    """Fail if `tmp_dest` is set and is not a directory."""
    path = module.args["tmp_dest"]
    if path and not os.path.isdir(path):
        module.fail("tmp_dest %s is not a directory" % path, elapsed=0, lacks=("path", path))


def expected_checksum(module, result):
    """Return (algorithm, digest) from the checksum option, or ("", "") if it is unset."""
    text = module.args["checksum"].strip()
    if not text:
        return "", ""
    algorithm, colon, digest = (part.strip() for part in text.partition(":"))
    if not colon:
        fail(module, result, "checksum must be algorithm:digest or algorithm:URL, not %r" % text)
    if "://" in digest or digest.startswith("file:"):
        digest = listed_checksum(module, digest)
    digest = re.sub(r"\W+", "", digest).lower()
    if not re.match(r"[0-9a-f]+$", digest):
        fail(module, result, "%r is not a hexadecimal digest" % digest)
    return algorithm.lower(), digest


def listed_checksum(module, url):
    """Download the checksum file at `url`, and return the digest that it lists for the task's file.

    The checksum file may be in the format of sha256sum, in BSD format, or hold a single digest.
    """
    try:
        text = urls.content(build_request(module.args, url)).decode("utf-8", "replace")
    except (urls.RequestFailed, OSError) as error:
        module.fail("cannot fetch the checksums %s: %s" % (url, error))
    check_tmp_dest(module)
    name = download_names.as_written(module.args["url"])
    names = (name, download_names.decoded(module.args["url"]))
    bare_digests = []
    for line in text.splitlines():
        bsd_match = re.match(r"[\w-]+ ?\((.+)\) ?= ?([0-9a-fA-F]+)$", line.strip())
        if bsd_match and os.path.basename(bsd_match.group(1)) in names:
            return bsd_match.group(2)
        words = line.split()
        if len(words) == 1:
            bare_digests.append(words[0])
        elif len(words) > 1 and os.path.basename(words[-1].lstrip("*")) in names:
            return words[0]
    if len(bare_digests) == 1:
        return bare_digests[0]
    return module.fail("no checksum for %s was found in %s" % (name, url))


def finish_with_attributes(module, result, dest):
    """Apply the owner, mode and other attributes to the existing file; return the result."""
    changes = file_attributes.apply(dest, file_attributes.WantedAttributes.from_args(module.args), module.check_mode)
    result.update(files.describe(dest), changed=result["changed"] or bool(changes))
    return result


def run(module):
    """Download the file if it is missing, is newer on the server, or has a different checksum."""
    args = module.args
    start = time.monotonic()
    if args["use_gssapi"]:
        module.fail("use_gssapi is not supported: it needs the Python package gssapi on the host")
    if not args["url"]:
        module.fail("url is empty")
    dest = args["dest"]
    dest_is_directory = os.path.isdir(dest)
    result = {"changed": False, "url": args["url"], "dest": dest, "checksum_dest": None, "checksum_src": None}
    result["elapsed"] = 0
    algorithm, digest = expected_checksum(module, result)
    try:
        if not dest_is_directory and os.path.exists(dest):
            checksum_matches = bool(digest) and files.checksum(dest, algorithm) == digest
            if not args["force"] and (checksum_matches or (not digest and not _may_be_newer(args))):
                result["msg"] = phrases.ALREADY_DOWNLOADED
                return finish_with_attributes(module, result, dest)
    except ValueError:
        module.fail("the host does not support the checksum %r" % algorithm)
    headers = {}
    if not dest_is_directory and os.path.exists(dest) and not args["force"] and not digest:
        headers["If-Modified-Since"] = email.utils.formatdate(os.stat(dest).st_mtime, usegmt=True)
    if args["force"]:
        headers["Cache-Control"] = "no-cache"
    return fetch(module, result, build_request(args, None, headers), (algorithm, digest), start)


def _may_be_newer(args):
    """Whether the server can be asked if it has a newer file."""
    return args["url"].lower().startswith(("http:", "https:", "file:", "ftp:"))


def fetch(module, result, request, expected, start):
    """Send `request`, store the response at `dest`, and return the result.

    `expected` is (algorithm, digest) from the `checksum` option. `start` is the monotonic time at which the task began.
    """
    args = module.args
    dest = args["dest"]
    try:
        response = urls.open_url(request)
    except urls.RequestFailed as error:
        result.update(elapsed=int(time.monotonic() - start), status_code=error.status)
        if error.status == 304:
            result["msg"] = phrases.NOT_MODIFIED
            return finish_with_attributes(module, result, dest)
        if error.answer is None:
            fail(module, result, "%s, for %s" % (error, args["url"]), response=str(error))
        fail(module, result, "%s: %s, for %s" % (phrases.REQUEST_FAILED, error, args["url"]), response=str(error))
    with response:
        status = getattr(response, "status", None)
        result["status_code"] = status
        if os.path.isdir(dest):
            name = download_names.offered(response.headers) or download_names.as_written(response.geturl())
            dest = os.path.join(dest, name)
            result["dest"] = dest
        if os.path.isdir(dest):
            fail(module, result, "%s is a directory" % dest)
        if os.path.exists(dest):
            result["checksum_dest"] = files.checksum(dest)
        store(module, result, response, dest, expected)
    result["elapsed"] = int(time.monotonic() - start)
    result["msg"] = phrases.DOWNLOADED % response.headers.get("Content-Length", "unknown")
    return finish_with_attributes(module, result, dest)


class ChecksumSink:
    """Computes a download's checksum without writing it. It replaces `replacing.Replacement` in check mode."""

    def __init__(self):
        """Start empty."""
        import hashlib  # noqa: PLC0415  # not needed if nothing is downloaded

        self._hash = hashlib.sha1()

    def __enter__(self):
        """Return itself."""
        return self

    def __exit__(self, *exc_info):
        """There is nothing to clean up."""

    @property
    def checksum(self):
        """The SHA-1 of the content so far."""
        return self._hash.hexdigest()

    def write(self, block):
        """Add `block` to the checksum."""
        self._hash.update(block)


def store(module, result, response, dest, expected):
    """Write the response to a temporary file, and move that file to `dest` if the content differs."""
    import hashlib  # noqa: PLC0415  # not needed if nothing is downloaded

    args = module.args
    try:
        digest = hashlib.new(expected[0]) if expected[1] else None
    except ValueError:
        module.fail("the host does not support the checksum %r" % expected[0])
    download_path = os.path.join(args["tmp_dest"], os.path.basename(dest)) if args["tmp_dest"] else dest
    check_tmp_dest(module)
    parent_exists = os.path.isdir(os.path.dirname(dest) or ".")
    discards_content = module.check_mode or not parent_exists
    wanted = file_attributes.WantedAttributes.from_args(args)
    how = {
        "wanted": wanted,
        "follow": False,
        "like_linked": True,
        "moved_from": args["tmp_dest"] or replacing.REMOTE_TMP,
    }
    with ChecksumSink() if discards_content else replacing.Replacement(download_path, **how) as new:
        try:
            for block in urls.blocks(urls.body(response, args["decompress"])):
                new.write(block)
                if digest:
                    digest.update(block)
        except OSError as error:
            fail(module, result, "cannot fetch %s: %s" % (args["url"], error))
        result.update(checksum_src=new.checksum, src=args["url"])
        if not parent_exists:
            parent = os.path.dirname(dest)
            fail(module, result, "Destination %s does not exist" % parent, lacks=("path", parent))
        if digest and digest.hexdigest() != expected[1]:
            text = phrases.WRONG_CHECKSUM % (args["url"], expected[1]) + " it was %s." % digest.hexdigest()
            if not check_mode_predictions.only_warns(module, "fail: " + text):
                fail(module, result, text)
        is_http = args["url"].lower().startswith("http")  # in check mode, ansible-core sees only the headers
        if result["checksum_dest"] == new.checksum and not (
            is_http and check_mode_predictions.only_warns(module, "find the same content")
        ):
            result["md5sum"] = files.md5_or_none(dest)
            return
        result["changed"] = True
        if module.check_mode:
            return
        if args["backup"] and os.path.exists(dest):
            result["backup_file"] = copies.backup(dest)
        if download_path == dest:
            new.commit()
        else:
            with replacing.Replacement(dest, **how) as final:
                new.pass_to(final)
                final.commit()
        result["md5sum"] = files.md5_or_none(dest)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
