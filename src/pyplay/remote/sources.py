"""The importer of Python parts that came over the wire, and the first pyplay code that runs on a host.

`shipping.payload` sends this file to `bootstrap`, and with it `PARTS`: module name → (digest, path, is_package, data,
whether that is code or source). The last lines then start the Runner. Python 3.6 and up.
"""

import marshal
import sys


class Sources:
    """Imports parts by name. `table` lists the current module's: name → [digest, path, is_package].

    `own` are the Runner's. `parts` are the sources by digest; those in `compiled` are marshalled code instead.
    """

    def __init__(self):
        self.parts = {}
        self.compiled = set()
        self.codes = {}
        self.table = {}
        self.own = {}
        self.spec = type(sys.__spec__)

    def take(self, digest, data, compiled):
        """Store a received part."""
        self.parts[digest] = data
        if compiled:
            self.compiled.add(digest)
        else:
            self.compiled.discard(digest)  # a part may come as code first, and as source with a module

    def find_spec(self, name, path=None, target=None):  # noqa: ARG002  # the protocol's argument
        """Return the spec of a part of the current module, or None."""
        entry = self.entry(name)
        if entry is None:
            return None
        spec = self.spec(name, self, origin=entry[1], is_package=entry[2])
        spec.has_location = True
        return spec

    def entry(self, name):
        """Return the table entry of a part, or None."""
        return self.table.get(name) or self.own.get(name)

    def create_module(self, spec):
        """Leave the making of the module object to Python."""

    def exec_module(self, module):
        """Run the code of a part in its module."""
        entry = self.entry(module.__name__)
        if self.parts[entry[0]]:  # skip empty parts: the first compilation takes 1 ms
            exec(self.code(entry[0], entry[1]), module.__dict__)  # this is an importer

    def code(self, digest, path):
        """Return the compiled code of a part; it is compiled once, unless it arrived compiled."""
        code = self.codes.get(digest)
        if code is None:
            data = self.parts[digest]
            code = marshal.loads(data) if digest in self.compiled else compile(data, path, "exec", dont_inherit=True)
            self.codes[digest] = code
        return code

    def get_source(self, name):
        """Return the text of a part, for the lines of a traceback; None if only its code came."""
        entry = self.entry(name)
        if entry is None or entry[0] in self.compiled:
            return None
        return self.parts[entry[0]].decode("utf-8", "replace")


ENDED = 129  # this status stops interpreter discovery: the interpreter did work


def begin(parts):
    """Run the Runner from the parts sent with this file. Fatal errors go to standard error."""
    try:
        serve(parts)
    except OSError as error:  # the host has no process, memory or descriptor left
        sys.stderr.write("%s\n" % error)
        sys.exit(ENDED)


def serve(parts):
    """Import the Runner from its parts, and run it."""
    sources = Sources()
    for name, (digest, path, package, data, compiled) in parts.items():
        sources.take(digest, data, compiled)
        sources.own[name] = [digest, path, package]
    sys.meta_path.insert(0, sources)
    from pyplay.remote.runner import Runner  # noqa: PLC0415  # importable only now

    Runner(sources).run()


if "PARTS" in globals():
    begin(globals()["PARTS"])
