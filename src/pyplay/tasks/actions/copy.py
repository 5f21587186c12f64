"""copy: copy a file, a directory or a string to the host. Content is sent only if its checksum differs."""

import asyncio
import json
import os
from collections import deque
from collections.abc import Awaitable, Callable, Iterable, Sequence
from functools import cached_property, partial
from itertools import islice
from typing import Any

from pyplay.base.blocking import require_thread
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Result
from pyplay.language.templating.secrets import HAS_SECRET_CONTENT
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ObservedRemote
from pyplay.tasks.actions.copy_batches import Batches, LocalPath, batches_of, contents_of
from pyplay.tasks.actions.files import Content, preserved_mode, read_content, search, with_mode
from pyplay.tasks.actions.options import boolean, text

TRAITS = {
    "local_file": ("src",),
    "ahead": "copy",
    "makes": ("dest",),
    "sends_files": True,
    "touches": {"independent": True, "writes": ("dest",), "reads": ("src",)},
    "whole_file": True,
    "exact_check": True,
    "observed": "owner group mode unsafe_writes src content dest backup force validate directory_mode follow "
    "local_follow checksum decrypt",
}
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

_Directory = tuple[str, tuple[str, ...]]  # the arguments of `_walk_directory`
_FileCall = tuple[dict[str, Any], Content]  # the arguments of the module, and what it may request
_MAX_CONCURRENT_COPIES = 8
_BATCHES_AHEAD = 3
_MANY_FILES = 4  # from this number on, files are sent in batches
_CONTROLLER_OPTIONS = ("content", "decrypt", "local_follow")  # not passed to the module
_ATTRIBUTE_OPTIONS = (
    "owner",
    "group",
    "attributes",
    "attr",
    "selevel",
    "serole",
    "setype",
    "seuser",
    "unsafe_writes",
)


async def run(call: ActionCall) -> Result:
    """Copy `src` or `content` to `dest`."""
    args = call.args
    if boolean(args, "remote_src"):
        return await call.remote.module("copy", args)
    _check_args(args)
    if "content" in args:
        return await _put(call, Content.of(_encode_content(args["content"])), name="", source="")
    src = str(args["src"])
    path = search(call, "files", src)
    if inputs.is_dir(path):
        return await _TreeCopy(call, path, src).copy()
    content = await call.render(partial(read_content, call, path, decrypt=boolean(args, "decrypt", default=True)))
    return await _put(call, content, name=os.path.basename(path), source=path)  # noqa: PTH119  # plain strings


def _check_args(args: dict[str, Any]) -> None:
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


def _encode_content(content: Any) -> bytes:
    """Return the `content` option as bytes. As in Ansible, mappings and lists become ASCII JSON."""
    if isinstance(content, bytes):
        return content
    try:
        serialized = json.dumps(content) if isinstance(content, (dict, list, tuple)) else str(content)
    except TypeError as error:
        raise ActionFailed(f"content cannot be written as JSON: {error}; quote dates, or use to_yaml") from None
    return serialized.encode("utf-8", "surrogateescape")


async def _put(call: ActionCall, content: Content, *, name: str, source: str) -> Result:
    """Send the checksum to the host, which requests the content if its file differs."""
    args = with_mode({key: value for key, value in call.args.items() if key not in _CONTROLLER_OPTIONS}, source)
    return await put_content(call, args, content, name=name, source=source)


async def put_content(call: ActionCall, args: dict[str, Any], content: Content, *, name: str, source: str) -> Result:
    """Run the copy module, which requests `content` only if the host's file differs.

    `name` is the file name to use if `dest` is a directory. `source` is the source's name in the result and the diff.
    """
    return await _send(call, _module_args(call, args, content, name=name, source=source), content)


def _module_args(call: ActionCall, args: dict[str, Any], content: Content, *, name: str, source: str) -> dict[str, Any]:
    limit = call.settings.max_diff_size or None
    module_args = {**args, "checksum": content.checksum, "_size": content.size, "_diff_limit": limit}
    if (expected := text(args, "checksum")) and expected != content.checksum:
        module_args["_unmet_checksum"] = expected
    if name:
        module_args["_name"] = name
    if source:
        module_args.update(src=source, _source=source)
    return module_args


