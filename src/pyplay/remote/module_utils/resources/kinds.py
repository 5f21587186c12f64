"""The surveys that speak for their kinds where no module runs: in a drift check, and when a part is undone.

They are named, not imported, so that a host gets and loads only those that a call needs. The controller sends them.
"""

SURVEYS = {
    "authorized_key": "ssh.AuthorizedKeys",
    "cron": "schedule.Cron",
    "group": "account.Group",
    "known_host": "ssh.KnownHost",
    "mount": "mount.Mount",
    "package": "deb.DebPackages",
    "pam_limit": "described_parts.Limit",
    "part": "part.TextSurvey",
    "rpm": "rpm.RpmDatabase",
    "selection": "deb.Selection",
    "service": "service.Service",
    "sysctl": "sysctl.Parameter",
    "user": "account.User",
    "yum_repository": "repository.YumRepository",
}
STILL_IN_FORCE = "its value is still in force in the running kernel, because no other earlier value is known"
"""What the survey of `sysctl` says of a removed line. The controller omits it in an undo."""


def survey_of(kind: str) -> type:
    """Return the survey class of a kind. That is the base class if `SURVEYS` has none."""
    file, _, name = SURVEYS.get(kind, "survey.Survey").partition(".")
    return getattr(__import__("pyplay.remote.module_utils.resources." + file, None, None, [name]), name)
