"""Surveys for the resource kinds `cron` and `at_job`.

The identity of a cron entry is `TABLE#job:NAME` or `TABLE#env:NAME`, where TABLE is a file's path or a user's name.
"""

import os

from pyplay.remote.module_utils import accounts, files
from pyplay.remote.module_utils.resources import part
from pyplay.remote.module_utils.resources.survey import Survey, UnobservableError, short_digest
from pyplay.remote.module_utils.resources.target import Target


def _select(selector, lines):
    form, _, name = selector.partition(":")
    if form == "env":
        return part.content_of([line for line in lines if "=" in line and line.partition("=")[0].rstrip() == name])
    return part.content_of([line for mark, line in zip(lines, lines[1:]) if mark == "#Ansible: " + name][:1])


def observe(module, identity):
    """Return the attributes of a cron entry, or None if it is missing. Raises UnobservableError."""
    table, selector = part.split(identity)
    if table.startswith("/"):
        return part.observe_with(_select, identity)
    own, program = table == files.user_name(os.geteuid()), module.find_program("crontab")
    if not own and os.geteuid():
        raise UnobservableError
    if program is None:
        return None
    return _select(selector, module.run_command([program] + ([] if own else ["-u", table]) + ["-l"])[1].splitlines())


class Cron(part.PartSurvey):
    """The survey for the module `cron`."""

    kind = "cron"
    select = staticmethod(_select)

    def targets(self):
        """Return the entry, and its file if that is created or removed."""
        args = self.args
        selector = ("env:" if args["env"] else "job:") + args["name"]
        if args["cron_file"]:
            real = self.paths.real(os.path.join("/etc/cron.d", args["cron_file"]))
            targets = self.with_file([self.part(real, selector)], creates=self.present)
            return targets if self.present or args["env"] else self.with_emptied_file(targets[-1])
        user, wanted = args["user"] or files.user_name(os.geteuid()), None
        if self.present:
            line = '%s="%s"' % (args["name"], args["job"]) if args["env"] else self.code["entry_line"](args, None)
            wanted = part.content_of([line])
        self.module.lock(self.code["SPOOL"])
        identity = part.identity_of(user, selector)
        target = Target("cron", identity, lambda: observe(self.module, identity), wanted, writes=["/var/spool/cron/"])
        target.need("user", user, accounts.find_user(user) is not None)
        return [target]

    @classmethod
    def observer(cls, module):
        """Read an entry from its crontab."""
        return lambda identity: observe(module, identity)

    def revise(self, targets, result):
        """If the entry is in a `cron_file`, add the attributes that it will have."""
        if self.args["cron_file"]:
            super().revise(targets, result)


class At(Survey):
    """The survey for the module `at`.

    Unless the option `unique` is set, each call adds a job and manages no resource.
    """

    exact = False

    def revise(self, targets, result):
        """Add the job."""
        args = self.args
        if args["unique"] or not self.present:
            script = [self.paths.real(os.path.expanduser(args["script_file"]))] if args["script_file"] else []
            identity = script[0] if script else short_digest(args["command"].strip())
            targets.append(Target.inferred("at_job", identity, self.present, result, reads=script))

    revise_for_missing = revise
