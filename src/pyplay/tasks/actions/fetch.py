"""fetch: copy a file from the host to the controller. Content is sent only if its checksum differs."""

import hashlib
import os
import posixpath
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO

from pyplay.base.blocking import require_thread
from pyplay.base.source import inputs
from pyplay.base.source.paths import is_dir, is_file
from pyplay.base.source.shapes import Result
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options, text
from pyplay.tasks.actions.tables import with_module_options

TRAITS = {"writes_on_controller": True, "makes": (), "reads": True, "touches": {"reads": ("src",)}}
OPTIONS = {
    "extends": "fetch",
    "options": {},
    "others": "ignored",  # as in Ansible
    "returns": {"checksum": "SHA-1 of the file.", "dest": "The path on the controller.", "md5sum": "MD5 of the file."},
}
_OPTIONS = Options("fetch", with_module_options(OPTIONS))

_CHUNK_SIZE = 1 << 20
_FAILURE_KEYS = (
    "changed", "deprecations", "exception", "failed", "invocation", "module_stderr", "module_stdout", "msg", "rc",
    "warnings",
)  # fmt: skip
"""What a host may say if it sends no file. No paths: later tasks take those for what the playbook chose."""


async def run(call: ActionCall) -> Result:
    """Fetch `src` and save it as `dest/HOST/SRC`, or directly at `dest` if `flat` is set."""
    src, dest = text(call.args, "src"), text(call.args, "dest")
    if not src or not dest:
        raise ActionFailed("src and dest are required")
    args = _OPTIONS.check(call.args)
    if call.check_mode:
        return {"skipped": True, "msg": "check mode not (yet) supported for this module"}
    if src.startswith("~"):
        src = await _expand_home(call, src, dest)
    place = call.templar.basedir, call.delegate or call.host, src, dest, args["flat"]
    target = await _with_controller(call, inputs.on_controller, local_path, *place)
    incoming = await _with_controller(call, inputs.view().create_on_controller, _IncomingFile, target)
    local_checksum = await _with_controller(call, incoming.stored_digest, "sha1")
    module_args = {"src": src, "dest": dest, "fail_on_missing": args["fail_on_missing"]}
    try:
        # The host is not told `local_checksum`. It could repeat it, and so pass off the local file as its own.
        if local_checksum is not None:
            probe = await call.remote.module("fetch", {**module_args, "_send": False})
            if probe.get("checksum") == local_checksum:
                return await _describe(
                    call, incoming, target, {"changed": False, "checksum": local_checksum, "file": src}
                )
        module_result = await call.remote.module("fetch", module_args, sink=incoming.write)
        if module_result.get("failed") or module_result.get("missing"):
            said = {key: module_result[key] for key in _FAILURE_KEYS if key in module_result}
            said |= {"file": src} if "file" in module_result else {}
            return {**said, "failed": True} if args["fail_on_missing"] else said
        finish = partial(_finish, module_result, incoming, target, src, validate=args["validate_checksum"])
        result = await _with_controller(call, finish)
        return await _describe(call, incoming, target, result)
    finally:
        incoming.discard()


async def result_if_unchanged(call: ActionCall) -> Result | None:
    """Return what `run` would, if the controller has the file already. This only reads, so a plan may ask."""
    src, dest = text(call.args, "src"), text(call.args, "dest")
    if not src or not dest or src.startswith("~"):
        return None
    place = call.templar.basedir, call.delegate or call.host, src, dest, _OPTIONS.check(call.args)["flat"]
    target = await _with_controller(call, inputs.on_controller, local_path, *place)
    stored = await _with_controller(call, inputs.view().create_on_controller, _IncomingFile, target)
    if (checksum := await _with_controller(call, stored.stored_digest, "sha1")) is None:
        return None
    module_args = {"src": src, "dest": dest, "fail_on_missing": False, "_send": False}
    if (await call.remote.module("fetch", module_args, check_mode=False)).get("checksum") != checksum:
        return None
    return await _describe(call, stored, target, {"changed": False, "checksum": checksum, "file": src})


async def _with_controller(call: ActionCall, function: Callable[..., Any], *args: Any) -> Any:
    """Return `function(*args)`. While a cluster's worker waits for the controller, its other hosts go on."""

    def work() -> Any:
        if inputs.view().is_remote:
            require_thread()
        return function(*args)

    return await call.render(work)


async def _expand_home(call: ActionCall, src: str, dest: str) -> str:
    """Return `src` with the host's directory in place of `~` or `~user`. The file's own name stays the playbook's."""
    user, slash, rest = src.partition("/")
    home = (await call.remote.module("fetch", {"src": user, "dest": dest, "_expand": True})).get("file")
    is_path = isinstance(home, str) and home.startswith("/") and home.isprintable()
    return posixpath.normpath(str(home)).rstrip("/") + slash + rest if is_path and rest else src