async def _send(call: ActionCall, module_args: dict[str, Any], content: Content) -> Result:
    result = await call.remote.module("copy", module_args, blobs={"src": content.source})
    result.setdefault("diff", [])  # as in ansible-core, the key is present even without --diff
    if result.get("failed"):
        result.setdefault("checksum", content.checksum)
    secrets = call.templar.environment.secrets
    if secrets and isinstance(content.source, bytes) and secrets.spans(content.source.decode("utf-8", "replace")):
        result[HAS_SECRET_CONTENT] = True
    if "diff" in result and not call.diff:
        result["diff"] = []
    return result


class _TreeCopy:
    """Copies a local directory to the host. Of `dir/` and of a relative `dir/.`, only the contents are copied."""

    def __init__(self, call: ActionCall, path: str, src: str) -> None:
        self._call, self._path, self._src = call, path, src
        args = call.args
        dest = str(args["dest"])
        self._dest = dest
        self._is_contents = src.endswith("/") or (not src.startswith(("/", "~")) and f"/{src}".endswith("/."))
        self._root = dest if self._is_contents else os.path.join(dest, os.path.basename(path))  # noqa: PTH118, PTH119  # text for another host
        self._follow = boolean(args, "local_follow", default=True)
        self._decrypt = boolean(args, "decrypt", default=True)
        self._files: list[LocalPath] = []
        self._links: list[LocalPath] = []
        self._directories: list[LocalPath] = []
        self._parents: set[str] = set()

    async def copy(self) -> Result:
        """Copy the tree; directories first, then files concurrently."""
        await self._call.render(self._walk)
        if len(self._directories) == 1 and not (self._files or self._links):
            self._directories.clear()  # as in ansible-core, an empty directory is not copied
        if len(self._files) < _MANY_FILES:
            directories = [await self._make_directory(entry) for entry in self._directories]
            files = await _concurrently(self._copy_file, self._files)
        elif isinstance(self._call.remote, ObservedRemote):
            directories, files = await self._copy_observed(self._call.remote)
        else:
            directories, files = await self._copy_in_batches()
        links = await _concurrently(self._copy_link, self._links)
        results = [*directories, *files, *links]
        failed = next((result for result in results if result.get("failed")), None)
        if failed is not None:
            return failed
        if len(files) == 1:  # report the last operation, as if that file were copied alone
            last = [*files, *self._leaf_results(directories), *links][-1]
            reported = {key: value for key, value in last.items() if key != "diff" or last is files[0]}
            return {**reported, "changed": any(result.get("changed") for result in results)}
        summary: dict[str, Any] = {
            "changed": any(result.get("changed") for result in results),
            "dest": os.path.join(self._dest, ""),  # noqa: PTH118  # text for another host
            "src": self._path + ("/" if self._src.endswith("/") else ""),
        }
        diffs = [diff for result in results if result.get("changed") for diff in _diffs(result)]
        return {**summary, "diff": diffs} if diffs else summary

    async def _copy_in_batches(self) -> tuple[list[dict[str, Any]], list[dict[str, Any]]]:
        """Return the results of the directories and of the files. Most files need no call of their own."""
        call = self._call
        directories = [await self._make_directory(self._directories[0])]
        batches = Batches(call, {**self._file_args(), "dest": self._root}, decrypt=self._decrypt)
        known = await batches.check_directories(self._directories[1:], self._directory_mode)
        for entry, result in zip(self._directories[1:], known, strict=True):
            directories.append(result or await self._make_directory(entry))
        known = await batches.copy_files(self._files)
        left = [entry for entry, result in zip(self._files, known, strict=True) if not result]
        own = iter(await _concurrently(self._copy_file, left))
        return directories, [result or next(own) for result in known]

    async def _copy_observed(self, remote: ObservedRemote) -> tuple[list[Result], list[Result]]:
        """Like `_copy_in_batches`, with a call for each entry. Only those that change something go to the host."""
        call, directories = self._call, [await self._make_directory(self._directories[0])]
        is_new = directories[0].get("changed")  # then little is there yet
        for batch in batches_of(self._directories[1:]):
            calls = list(map(self._directory_args, batch))
            await remote.prefetch("file", () if is_new else calls)
            directories += [await self._send_directory(args) for args in calls]
        files: list[Result] = []

        async def prefetch(entries: Sequence[LocalPath]) -> list[_FileCall]:
            calls = await call.render(self._file_calls, entries)
            await remote.prefetch("copy", () if is_new else [args for args, _ in calls])
            return calls

        batches = batches_of(self._files)
        coming = [asyncio.create_task(prefetch(entries)) for entries in islice(batches, _BATCHES_AHEAD)]
        try:
            while coming:  # the host answers for the next batches while this one is dealt with
                ready = await coming.pop(0)
                coming += [asyncio.create_task(prefetch(entries)) for entries in islice(batches, 1)]
                files += await _concurrently(lambda file_call: _send(call, *file_call), ready)
        finally:
            for task in coming:
                task.cancel()
        return directories, files

    def _leaf_results(self, results: list[Result]) -> list[Result]:
        """Return the results of the directories that hold no file or directory. The root is left out."""
        names = [entry.relative_path for entry in self._directories]
        return [
            {**result, "dest": result.get("path")}
            for name, result in zip(names, results, strict=True)
            if name and name not in self._parents and not any(other.startswith(f"{name}/") for other in names)
        ]

    def _walk(self) -> None:
        """Collect the entries to copy. Raises ActionFailed if a link points to a directory that contains the tree."""
        for entries in (self._directories, self._files, self._links):  # `render` may call this again, in a thread
            entries.clear()
        pending: list[_Directory] = [("", (inputs.realpath(self._path),))]
        while pending:
            pending += reversed(self._walk_directory(*pending.pop()))
        self._parents = _parents(entry.relative_path for entry in self._files)
        if self._is_contents:
            self._parents.add("")

    def _walk_directory(self, relative_path: str, ancestors: tuple[str, ...]) -> list[_Directory]:
        """Collect the entries of one directory, and return its subdirectories.

        `ancestors` holds the real paths from the tree's root down to this directory.
        """
        base = os.path.join(self._path, relative_path)  # noqa: PTH118  # plain strings
        if len(self._directories) >= inputs.MANY_DIRECTORIES:
            require_thread()  # a large tree would block the event loop, so `render` starts again in a thread
        if len(self._directories) >= inputs.MAX_DIRECTORIES:
            raise ActionFailed(f"{self._path} has more than {inputs.MAX_DIRECTORIES} directories; use synchronize")
        self._directories.append(LocalPath(base, relative_path))
        subdirectories: list[_Directory] = []
        inputs.read_ahead("tree", base, self._follow)
        for name in sorted(inputs.listdir(base)):
            path, entry_path = os.path.join(base, name), os.path.join(relative_path, name)  # noqa: PTH118  # plain strings
            if inputs.is_link(path) and not self._should_follow(path, ancestors):
                self._links.append(LocalPath(path, entry_path))
            elif inputs.is_dir(path):
                subdirectories.append((entry_path, (*ancestors, inputs.realpath(path))))
            else:
                self._files.append(LocalPath(path, entry_path))
        return subdirectories

    def _should_follow(self, link: str, ancestors: tuple[str, ...]) -> bool:
        """Whether to copy the link's target instead of the link.

        A link to one of its `ancestors` is copied as a link, because following it would recurse forever. Raises
        ActionFailed if the link points to a directory that contains the whole tree.
        """
        if not self._follow or not inputs.exists(link):
            return False
        real = inputs.realpath(link)
        if not any(f"{path}/".startswith(f"{real.rstrip('/')}/") for path in ancestors):
            return True
        if f"{real}/".startswith(f"{ancestors[0]}/"):
            return False  # it points to an ancestor within the tree
        raise ActionFailed(
            f"cannot follow the link {link}: it points to {real}, which contains the tree being copied. Set "
            "local_follow: false to copy links as links"
        )

    def _remote_path(self, entry: LocalPath) -> str:
        return os.path.join(self._root, entry.relative_path) if entry.relative_path else self._root.rstrip("/") or "/"  # noqa: PTH118  # text for another host

    async def _make_directory(self, entry: LocalPath) -> Result:
        return await self._send_directory(self._directory_args(entry))

    async def _send_directory(self, args: dict[str, Any]) -> Result:
        result = await self._call.remote.module("file", args)
        return {key: value for key, value in result.items() if key != "diff"}

    def _directory_args(self, entry: LocalPath) -> dict[str, Any]:
        args = self._attributes()
        if (mode := self._directory_mode(entry)) is not None:
            args["mode"] = mode
        if entry.relative_path in self._parents and args.keys() - {"unsafe_writes"}:
            args["_if_new"] = True  # as in ansible-core, which makes such a directory only on the way to a file
            if entry.relative_path and not boolean(self._call.args, "force", default=True):
                args["_unless_has"] = self._files_below[entry.relative_path]  # it skips the way to an existing file
        return {**args, "path": self._remote_path(entry), "state": "directory"}

    @cached_property
    def _files_below(self) -> dict[str, list[str]]:
        """For each subdirectory, the paths of all files below it, relative to it."""
        files: dict[str, list[str]] = {}
        for _, path in self._files:
            for parent in _parents([path]):
                files.setdefault(parent, []).append(path.removeprefix(f"{parent}/"))
        return files

    def _directory_mode(self, entry: LocalPath) -> Any:
        mode = self._call.args.get("directory_mode")
        return preserved_mode(entry.path) if mode == "preserve" else mode

    def _file_args(self) -> dict[str, Any]:
        left_out = (*_CONTROLLER_OPTIONS, "checksum", "directory_mode")
        if len(self._directories) > 1:  # as in ansible-core, a recursive copy replaces links on the host
            left_out += ("follow",)
        return {key: value for key, value in self._call.args.items() if key not in left_out}

    async def _copy_file(self, entry: LocalPath) -> Result:
        ((args, content),) = await self._call.render(self._file_calls, [entry])
        return await _send(self._call, args, content)

    def _file_calls(self, entries: Sequence[LocalPath]) -> list[_FileCall]:
        common, calls = self._file_args(), list[_FileCall]()
        for entry, content in zip(entries, contents_of(self._call, entries, decrypt=self._decrypt), strict=True):
            args = with_mode({**common, "dest": self._remote_path(entry)}, entry.path)
            calls.append((_module_args(self._call, args, content, name="", source=entry.path), content))
        return calls

    async def _copy_link(self, entry: LocalPath) -> Result:
        args = {**self._attributes(), "src": inputs.readlink(entry.path), "path": self._remote_path(entry)}
        return await self._call.remote.module("file", {**args, "state": "link", "force": True, "follow": False})

    def _attributes(self) -> dict[str, Any]:
        return {key: self._call.args[key] for key in _ATTRIBUTE_OPTIONS if key in self._call.args}


async def _concurrently[T](function: Callable[[T], Awaitable[Result]], items: Sequence[T]) -> list[Result]:
    """Return the results of `function` for `items`.

    After an exception no call is begun. It is raised once those under way have ended, so that their changes are
    recorded.
    """
    results: dict[int, Result] = {}
    waiting = deque(enumerate(items))

    async def work() -> None:
        try:
            while waiting:
                number, item = waiting.popleft()
                results[number] = await function(item)
        finally:
            waiting.clear()

    workers = (work() for _ in items[:_MAX_CONCURRENT_COPIES])
    for error in filter(None, await asyncio.gather(*workers, return_exceptions=True)):
        raise error
    return [results[number] for number in range(len(items))]


def _parents(paths: Iterable[str]) -> set[str]:
    """Return all directories above the relative `paths`, with "" for the top."""
    parents: set[str] = set()
    for path in paths:
        parent = path
        while (parent := parent.rpartition("/")[0]) not in parents:
            parents.add(parent)
    return parents


def _diffs(result: Result) -> list[Any]:
    diff = result.get("diff")
    if not diff:
        return []
    return diff if isinstance(diff, list) else [diff]  # pyright: ignore[reportUnknownVariableType]  # JSON
