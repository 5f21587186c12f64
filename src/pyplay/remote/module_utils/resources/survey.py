"""The base of surveys, which find the resources of a call. A built-in module names its own in `resource.survey`."""

from pyplay.remote.module_utils import files

UNSURE = "_unsure"
"""A check-mode result key: the call itself changes the state that its prediction depends on."""


class UnobservableError(Exception):
    """This resource cannot be observed from its identity alone."""


class Survey:
    """The resources of one run of a module. `code` holds the module's own names; `paths` resolves paths."""

    exact = True
    """Whether `targets` sees everything that decides the outcome.

    If not, a guard first runs the module in check mode.
    """
    acts = False
    """Whether the module may do things that alter no resource: a restart, a refresh of package lists."""

    def __init__(self, module, code, paths):
        self.module, self.args, self.code, self.paths = module, module.args, code, paths
        self.present = module.args.get("state") != "absent"

    def targets(self):
        """Return the resources as they are before the module runs. Changes nothing."""
        return []

    def revise(self, targets, result):
        """Update `targets` from the module's `result` and notes."""

    def lacking(self, targets, result):
        """Update `targets` after the module failed in check mode because a prerequisite is missing."""

    def pin(self, values):
        """Pin the module to the approved moving `values`, which are attributes by identity."""

    def unlock(self):
        """Release the locks that `targets` took."""

    def unpin(self):
        """Remove what `pin` left outside of the module's arguments."""


def digest(text):
    """Return the SHA-1 of a text."""
    return files.digest_of(text.encode("utf-8", "surrogateescape"))


def short_digest(text):
    """Return a short digest that replaces long or secret text in an identity."""
    return digest(text)[:12]


def with_values(args, *names):
    """Return the options among `names` that have a value."""
    return {name: args[name] for name in names if args.get(name) is not None}


def without_login(url):
    """Return a URL without its user and password."""
    scheme, separator, rest = url.partition("://")
    host, slash, path = rest.partition("/")
    return scheme + separator + host.rpartition("@")[2] + slash + path


def local_paths(url):
    """Return the local paths that determine the content of `url`; empty for a remote URL."""
    if url.startswith(("/", "file://")):
        return [url.split("file://", 1)[-1].rstrip("/") + "/"]
    return ["/"] if without_login(url).partition("://")[2].startswith(("localhost", "127.", "[::1]")) else []
