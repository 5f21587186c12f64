"""Surveys for single system settings: the resource kinds `hostname`, `debconf`, `seboolean` and `selinux`."""

from pyplay.remote.module_utils import replacing
from pyplay.remote.module_utils.resources.survey import Survey, digest, with_values
from pyplay.remote.module_utils.resources.target import Target


class Hostname(Survey):
    """The survey for the module `hostname`. Each machine has one such resource, with the identity `system`."""

    def targets(self):
        """Return the host name, with the attributes `name` (persistent) and `live` (the kernel's current one)."""
        backend, name = self.code["choose_backend"](self.module), self.args["name"]

        def observe():
            return {"name": backend.read(), "live": backend.current()}

        return [Target("hostname", "system", observe, {"name": name, "live": name}, [backend.path], [backend.path])]


class Debconf(Survey):
    """The survey for the module `debconf`. A password is reported as a digest."""

    def targets(self):
        """Return the answer to the question."""
        args = self.args
        database = ["/var/cache/debconf/"]
        if args["question"] is None:
            return [Target.read("debconf", args["name"], reads=database)]
        stored = self.code["read_answers"](self.module).get(args["question"])
        answer = self.code["format_answer"](self.module, stored is not None)
        is_same = args["vtype"] == "multiselect" and self.code["is_same_answer"](self.module, answer, stored)
        wanted = self._attributes(stored if is_same and stored is not None else answer)  # it may have another order
        return [Target("debconf", "%s#%s" % (args["name"], args["question"]), self._observe, wanted, writes=database)]

    def _observe(self):
        value = self.code["read_answers"](self.module).get(self.args["question"])
        if value is not None and self.args["vtype"] == "password":
            value = self.code["read_password"](self.module)
        return None if value is None else self._attributes(value)

    def _attributes(self, value):
        return {"password": digest(value)} if self.args["vtype"] == "password" else {"value": value}


class Boolean(Survey):
    """The survey for the module `seboolean`."""

    def targets(self):
        """Return the SELinux boolean. Its attributes are `state`, and `persistent` if the task sets that option."""
        target = Target("seboolean", self.args["name"], self._observe, {})
        target.wanted = dict.fromkeys(target.before, self.args["state"])
        return [target]

    def _observe(self):
        persistent = self.code["persistent_value"](self.module) if self.args["persistent"] else None
        return with_values(
            {"state": self.code["current_value"](self.module), "persistent": persistent}, "state", "persistent"
        )


class Selinux(Survey):
    """The survey for the module `selinux`."""

    exact = False

    def targets(self):
        """Return the settings in the file."""
        real = self.paths.real(self.args["configfile"])

        def observe():
            text, setting = replacing.Original(real).text(), self.code["read_setting"]
            return {"state": setting(text, "SELINUX"), "policy": setting(text, "SELINUXTYPE")}

        return [
            Target(
                "selinux", real, observe, with_values(self.args, "state", "policy"), [real] + self.paths.links, [real]
            )
        ]
