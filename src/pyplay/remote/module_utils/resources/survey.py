"""What each built-in module's `resource.survey` names: the code that tells which resources a call is about."""

from pyplay.remote.module_utils import files

UNSURE = "_unsure"
"""Key of a result in check mode: the call itself alters what its prediction rests on."""


class UnobservableError(Exception):
    """The identity alone does not tell the state of this resource."""


class Survey:
    """The resources of one run of a module. `code` holds the module's own names; `paths` resolves paths."""

    exact = True
    """Whether `targets` sees all that decides the outcome. If not, a guard first runs the module in check mode."""
    acts = False
    """Whether the module may do things that alter no resource: a restart, a refresh of package lists."""

    def __init__(self, module, code, paths):
        self.module, self.args, self.code, self.paths = module, module.args, code, paths
        self.present = module.args.get("state") != "absent"

    def targets(self):
        """Return the resources as they are before the module runs. Changes nothing."""
        return []

    def revise(self, targets, result):
        """Add to `targets` what the module's `result` and notes tell."""

    def lacking(self, targets, result):
        """Add to `targets` what is known although the module failed in check mode for want of something."""

    def pin(self, values):
        """Have the module ask for the approved moving `values`: attributes by identity."""

    def unpin(self):
        """Remove what `pin` left outside of the module's arguments."""


def digest(text):
    """Return the SHA-1 of a text."""
    return files.digest_of(text.encode("utf-8", "surrogateescape"))


def short_digest(text):
    """Return what stands in an identity for a text that may be long or secret."""
    return digest(text)[:12]


def given(args, *names):
    """Return those of the options `names` that have a value."""
    return {name: args[name] for name in names if args.get(name) is not None}


def without_login(url):
    """Return a URL without its user and password."""
    scheme, separator, rest = url.partition("://")
    host, slash, path = rest.partition("/")
    return scheme + separator + host.rpartition("@")[2] + slash + path


def local_paths(url):
    """Return the paths of this host that decide what `url` gives; none if it leads elsewhere."""
    if url.startswith(("/", "file://")):
        return [url.split("file://", 1)[-1].rstrip("/") + "/"]
    return ["/"] if without_login(url).partition("://")[2].startswith(("localhost", "127.", "[::1]")) else []
