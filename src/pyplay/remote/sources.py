"""The importer for Python files that the controller sends, and the entry point of the Runner.

Each of those files is called a *part*. Parts arrive in zips, and are kept in memory.

`bootstrap` executes this file first, with a global `PARTS` that holds the Runner's own files. `PARTS` maps each path to
(digest, data, is_bytecode). The last lines of this file then start the Runner, the process that runs modules on the
host. `transport.shipping.payload` builds all this on the controller. Python 3.6 and up.
"""

import marshal
import sys
import zlib


class Sources:
    """A finder and loader for `sys.meta_path` that imports parts from memory.

    Attributes:
        parts: The content of each part, by digest.
        compiled: The digests of the parts whose content is a `.pyc` file and not source.
        table: The parts of the module that is being run, as {name: (digest, path)}.
        runner_table: The Runner's own parts, in the same form.
    """

    def __init__(self):
        self.parts = {}
        self.compiled = set()
        self.codes = {}
        self.table = {}
        self.runner_table = {}
        self.spec = type(sys.__spec__)

    def add_part(self, digest, data, compiled):
        """Store a received part."""
        self.parts[digest] = data
        if compiled:
            self.compiled.add(digest)
        else:
            # A part that was sent as bytecode is sent again as source if a module needs that.
            self.compiled.discard(digest)

    def add_zip(self, data: bytes, files: dict) -> None:
        """Store the members of a zip from `shipping.archive`. `files` has their digests, by the path of the source.

        `zipimport` needs a file, and importing `zipfile` takes longer than starting the Runner.
        Source: PKWARE's APPNOTE.TXT, section 4.3.7 (local file header).
        """
        at = 0
        while data[at : at + 4] == b"PK\3\4":
            start = at + 30 + int.from_bytes(data[at + 26 : at + 28], "little")
            path = data[at + 30 : start].decode()
            at = start + int.from_bytes(data[at + 18 : at + 22], "little")
            self.add_part(files[path.rstrip("c")], zlib.decompress(data[start:at], -15), path.endswith(".pyc"))

    @staticmethod
    def table_of(files: dict) -> dict:
        """Return a `table` for the digests in `files`, which are listed by path."""
        table = {path[:-3].replace("/", "."): (digest, path) for path, digest in files.items()}
        return {**table, **{name[:-9]: table[name] for name in table if name.endswith(".__init__")}}

    def find_spec(self, name, path=None, target=None):  # noqa: ARG002  # the protocol's argument
        """Return the spec of a part of the current module, or None."""
        entry = self.entry(name)
        if entry is None:
            return None
        spec = self.spec(name, self, origin=entry[1], is_package=bool(self.entry(name + ".__init__")))
        spec.has_location = True
        return spec

    def entry(self, name):
        """Return the table entry of a part, or None."""
        return self.table.get(name) or self.runner_table.get(name)

    def create_module(self, spec):
        """Return None, so that Python creates the module object as usual."""

    def exec_module(self, module):
        """Run the code of a part in its module."""
        entry = self.entry(module.__name__)
        if self.parts[entry[0]]:  # skip empty parts, because even their compilation can take 1 ms
            exec(self.code(entry[0], entry[1]), module.__dict__)  # this is an importer

    def code(self, digest, path):
        """Return the compiled code of a part; it is compiled once, unless it arrived compiled."""
        code = self.codes.get(digest)
        if code is None:
            data = self.parts[digest]
            if digest in self.compiled:
                code = marshal.loads(data[16:])
            else:
                code = compile(data, path, "exec", dont_inherit=True)
            self.codes[digest] = code
        return code

    def get_source(self, name):
        """Return the source of a part, for tracebacks; None if it was sent as bytecode."""
        entry = self.entry(name)
        return entry and self.text(entry[0])

    def text(self, digest: str) -> "str | None":
        """Return the source of a part, or None."""
        return None if digest in self.compiled else self.parts[digest].decode("utf-8", "replace")


# This exit status tells the interpreter discovery script not to try another Python, because Python is not the problem.
FATAL_STATUS = 129


def begin(parts):
    """Run the Runner from the parts sent with this file. Fatal errors go to standard error."""
    try:
        if sys.getfilesystemencoding() != "utf-8":
            restart_in_utf8(parts)
        serve(parts)
    except OSError as error:  # the host has no process, memory or file descriptor left
        sys.stderr.write("%s\n" % error)
        sys.exit(FATAL_STATUS)


def restart_in_utf8(parts):
    """Start again under a UTF-8 locale, if the host has one. Python 3.6 ignores `-X utf8`.

    The new process puts LC_ALL back, so that tasks still see the user's locale.
    """
    import _locale  # noqa: PLC0415
    import os  # noqa: PLC0415

    for name in ("C.UTF-8", "en_US.UTF-8") if sys.version_info < (3, 7) and "old" not in globals() else ():
        try:
            _locale.setlocale(_locale.LC_CTYPE, name)
        except _locale.Error:
            continue
        fd, end = os.pipe()
        os.write(end, zlib.compress(marshal.dumps((globals()["s"], parts, os.getenv("LC_ALL")))))
        os.set_inheritable(fd, True)  # noqa: FBT003  # the library's signature
        program = (
            "import os,zlib,marshal;s,PARTS,old=marshal.loads(zlib.decompress(os.read(%d,65536)));os.close(%d);"
            "os.environ.update(LC_ALL=old)if old else os.environ.pop('LC_ALL');exec(s)" % (fd, fd)
        )
        os.execve(
            sys.executable, [sys.executable, "-I", "-S", "-c", program, sys.argv[1]], dict(os.environ, LC_ALL=name)
        )


def serve(parts):
    """Import the Runner from its parts, and run it."""
    sources = Sources()
    for part in parts.values():
        sources.add_part(*part)
    sources.runner_table = sources.table_of({path: part[0] for path, part in parts.items()})
    sys.meta_path.insert(0, sources)
    from pyplay.remote.runner import Runner  # noqa: PLC0415  # importable only now

    Runner(sources).run()


if "PARTS" in globals():
    begin(globals()["PARTS"])
