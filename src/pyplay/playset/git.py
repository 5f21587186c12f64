"""Git repositories, mirrored into a cache directory by the system's git."""

from __future__ import annotations

import os
import posixpath
import re
import tempfile
from collections.abc import Mapping, Sequence
from typing import NamedTuple
lazy from pathlib import Path

from pyplay.base.shortening import shorten
from pyplay.playset.errors import PlaysetError
from pyplay.playset.programs import LimitError, file_lock, run_limited
from pyplay.playset.values import digest

_TIMEOUT = 600
_MAX_OUTPUT = 64 << 20  # a tiny repository can hold a tree with billions of entries
_REVISION = re.compile(r"\w[^\s:~^?*\[\\{]*")
_REPOSITORY_ENV_VARS = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_QUARANTINE_PATH")
MIRRORS = ".repositories"  # the directory, which no playset can have as its name
DIRECTORY, SUBMODULE, LINK = "040000", "160000", "120000"


class TreeEntry(NamedTuple):
    """A file, directory, link or submodule of a commit."""

    path: str
    mode: str
    object: str
    size: int


def mirror_name(url: str) -> str:
    """Return the name of the directory that mirrors `url`."""
    return digest(url)


class Repository:
    """A local mirror of `url` in `directory`. Any method may raise PlaysetError."""

    def __init__(self, url: str, directory: Path, environ: Mapping[str, str]) -> None:
        self.url, self._directory = url, directory
        self._environ = {name: value for name, value in environ.items() if name not in _REPOSITORY_ENV_VARS}
        self._environ |= {"GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C", "GIT_ALLOW_PROTOCOL": "file:git:http:https:ssh"}
        self._commits: dict[str, str] = {}
        self._entries: dict[str, list[TreeEntry]] = {}

    def fetch(self) -> None:
        """Fetch all references."""
        with file_lock(self._directory.with_suffix(".lock")):
            self._git("init", "--quiet", "--bare", "--template=")
            self._directory.touch()  # its time tells when it was last used
            self._git("fetch", "--quiet", "--prune", "--", self.url, "+refs/*:refs/*")

    def commit(self, revision: str) -> str:
        """Return the commit that a branch, tag or commit names. `HEAD` is the default branch."""
        if revision not in self._commits:
            name = revision
            if revision == "HEAD":
                name = self._git("ls-remote", "--", self.url, "HEAD").decode(errors="replace").partition("\t")[0]
            commit = self._object(f"{name}^{{commit}}", "commit") if _REVISION.fullmatch(name) else None
            if commit is None:
                message = f"{self.url} has no branch, tag or commit '{revision}'"
                raise PlaysetError.of("playset-git", message, help="correct `revision`, or push it")
            if self._object(f"refs/heads/{name}", "commit") not in (None, commit):  # git would prefer the tag
                message = f"in {self.url}, '{revision}' is ambiguous: it names both a branch and a different commit"
                hint = f"write refs/heads/{revision} or refs/tags/{revision}"
                raise PlaysetError.of("playset-git", message, help=hint)
            self._commits[revision] = commit
        return self._commits[revision]

    def tree(self, commit: str) -> str:
        """Return the hash of the tree of `commit`."""
        return self._git("rev-parse", f"{commit}^{{tree}}").decode().strip()

    def entries(self, tree: str) -> list[TreeEntry]:
        """Return everything in a commit or tree, at any depth."""
        if tree not in self._entries:
            listing = os.fsdecode(self._git("ls-tree", "-rtlz", "--full-tree", tree))
            rows = re.findall(r"(\d+) \w+ (\w+) +(\d*)-?\t([^\0]*)\0", listing)
            self._entries[tree] = [TreeEntry(path, mode, name, int(size or 0)) for mode, name, size, path in rows]
        return self._entries[tree]

    def read(self, files: Sequence[TreeEntry]) -> list[bytes]:
        """Return the contents of `files`."""
        output = self._git("cat-file", "--batch", stdin="".join(f"{file.object}\n" for file in files))
        contents: list[bytes] = []
        position = 0
        for file in files:
            start = output.index(b"\n", position) + 1
            contents.append(output[start : start + file.size])
            position = start + file.size + 1
        return contents

    def new_tree(self, root: str, files: Sequence[TreeEntry]) -> str:
        """Return the hash of a tree that has `files`, relative to their directory `root`."""
        relative = [file._replace(path=posixpath.relpath(file.path, root or ".")) for file in files]
        with tempfile.TemporaryDirectory() as scratch:
            index = f"{scratch}/index"
            self._add_to_index(relative, index)
            return self._git("write-tree", GIT_INDEX_FILE=index).decode().strip()

    def check_out(self, commit: str, files: Sequence[TreeEntry], work_tree: Path) -> None:
        """Write `files` into the empty directory `work_tree`, with the `.gitattributes` of the whole `commit`."""
        with tempfile.TemporaryDirectory() as scratch:
            index = f"{scratch}/index"
            self._git("read-tree", commit, GIT_INDEX_FILE=index)
            self._add_to_index(files, index)
            paths = "".join(f"{file.path}\0" for file in files)
            self._git(
                "checkout-index", "-z", "--stdin", stdin=paths, GIT_INDEX_FILE=index, GIT_WORK_TREE=str(work_tree)
            )

    def _add_to_index(self, files: Sequence[TreeEntry], index: str) -> None:
        lines = "".join(f"{file.mode} {file.object}\t{file.path}\0" for file in files)
        self._git("update-index", "--add", "--replace", "-z", "--index-info", stdin=lines, GIT_INDEX_FILE=index)

    def _object(self, name: str, kind: str) -> str | None:
        """Return the hash of the git object `name`, or None if it does not exist or its type is not `kind`."""
        answer = self._git("cat-file", "--batch-check", stdin=f"{name}\n").decode(errors="replace")
        match = re.fullmatch(rf"([0-9a-f]+) {kind} \d+\n", answer)
        return match[1] if match else None

    def _git(self, *args: str, stdin: str = "", **environ: str) -> bytes:
        try:
            process = run_limited(
                ["git", f"--git-dir={self._directory}", *args], os.fsencode(stdin), cwd=None,
                environ=self._environ | environ, timeout=_TIMEOUT, max_bytes=_MAX_OUTPUT,
            )  # fmt: skip
        except FileNotFoundError as error:
            raise PlaysetError.of("no-git", f"{self.url} needs git", help="install git") from error
        except LimitError as error:
            message = f"{self.url}: git {args[0]} {error}"
            raise PlaysetError.of("playset-git", message, help="check the server and the repository") from error
        if process.returncode:
            reason = shorten(process.stderr.decode(errors="replace").strip().partition("\n")[0], 300)
            raise PlaysetError.of("playset-git", f"{self.url}: {reason}", help="check the URL with `git ls-remote`")
        return process.stdout


class Repositories:
    """The git repositories that one reconcile (one evaluation of a playset) reads.

    Each repository is fetched only once, so that all applications see the same commits.
    """

    def __init__(self, directory: Path, environ: Mapping[str, str]) -> None:
        self._directory, self._environ = directory, environ
        self._fetched: dict[str, Repository] = {}

    def get(self, url: str) -> Repository:
        """Return the repository at `url`. Raises PlaysetError if it cannot be fetched."""
        if url not in self._fetched:
            repository = Repository(url, self._directory / mirror_name(url), self._environ)
            repository.fetch()
            self._fetched[url] = repository
        return self._fetched[url]
