"""copy: copy a file, a directory or a string to the host. Content is sent only if its checksum differs."""

from __future__ import annotations

import asyncio
import json
import os
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionFailed
from pyplay.actions.files import Content, preserved_mode, read_content, search, with_mode
from pyplay.actions.options import boolean, text
from pyplay.source import outside
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Awaitable, Iterable

    from pyplay.actions.base import ActionCall

OPTIONS = {
    "extends": "copy",
    "options": {
        "src": {
            "type": "path",
            "blank_unset": True,
            "doc": "The file or directory to copy. It is on the controller, or on the host with `remote_src`.",
        },
    },
    "required_one_of": [["src", "content"]],
}

_SIDE_BY_SIDE = 8
_OURS = ("content", "decrypt", "local_follow")  # options handled on the controller
_ATTRIBUTES = (
    "owner",
    "group",
    "attributes",
    "attr",
    "selevel",
    "serole",
    "setype",
    "seuser",
    "unsafe_writes",
    "follow",
)


async def run(call: ActionCall) -> dict[str, Any]:
    """Copy `src` or `content` to `dest`."""
    args = call.args
    if boolean(args, "remote_src"):
        return await call.remote.module("copy", args)
    _check(args)
    if "content" in args:
        return await _put(call, Content.of(_text_of(args["content"])), name="", source="")
    src = str(args["src"])
    path = search(call, "files", src)
    if outside.is_dir(path):
        return await _Tree(call, path, src).copy()
    content = await call.render(_read, call, path, boolean(args, "decrypt", default=True))
    return await _put(call, content, name=os.path.basename(path), source=path)  # noqa: PTH119  # as above


def _check(args: dict[str, Any]) -> None:
    if args.get("content") is None:
        args.pop("content", None)
    if not args.get("src") and "content" not in args:
        raise ActionFailed("src (or content) is required")
    if not args.get("dest"):
        raise ActionFailed("dest is required")
    if args.get("src") and "content" in args:
        raise ActionFailed("src and content are mutually exclusive")
    if "content" in args and str(args["dest"]).endswith("/"):
        raise ActionFailed("can not use content with a dir as dest")


def _read(call: ActionCall, path: str, decrypt: bool) -> Content:  # noqa: FBT001  # goes through render
    return read_content(call, path, decrypt=decrypt)


def _text_of(content: Any) -> bytes:
    """Return the bytes of `content`: mappings and lists as JSON in ASCII, anything else as text, as in core."""
    if isinstance(content, bytes):
        return content
    shown = json.dumps(content) if isinstance(content, (dict, list, tuple)) else str(content)
    return shown.encode("utf-8", "surrogateescape")


async def _put(call: ActionCall, content: Content, *, name: str, source: str) -> dict[str, Any]:
    """Send the checksum to the host, which requests the content if its file differs."""
    args = with_mode({key: value for key, value in call.args.items() if key not in _OURS}, source)
    return await put_content(call, args, content, name=name, source=source)


async def put_content(
    call: ActionCall, args: dict[str, Any], content: Content, *, name: str, source: str
) -> dict[str, Any]:
    """Run the copy module, offering `content`. `name` is used if `dest` is a directory, and `source` in the diff.

    A `checksum` that the task demands is compared here. Raises ActionFailed if it differs.
    """
    wanted = text(args, "checksum")
    if wanted and wanted != content.checksum:
        raise ActionFailed(
            f"the source has the checksum {content.checksum}, not {wanted}",
            checksum=content.checksum,
            expected_checksum=wanted,
            diff=[],
        )
    limit = call.settings.max_diff_size or None
    module_args = {**args, "checksum": content.checksum, "_size": content.size, "_diff_limit": limit}
    if name:
        module_args["_name"] = name
    if source:
        module_args.update(src=source, _source=source)
    result = await call.remote.module("copy", module_args, blobs={"src": content.source})
    result.setdefault("diff", [])  # as in ansible-core, whether or not one is asked for
    if result.get("failed"):
        result.setdefault("checksum", content.checksum)
    if "diff" in result and not call.diff:
        result["diff"] = []
    return result


@dataclass(slots=True)
class _LocalPath:
    """An entry of the local tree: its local path, and its path relative to `dest`."""

    path: str
    below: str


