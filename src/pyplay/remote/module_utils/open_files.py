"""Apply the setting `python_module_rlimit_nofile` to the process of a module."""


def limit_open_files(arguments: "dict[str, int]") -> None:
    """Set the soft limit on open files, if the module's raw `arguments` ask for one. The hard limit caps it."""
    wanted = arguments.get("_ansible_rlimit_nofile")
    if not wanted:
        return
    import resource  # noqa: PLC0415  # most calls set no limit

    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    try:
        resource.setrlimit(
            resource.RLIMIT_NOFILE, (wanted if hard == resource.RLIM_INFINITY else min(wanted, hard), hard)
        )
    except (ValueError, OverflowError):  # macOS reports a hard limit that is higher than it allows
        return
