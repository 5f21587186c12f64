"""Surveys for package repositories and their signing keys.

They cover the resource kinds `apt_repository`, `apt_key`, `yum_repository` and `rpm_key`.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources import part
from pyplay.remote.module_utils.resources.path import path_target, want_attributes, with_parents
from pyplay.remote.module_utils.resources.survey import Survey, digest, local_paths, without_login
from pyplay.remote.module_utils.resources.target import Target

_SHORT_ID = 8  # hex digits; the short id, the long id and the fingerprint of a key all end with these


class AptSource(Survey):
    """The survey for the module `apt_repository`. A source is identified by its line, whichever file contains it."""

    def targets(self):
        """Return the source."""
        line, normal = self.args["repo"].strip(), self.code["normalize_line"]
        if line.startswith("ppa:"):
            line = self.code["ppa_line"](self.module.copy_with(state="absent"))  # `absent` avoids fetching the key

        def files_with_line():
            sources = self.code["read_source_files"]().items()
            return [path for path, file in sources if normal(line) in map(normal, file.text().splitlines())]

        writes = files_with_line() or [self.code["file_name"](line, self.args)]
        reads = ["/etc/apt/sources.list", self.code["DIRECTORY"] + "/"]
        identity, wanted = without_login(normal(line)), {} if self.present else None
        return [Target("apt_repository", identity, lambda: {} if files_with_line() else None, wanted, reads, writes)]


class Deb822(Survey):
    """The survey for the module `deb822_repository`, which manages whole files."""

    exact = False

    def targets(self):
        """Return the `.sources` file and its missing parents. For a removal, also return the possible key files."""
        name, paths = self.code["slug"](self.args["name"]), self.paths
        keys = [paths.real(os.path.join(self.code["KEYRINGS"], name + ending)) for ending in (".asc", ".gpg")]
        real = paths.real(os.path.join(self.code["SOURCES"], name + ".sources"))
        source = path_target(paths, real, {"type": "file"} if self.present else None)
        self.keys = [path_target(paths, key, None, implied=not self.present) for key in keys]
        if not self.present:
            return self.keys + [source]
        want_attributes(source, self.args)
        source.reads += local_paths(self.args["signed_by"]) if "://" in (self.args["signed_by"] or "") else []
        return with_parents(paths, source)

    def revise(self, targets, result):
        """Add the text of the source, and the key that is fetched."""
        if not self.present:
            return
        targets[-1].derived["content"] = digest(result["repo"])
        for key in self.keys:
            if result["key_filename"] and key.identity == self.paths.real(result["key_filename"]):
                key.wanted = {"type": "file", "mode": "0644"}
                local = bool(local_paths(self.args["signed_by"]))
                key.set_moving("content", files.digest_of(self.module.notes["key"]), local)
                targets.insert(0, key)


class AptKey(Survey):
    """The survey for the module `apt_key`."""

    exact = False

    def revise(self, targets, result):
        """Add the key, whose id the module has read."""
        args = self.args
        ring = [self.paths.real(args["keyring"])] if args["keyring"] else []
        stores = ring or ["/etc/apt/trusted.gpg", "/etc/apt/trusted.gpg.d/"]
        reads = stores + local_paths(args["file"] or args["url"] or "")
        identity = "#".join(ring + [result["key_id"][-_SHORT_ID:]])
        targets.append(Target.inferred("apt_key", identity, self.present, result, reads=reads, writes=stores))


class RpmKey(Survey):
    """The survey for the module `rpm_key`."""

    exact = False

    def revise(self, targets, result):
        """Add the keys, whose ids the module has read."""
        identity, reads = self.module.notes["key"][-_SHORT_ID:], local_paths(self.args["key"])
        targets.append(Target.inferred("rpm_key", identity, self.present, result, reads=reads))
        for name, was_trusted in sorted(self.module.notes.get("others", {}).items()):
            if was_trusted or result["changed"]:
                before = {} if was_trusted else None
                targets.append(Target.between("rpm_key", name[-_SHORT_ID:], before, {}, reads=reads))


class YumRepository(part.PartSurvey):
    """The survey for the module `yum_repository`: a section of a file."""

    kind = "yum_repository"

    @staticmethod
    def select(name, lines):
        """Return the attributes of the section `name`."""
        section, inside = [], False
        for line in filter(str.strip, lines):
            inside = line.strip() == "[%s]" % name if line.startswith("[") else inside
            section += [line] if inside else []
        return part.content_of(section)

    def targets(self):
        """Return the section, and its file."""
        args = self.args
        real = self.paths.real(os.path.join(args["reposdir"], (args["file"] or args["name"]) + ".repo"))
        section = self.part(real, args["name"])
        return self.with_file([section], creates=True) if self.present else self.with_emptied_file(section)