class _Tree:
    """A local directory being copied. With a trailing `/`, its contents go into `dest` rather than the directory."""

    def __init__(self, call: ActionCall, path: str, src: str) -> None:
        self._call, self._path, self._src = call, path, src
        args = call.args
        dest = str(args["dest"])
        self._dest = dest
        self._root = dest if src.endswith("/") else os.path.join(dest, os.path.basename(path))  # noqa: PTH118, PTH119  # text for another host
        self._follow = boolean(args, "local_follow", default=True)
        self._decrypt = boolean(args, "decrypt", default=True)
        self._gate = asyncio.Semaphore(_SIDE_BY_SIDE)
        self._files: list[_LocalPath] = []
        self._links: list[_LocalPath] = []
        self._directories: list[_LocalPath] = []

    async def copy(self) -> dict[str, Any]:
        """Copy the tree; directories first, then files concurrently."""
        self._walk()
        directories = [await self._directory(entry) for entry in self._directories]
        files = await self._all(self._file(entry) for entry in self._files)
        links = await self._all(self._link(entry) for entry in self._links)
        results = [*directories, *files, *links]
        failed = next((result for result in results if result.get("failed")), None)
        if failed is not None:
            return failed
        if len(files) == 1:  # report the last operation, as if that file were copied alone
            last = [*files, *self._leaves(directories), *links][-1]
            reported = {key: value for key, value in last.items() if key != "diff" or last is files[0]}
            return {**reported, "changed": any(result.get("changed") for result in results)}
        done: dict[str, Any] = {
            "changed": any(result.get("changed") for result in results),
            "dest": os.path.join(self._dest, "") if self._src.endswith("/") else self._dest,  # noqa: PTH118  # text for another host
            "src": self._path + ("/" if self._src.endswith("/") else ""),
        }
        diffs = [diff for result in results if result.get("changed") for diff in _diffs(result)]
        return {**done, "diff": diffs} if diffs else done

    def _leaves(self, results: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Return the results of the leaf directories below the root."""
        names = [entry.below for entry in self._directories]
        return [
            {**result, "dest": result.get("path")}
            for name, result in zip(names, results, strict=True)
            if name and not any(other.startswith(f"{name}/") for other in names)
        ]

    def _walk(self) -> None:
        """Collect the entries to copy. Raises ActionFailed for a link to an ancestor of the whole tree."""
        self._walk_below("", (outside.realpath(self._path),))

    def _walk_below(self, below: str, above: tuple[str, ...]) -> None:
        """Collect the entries of one directory; `above` holds the real paths of it and its ancestors."""
        base = os.path.join(self._path, below)  # noqa: PTH118  # a remote path
        self._directories.append(_LocalPath(base, below))
        inner: list[tuple[str, str]] = []
        for name in sorted(outside.listdir(base)):
            path, place = os.path.join(base, name), os.path.join(below, name)  # noqa: PTH118  # as above
            if outside.is_link(path) and not self._goes_through(path, above):
                self._links.append(_LocalPath(path, place))
            elif outside.is_dir(path):
                inner.append((place, outside.realpath(path)))
            else:
                self._files.append(_LocalPath(path, place))
        for place, real in inner:
            self._walk_below(place, (*above, real))

    def _goes_through(self, link: str, above: tuple[str, ...]) -> bool:
        """Whether to copy the link's target instead of the link. Raises ActionFailed if that would recurse forever."""
        if not self._follow or not outside.exists(link):
            return False
        real = outside.realpath(link)
        if not any(f"{path}/".startswith(f"{real.rstrip('/')}/") for path in above):
            return True
        if f"{real}/".startswith(f"{above[0]}/"):
            return False  # it points to an ancestor within the tree
        raise ActionFailed(
            f"cannot follow the link {link}: it points to {real}, which contains the tree being copied. Set "
            "local_follow: false to copy links as links"
        )

    def _below(self, entry: _LocalPath) -> str:
        return os.path.join(self._root, entry.below) if entry.below else self._root.rstrip("/") or "/"  # noqa: PTH118  # text for another host

    async def _directory(self, entry: _LocalPath) -> dict[str, Any]:
        args = self._attributes()
        mode = self._call.args.get("directory_mode")
        if mode is not None:
            args["mode"] = preserved_mode(entry.path) if mode == "preserve" else mode
        result = await self._call.remote.module("file", {**args, "path": self._below(entry), "state": "directory"})
        return {key: value for key, value in result.items() if key != "diff"}

    async def _file(self, entry: _LocalPath) -> dict[str, Any]:
        async with self._gate:
            content = await self._call.render(_read, self._call, entry.path, self._decrypt)
            left_out = (*_OURS, "checksum", "directory_mode")
            args = {key: value for key, value in self._call.args.items() if key not in left_out}
            args = with_mode({**args, "dest": self._below(entry)}, entry.path)
            return await put_content(self._call, args, content, name="", source=entry.path)

    async def _link(self, entry: _LocalPath) -> dict[str, Any]:
        async with self._gate:
            args = {**self._attributes(), "src": outside.readlink(entry.path), "path": self._below(entry)}
            return await self._call.remote.module("file", {**args, "state": "link", "force": True, "follow": False})

    def _attributes(self) -> dict[str, Any]:
        return {key: self._call.args[key] for key in _ATTRIBUTES if key in self._call.args}

    async def _all(self, calls: Iterable[Awaitable[dict[str, Any]]]) -> list[dict[str, Any]]:
        return list(await asyncio.gather(*calls))


def _diffs(result: dict[str, Any]) -> list[Any]:
    diff = result.get("diff")
    if not diff:
        return []
    return diff if isinstance(diff, list) else [diff]  # pyright: ignore[reportUnknownVariableType]  # JSON
