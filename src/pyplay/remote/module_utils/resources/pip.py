"""The survey for the resource kind `python_package`.

The identity is `ENVIRONMENT#NAME`: the prefix of the Python environment, and the package's normalized name.
"""

import os
import re
import sys

from pyplay.remote.module_utils.resources.part import identity_of, split
from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.settings_files import SettingsFiles
from pyplay.remote.module_utils.resources.survey import UNSURE, Survey
from pyplay.remote.module_utils.resources.target import Target

_NAME = re.compile(r"([A-Za-z0-9][\w.-]*)\s*(?:$|[\[<>=!~;@])")
_ELSEWHERE = re.compile(r"(^|\s)(-t|--(target|prefix|root)(=|\s))")


class PythonPackages(Survey):
    """The survey for the module `pip`.

    Versions and dependencies are predicted with `pip install --dry-run`, which pip has had since version 22.2. An
    installation outside the environment, as with `--target`, is an action.
    """

    exact = False
    shortened = ("virtualenv",)

    def __init__(self, module, code, paths):
        super().__init__(module, code, paths)
        self.settings = SettingsFiles()
        self.is_elsewhere = bool(_ELSEWHERE.search(self.args["extra_args"] or ""))
        is_path = any("/" in name or name == "." for name in self.args["name"] or ())
        self.has_side_effects = bool(self.args["requirements"]) or is_path or self.is_elsewhere

    def revise(self, targets, result):
        """Add the named packages and their affected dependencies."""
        if self.is_elsewhere:
            return
        matches = filter(None, map(_NAME.match, self.code["split_names"](self.args["name"] or [])))
        named = sorted({self.code["normalize_name"](match.group(1)) for match in matches})
        listings = self.module.notes.get("listings") or [{}]
        before, after = listings[0], listings[-1]
        if self.module.check_mode and (result.get("changed") or result.get("failed")):
            after = self._predict_versions(before, named, result)
        dependencies = sorted(
            name for name in set(before).union(after) - set(named) if before.get(name) != after.get(name)
        )
        environment = self._environment()
        targets += [self._package(environment, name, before, after, name not in named) for name in named + dependencies]
        if self.args["requirements"]:
            path = self.paths.real(os.path.join(self.code["working_directory"](self.args), self.args["requirements"]))
            targets.append(Target.read("path", path, reads=[tree(os.path.dirname(path)), tree(environment)]))

    revise_for_missing = revise

    def _environment(self):
        if self.args["virtualenv"]:
            return self.paths.real(self.place("virtualenv"))
        program = self.args["executable"] or sys.executable
        program = program if os.path.isabs(program) else self.module.find_program(program) or sys.executable
        return os.path.dirname(self.paths.real(os.path.dirname(program)))

    def _predict_versions(self, before, named, result):
        """Return {name: version} as it will be after the call. A version that cannot be predicted is ""."""
        if not self.present:
            return {name: version for name, version in before.items() if name not in named}
        notes = self.module.notes
        installed = notes["pip"].dry_run(notes["command"]) if before else None
        if installed is None:
            if not result.get("failed"):
                result[UNSURE] = True
            return dict(before, **dict.fromkeys(named, ""))
        after = dict(before, **installed)
        reinstalls = bool(installed) and not self.code["always_reinstalls"](self.args)
        result["changed"] = after != before or reinstalls or self.args["state"] == "forcereinstall"
        return after

    def _package(self, environment, name, before, after, implied):
        old, new = (
            {"version": side[name]} if side.get(name) else {} if name in side else None for side in (before, after)
        )
        reads = [tree(environment + "/lib"), environment + "/bin/activate"]
        options = {"reads": reads, "opaque": True, "implied": implied}
        target = Target.between("python_package", identity_of(environment, name), old, new, **options)
        target.unknown.append("version")
        if new and (new != old or self.args["state"] == "latest"):
            target.set_moving("version", new["version"], local=self.args["state"] != "latest")
        return target

    def pin(self, values):
        """Constrain pip to the approved versions."""
        lines = ["%s==%s\n" % (split(identity)[1], attributes["version"]) for identity, attributes in values.items()]
        paths = [self.settings.write("".join(lines))] + os.environ.get("PIP_CONSTRAINT", "").split()
        self.settings.export("PIP_CONSTRAINT", " ".join(paths))

    def unpin(self):
        """Remove the constraints."""
        self.settings.close()
