"""List the services, with their running and enabled states."""

import os
import re
from concurrent.futures import ThreadPoolExecutor

TRAITS = {
    "facts": {"names": ("services",)},
    "sets_variables": True,
    "makes": (),
    "sure_facts": ("services",),
    "inspects": ("service", "/etc/systemd/", "/usr/lib/systemd/", "/lib/systemd/", "/etc/init.d/"),
}
OPTIONS = {
    "options": {},
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"ansible_facts": "The fact services, which maps each name to its name, state, status and source."},
}


def systemd_services(module):
    """Return the services of systemd: those loaded, and those that have a unit file."""
    services = {}
    options = ["--no-pager", "--type", "service", "--all", "--plain", "--no-legend"]
    _, out, _ = module.run_command(["systemctl", "list-units"] + options)
    for line in out.splitlines():
        words = line.lstrip("● *").split()
        if len(words) < 4 or not words[0].endswith(".service"):
            continue
        name, load, active, sub = words[:4]
        status = "failed" if "failed" in (active, sub) else load if load in ("not-found", "masked") else active
        state = "running" if sub == "running" else "stopped"
        services[name] = {"name": name, "state": state, "status": status, "source": "systemd"}
    # With `--type` alone, systemd would work out the state of all other unit files, too.
    _, out, _ = module.run_command(["systemctl", "list-unit-files"] + options[:3] + ["--no-legend", "*.service"])
    unloaded = []
    for line in out.splitlines():
        words = line.split()
        if len(words) < 2 or not words[0].endswith(".service"):
            continue
        name, status = words[:2]
        if name not in services:
            services[name] = {"name": name, "state": "unknown", "status": status, "source": "systemd"}
            if "@." not in name:
                unloaded.append(name)
        elif services[name]["status"] not in ("failed", "not-found", "masked"):
            services[name]["status"] = status
    for name, state in zip(unloaded, active_states(module, unloaded)):
        services[name]["state"] = state
    return services


def active_states(module, names):
    """Return the ActiveState of each unit, using a single call of systemctl."""
    if not names:
        return []
    _, out, _ = module.run_command(["systemctl", "show", "--property", "ActiveState", "--"] + names)
    return [line.partition("=")[2] for line in out.splitlines() if line.startswith("ActiveState=")]


def init_script_services(module):
    """Return the services that chkconfig lists, or else those of service(8) and Upstart."""
    services = {}
    program = module.find_program("service")
    if program is None or not os.path.isdir("/etc/init.d"):
        return services
    chkconfig, initctl = module.find_program("chkconfig"), module.find_program("initctl")
    if chkconfig:
        for name, level in re.findall(r"(?m)^(\S+)\s.*\s3:(on|off)", module.run_command([chkconfig, "--list"])[1]):
            state = "stopped" if module.run_command([program, name, "status"])[0] else "running"
            status = "enabled" if level == "on" else "disabled"
            services[name] = {"name": name, "state": state, "status": status, "source": "sysv"}
        return services
    for sign, name in re.findall(r"\[ ([+-]) \] +(\S+)", module.run_command([program, "--status-all"])[1]):
        services[name] = {"name": name, "state": "running" if sign == "+" else "stopped", "source": "sysv"}
    jobs = module.run_command([initctl, "list"])[1] if initctl else ""
    for name, goal, state in re.findall(r"(?m)^(\S.*) (\w+)/(\w+)", jobs):
        services[name] = {"name": name, "state": state, "goal": goal, "source": "upstart"}
    return services


def openrc_services(module):
    """Return the services of OpenRC."""
    services = {}
    if module.find_program("rc-status") is None:
        return services
    _, out, _ = module.run_command(["rc-update", "show", "-v"])
    rows = (line.partition("|") for line in out.splitlines())
    levels = {name.strip(): words.split() or None for name, _, words in rows}
    _, out, _ = module.run_command(["rc-status", "-a", "-s", "-m"])
    for line in out.splitlines():
        match = re.match(r"\s*(\S+)\s+\[\s*(\w+)", line)
        if match and match.group(1) in levels:
            name, state = match.groups()
            services[name] = {"name": name, "state": state, "source": "openrc", "runlevels": levels[name]}
    return services


def run(module):
    """Query the host's service managers."""
    services = {}
    if os.path.isdir("/run/systemd/system"):
        with ThreadPoolExecutor(1) as pool:  # each query may take half a second
            units = pool.submit(systemd_services, module)
            services.update(init_script_services(module))
        services.update(units.result())
    elif os.path.exists("/sbin/openrc"):
        services.update(openrc_services(module))
    else:
        services.update(init_script_services(module))
    if not services:
        module.skip("no supported service manager was found")
    return {"ansible_facts": {"services": services}}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
