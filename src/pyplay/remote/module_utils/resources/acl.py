"""The survey for the resource kind `acl`, which is one entry of an access control list.

The identity is `PATH#[default:]TYPE:NAME`, such as `/srv/data#user:deploy`.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.part import identity_of
from pyplay.remote.module_utils.resources.path import need_owners, need_path
from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target


class AclEntry(Survey):
    """The survey for the module `acl`. NFSv4 entries are not treated as resources."""

    exact = False

    def targets(self):
        """Return the entry."""
        args, real = self.args, self.paths.real(self.args["path"], self.args["follow"])
        touched = [tree(real) if args["recursive"] else real]
        if args["state"] == "query" or args["use_nfsv4_acls"]:
            return [Target.read("path", real, reads=touched + self.paths.links)]
        default, kind, name, permissions = False, args["etype"], args["entity"], args["permissions"]
        if args["entry"]:
            default, kind, name, permissions = self.code["split_entry"](args["entry"], self.module)
        if name.isdigit():
            name = (files.user_name if kind == "user" else files.group_name)(int(name))
        selector = "%s%s:%s" % ("default:" if default or args["default"] else "", kind, name)
        wanted = {} if self.present else None
        if self.present and set(permissions) <= set("rwx-"):
            wanted["permissions"] = "".join(letter if letter in permissions else "-" for letter in "rwx")
        reads = touched + self.paths.links
        target = Target(
            "acl", identity_of(real, selector), lambda: self._observe(real, selector), wanted, reads, touched
        )
        target.unknown.append("permissions")
        need_path(target, real)
        need_owners(target, {"owner" if kind == "user" else kind: name})
        return [target]

    def _observe(self, real, selector):
        program = self.module.find_program("getfacl")
        if program is None or not os.path.exists(real):
            return None
        lines = self.module.run_command([program, "--omit-header", "--no-effective", "--", real])[1].splitlines()
        return next(({"permissions": line[-3:]} for line in lines if line[:-4] == selector), None)
