"""The kind `checkout`: a working copy, known by its real path."""

import os

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.resources.path import with_parents
from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.survey import UNSURE, Survey, local_paths, without_login
from pyplay.remote.module_utils.resources.target import Target


class Checkout(Survey):
    """The base for version control systems."""

    def checkout(self, observe, version):
        """Return the parent directories to create, then the working copy. `version` names its version attribute."""

        def look():
            try:
                return observe()
            except ModuleFailed:  # the program is not installed yet
                return None

        real = self.paths.real(self.args["dest"])
        reads = [tree(real)] + self.paths.links + local_paths(self.args["repo"])
        target = Target("checkout", real, look, {}, reads, [tree(real)])
        target.unknown.append(version)
        return with_parents(self.paths, target)

    def want(self, target, name, value, fixed):
        """Set the expected version of the working copy. An existing one keeps its version unless `update` is set."""
        if target.before is not None and not self.args["update"]:
            return
        if fixed:
            target.wanted[name] = value
        else:
            target.move(name, value, local=bool(local_paths(self.args["repo"])))
        if target.before and target.before["modified"]:
            target.foreseen["modified"] = False


class Git(Checkout):
    """The module git. Only a full commit id is a fixed version; branches and tags can move."""

    acts = True  # it sets the remote's address without calling that a change

    def targets(self):
        """Return the working copy; nothing if the module only asks for a commit."""
        args = self.args
        targets = self.checkout(self._observe, "commit") if args["dest"] else []
        if not targets or (targets[-1].before is None and not args["clone"]):
            return []
        self.exact = not args["archive"] and not args["bare"]
        if args["archive"]:
            targets[-1].reads.append(self.paths.real(args["archive"]))
        targets[-1].writes += [
            tree(self.paths.real(args[name])) for name in ("archive", "separate_git_dir") if args[name]
        ]
        return targets

    def _observe(self):
        repository = self.code["Repository"](self.module)
        if not repository.exists():
            return None
        url = repository.run_git("config", "--get", "remote.%s.url" % self.args["remote"])[1].strip()
        return {"repo": without_login(url), "commit": repository.head(), "modified": repository.has_local_changes()}

    def revise(self, targets, result):
        """Add the commit. Check mode does not look at submodules."""
        for target in targets[-1:]:
            self.want(target, "commit", result["after"], fixed=result["after"] == self.args["version"].lower())
        if self.args["track_submodules"]:
            result[UNSURE] = True

    def pin(self, values):
        """Pin the branch or tag to the approved commit. A bare repository fetches everything and is not pinned."""
        for attributes in () if self.args["bare"] else values.values():
            self.module.notes["commit"] = attributes["commit"]


class Subversion(Checkout):
    """The module subversion. An export manages no resource."""

    def targets(self):
        """Return the working copy."""
        args, self.fixed = self.args, self.args["revision"].isdigit()
        if not args["dest"] or args["export"] or not (args["checkout"] or os.path.exists(args["dest"])):
            return []
        return self.checkout(self._observe, "revision")

    def _observe(self):
        svn = self.code["Svn"](self.module)
        revision, url = (line.partition(":")[2].strip() for line in svn.revision_and_url())
        return {"repo": without_login(url), "revision": revision, "modified": svn.has_local_changes()}

    def revise(self, targets, result):
        """Add the revision, and a switch to another address, which check mode does not see."""
        if not targets or not self.module.check_mode or (targets[-1].before and not self.args["update"]):
            return
        target, line = targets[-1], result.get("after") or self.code["Svn"](self.module).remote_revision()
        self.want(target, "revision", str(self.code["revision_number"](line)), self.fixed)
        if (
            target.before
            and self.args["switch"]
            and target.before["repo"] != without_login(self.args["repo"]).rstrip("/")
        ):
            result[UNSURE] = True

    def pin(self, values):
        """Ask for the approved revision."""
        for attributes in values.values():
            self.args["revision"] = attributes["revision"]
