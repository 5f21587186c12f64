"""The surveys that speak for their kinds where no module runs: in a drift check, and when a part is undone."""

from pyplay.remote.module_utils.resources import account, deb, mount, part, repository, schedule, service, ssh, sysctl

KINDS = {
    survey.kind: survey
    for survey in (
        account.Group,
        account.User,
        deb.Packages,
        deb.Selection,
        mount.Mount,
        part.TextSurvey,
        repository.YumRepository,
        schedule.Cron,
        service.Service,
        ssh.AuthorizedKeys,
        ssh.KnownHost,
        sysctl.Parameter,
    )
}
