"""Write the calls of modules to the host's syslog, as Ansible's modules do. Secrets are left out."""

from pyplay.remote.module_utils import no_log

try:
    import syslog
except ImportError:  # a minimal build of Python
    syslog = None

NOT_LOGGED = "NOT_LOGGING_PARAMETER"
_MAX_VALUE = 2000  # characters of one argument; syslog drops a message that is too long
# The usual ways to hand a secret to a program or a server.
_PRIVATE_OPTIONS = ("stdin", "body", "headers", "responses", "content")


def describe_call(arguments: dict, secrets: list) -> str:
    """Return the line for a call with `arguments`. `secrets` are masked before any value is quoted or shortened."""
    secrets = no_log.longest_first(secrets)
    pairs = []
    for name, value in arguments.items():
        if name in _PRIVATE_OPTIONS and value:
            text = NOT_LOGGED
        else:
            text = no_log.mask_logins(str(no_log.hide(value, secrets, keys=True) if secrets else value))
        pairs.append("%s=%s" % (name, text if len(text) <= _MAX_VALUE else text[:_MAX_VALUE] + "..."))
    return "Invoked with " + " ".join(pairs) if pairs else "Invoked"


def write(module: str, text: str, facility: object, prefix: object) -> None:
    """Log `text` for the module of that name. `facility` and `prefix` are `syslog_facility` and `target_log_info`."""
    if syslog is None:
        return
    number = getattr(syslog, "LOG_" + str(facility).upper().replace("LOG_", ""), syslog.LOG_USER)
    line = "%s %s" % (prefix, text) if prefix else text
    syslog.openlog("ansible-" + module, 0, number)
    syslog.syslog(syslog.LOG_INFO, line.replace("\0", "").encode("utf-8", "replace").decode("utf-8"))
    syslog.closelog()  # the shared child must not keep a descriptor
