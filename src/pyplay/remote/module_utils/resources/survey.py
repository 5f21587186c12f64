"""The base class of surveys. A *survey* finds the resources that one call of a built-in module manages.

A resource has a *kind*, such as `path` or `user`, and an *identity*, which is its unique name within that kind.

A module names its survey class in its OPTIONS, under `resource.survey`. On the host, `examining.examination` uses the
survey in these steps:

1. `targets` returns a `Target` for each resource, with its current and wanted attributes.
2. During an apply, `pin` makes the module use the approved values of *moving* attributes. Those are attributes whose
   wanted value changes by itself, such as the latest version of a package.
3. The module runs. It can leave data for the survey in `module.notes`.
4. `revise` adds what is known only from the module's result.

A survey that `kinds` lists also speaks for its kind where no module runs: in a drift check, and in a removal.
"""

import os

from pyplay.remote.module_utils import files

UNSURE = "_unsure"
"""A result key that marks a check-mode prediction as unreliable.

For example, a call that first refreshes the package lists may then find other versions.
"""


class UnobservableError(Exception):
    """This resource cannot be observed from its identity alone."""


class Survey:
    """Finds the resources of one module call.

    Attributes:
        module: The call's `Module`.
        args: The call's arguments.
        code: The globals of the module's file, so that the survey can reuse the module's functions.
        paths: A `real_paths.Paths`, which resolves paths.
        present: Whether the resource should exist after the call.
    """

    kind = None
    """The kind of the resources that the call names. It is needed for parts, `observer` and `state_to_save`."""

    exact = True
    """Whether `targets` captures everything that decides what the module will do.

    If this is false, an apply first runs the module in check mode, and compares the outcome with the plan.
    """
    has_side_effects = False
    """Whether the module may do things that alter no resource, such as restarting a service."""
    notes_differences = False
    """Whether the module calls `Module.note_difference`."""
    places = ("path", "dest", "basedir", "chdir", "creates", "removes", "sysctl_file", "virtualenv")
    """The options that only say where the module acts, so that any other name of that place would do."""
    shortened = ()
    """The `places` in which the module drops `name/..` as text, even if `name` is a symlink."""

    def __init__(self, module, code, paths):
        self.module, self.args, self.code, self.paths = module, module.args, code, paths
        self.present = module.args.get("state") != "absent"

    @classmethod
    def observer(cls, _module):
        """Return a function from an identity to the resource's attributes. Both may raise UnobservableError.

        Without one, a drift check repeats the recorded call in check mode.
        """
        raise UnobservableError

    def state_to_save(self, _target):
        """Before the call, return what is needed to undo it but is not among the resource's attributes."""
        return {}

    def targets(self):
        """Return the resources as they are before the module runs. Changes nothing."""
        return []

    def place(self, option: str) -> str:
        """Return the path that the module uses for one of the `places`."""
        return os.path.normpath(self.args[option]) if option in self.shortened else self.args[option]

    def redirect(self) -> None:
        """In a plan, make the module look at the `targets`, also through a link that an earlier task will set."""
        for option in self.places:
            if self.args.get(option) and isinstance(self.args[option], str):
                name = self.paths.present_name(self.place(option))
                if name != self.place(option):
                    self.args[option] = name

    def revise(self, targets, result):
        """Update `targets` from the module's `result` and notes."""

    def revise_for_missing(self, targets, result):
        """Like `revise`, but for a module that failed in check mode because something it needs does not exist yet."""

    def revise_for_failure(self, targets):
        """Like `revise`, but for a real run that failed, and may have done a part of its work."""

    def differences(self, targets: list) -> list:
        """After a dry run, return a pair (path, aspect) for each thing that the call would change.

        The aspect is `content`, which includes the type and the existence, `attributes` or `time`. It is `files` if the
        module does not say what it would change at or below the path.
        """
        if self.notes_differences:
            return self.module.notes.get("differences", [])
        own = {target.identity.partition("#")[0] for target in targets}
        return [(path, "files") for target in targets for path in target.writes if path.rstrip("/") in own]

    def pin(self, values):
        """Make the module use the approved `values` of moving attributes, given as {identity: {attribute: value}}."""

    def unpin(self):
        """Remove any temporary files and environment variables that `pin` created."""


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
    """Return the paths on this host that determine the content of `url`, for a target's `reads`.

    A server on localhost could serve any file, so its URL gives ["/"], the whole file system. A remote URL gives [].
    """
    if url.startswith(("/", "file://")):
        return [url.split("file://", 1)[-1].rstrip("/") + "/"]
    return ["/"] if without_login(url).partition("://")[2].startswith(("localhost", "127.", "[::1]")) else []
