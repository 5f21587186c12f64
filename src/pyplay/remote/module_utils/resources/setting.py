"""Single settings of a system: the kinds `hostname`, `debconf`, `seboolean` and `selinux`."""

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.survey import Survey, digest, with_values
from pyplay.remote.module_utils.resources.target import Target


class Hostname(Survey):
    """The module hostname. A machine has one such resource, whatever its name is."""

    def targets(self):
        """Return the persistent name and the `live` one."""
        way, name = self.code["choose_backend"](self.module), self.args["name"]

        def look():
            return {"name": way.read(), "live": way.current()}

        return [Target("hostname", "system", look, {"name": name, "live": name}, [way.path], [way.path])]


class Debconf(Survey):
    """The module debconf. A password is reported as a digest."""

    def targets(self):
        """Return the answer to the question."""
        args = self.args
        database = ["/var/cache/debconf/"]
        if args["question"] is None:
            return [Target.read("debconf", args["name"], reads=database)]
        wanted = self._attributes(self.code["format_answer"](self.module))
        return [Target("debconf", "%s#%s" % (args["name"], args["question"]), self._observe, wanted, writes=database)]

    def _observe(self):
        value = self.code["read_answers"](self.module).get(self.args["question"])
        if value is not None and self.args["vtype"] == "password":
            value = self.code["read_password"](self.module)
        return None if value is None else self._attributes(value)

    def _attributes(self, value):
        return {"password": digest(value)} if self.args["vtype"] == "password" else {"value": value}


class Boolean(Survey):
    """The module seboolean."""

    def targets(self):
        """Return the boolean: its `state` now, and the `persistent` one if that is asked for."""
        target = Target("seboolean", self.args["name"], self._observe, {})
        target.wanted = dict.fromkeys(target.before, self.args["state"])
        return [target]

    def _observe(self):
        kept = self.code["persistent_value"](self.module) if self.args["persistent"] else None
        return with_values(
            {"state": self.code["current_value"](self.module), "persistent": kept}, "state", "persistent"
        )


class Selinux(Survey):
    """The module selinux."""

    exact = False

    def targets(self):
        """Return the settings in the file."""
        real = self.paths.real(self.args["configfile"])

        def look():
            text, setting = files.Original(real).text(), self.code["read_setting"]
            return {"state": setting(text, "SELINUX"), "policy": setting(text, "SELINUXTYPE")}

        return [
            Target("selinux", real, look, with_values(self.args, "state", "policy"), [real] + self.paths.links, [real])
        ]