def _finish(
    module_result: Result, incoming: _IncomingFile, target: Path, src: str, *, validate: bool
) -> dict[str, Any]:
    """Move the received file into place, and return the task's result."""
    if not module_result.get("sent"):
        raise ActionFailed(f"the host did not send {src}", file=src, dest=str(target))
    claimed = module_result.get("checksum")
    claimed = claimed if isinstance(claimed, str) and claimed.isalnum() else None
    result = {"checksum": incoming.checksum(), "file": src, "remote_checksum": claimed}
    if validate and result["checksum"] != claimed:
        raise ActionFailed("checksum mismatch", dest=str(target), **result)
    incoming.commit()
    return {**result, "changed": True, "remote_md5sum": None}


async def _describe(call: ActionCall, incoming: _IncomingFile, target: Path, result: Result) -> dict[str, Any]:
    """Return `result` with the path and the MD5 of the local file."""
    return {**result, "dest": str(target), "md5sum": await _with_controller(call, incoming.stored_digest, "md5")}


def local_path(basedir: str, host: str, src: str, dest: str, flat: bool) -> Path:  # noqa: FBT001  # see `on_controller`
    """Return the local file: `dest` itself, `dest/NAME`, or `dest/HOST/PATH`."""
    base = Path(basedir or ".").absolute()
    dest_path = Path(dest).expanduser()
    dest_path = dest_path if dest_path.is_absolute() else base / dest_path
    if flat:
        if dest.endswith("/"):
            if posixpath.basename(src) in ("", ".", ".."):
                raise ActionFailed(f"src must name a file, not a directory: {src}")
            return dest_path / posixpath.basename(src)
        if is_dir(dest_path):
            raise ActionFailed(
                "dest is an existing directory, use a trailing slash if you want to fetch src into that directory"
            )
        return dest_path
    remote_path = posixpath.normpath("/" + src.replace("\\", "/"))  # `..` cannot climb above the root
    if not _safe_parts(remote_path):
        raise ActionFailed(f"src must name a file, not a directory: {src}")
    return dest_path.joinpath(*_safe_parts(host), *_safe_parts(remote_path))


def _safe_parts(path: str) -> list[str]:
    """Split a path at its slashes. Raises ActionFailed if a part is `..`.

    Host names are split in the same way, because they may contain slashes too.
    """
    parts = [part for part in path.split("/") if part not in ("", ".")]
    if ".." in parts:
        raise ActionFailed(f"fetch: {path} escapes its directory with '..'")
    return parts


class _IncomingFile:
    """A temporary file next to the destination, created when the first chunk arrives."""

    UNAWAITED = ("write", "discard")  # `checksum` raises the errors of `write` before the file is committed

    def __init__(self, target: Path) -> None:
        self._target = target
        self._stream: BinaryIO | None = None
        self._name = ""
        self._digest = hashlib.sha1(usedforsecurity=False)

    def write(self, data: bytes) -> None:
        """Write the next chunk. Raises ActionFailed on failure."""
        try:
            self._opened().write(data)
        except OSError as error:
            raise ActionFailed(f"cannot write {self._target}: {error.strerror or error}") from error
        self._digest.update(data)

    def checksum(self) -> str:
        """Return the SHA-1 of the data received."""
        return self._digest.hexdigest()

    def stored_digest(self, algorithm: str) -> str | None:
        """Return the checksum of the file at the destination, or None if there is none."""
        try:
            return _digest(self._target, algorithm) if is_file(self._target) else None
        except ValueError:  # a FIPS system has no MD5
            return None

    def commit(self) -> None:
        """Move the file into place, creating it first if it is empty. Raises ActionFailed."""
        try:
            self._opened().close()
            os.chmod(self._name, _mode_for(self._target))  # noqa: PTH101  # a temporary file that pyplay created
            os.replace(self._name, self._target)  # noqa: PTH105  # a plain string from mkstemp
            self._name = ""
        except OSError as error:
            raise ActionFailed(f"cannot write {self._target}: {error.strerror or error}") from error

    def discard(self) -> None:
        """Remove the temporary file unless it was committed."""
        if self._stream is not None:
            self._stream.close()
        if self._name:
            Path(self._name).unlink(missing_ok=True)

    def _opened(self) -> BinaryIO:
        if self._stream is None:
            self._target.parent.mkdir(parents=True, exist_ok=True)
            descriptor, self._name = tempfile.mkstemp(prefix=".pyplay-", dir=self._target.parent)
            self._stream = os.fdopen(descriptor, "wb")
        return self._stream


def _mode_for(target: Path) -> int:
    """Return the mode for a fetched file: 0666 minus the umask, and minus any bits that the old file lacks."""
    umask = os.umask(0o077)
    os.umask(umask)
    return 0o666 & ~umask & (target.stat().st_mode if is_file(target) else 0o666)


def _digest(path: Path, algorithm: str) -> str:
    """Return a file's checksum. The host chose its size, so a large file is read in a thread."""
    if path.stat().st_size > _CHUNK_SIZE:
        require_thread()
    digest = hashlib.new(algorithm, usedforsecurity=False)
    with path.open("rb") as stream:
        while data := stream.read(_CHUNK_SIZE):
            digest.update(data)
    return digest.hexdigest()
