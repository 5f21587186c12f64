"""Helpers for modules that manage services: init scripts and daemons."""

import glob
import os
import pickle
import select
import shlex
import subprocess

from .common.text.converters import to_text


def sysv_is_enabled(name, runlevel=None):
    """Whether the init script `name` is enabled in `runlevel`, or by default in any runlevel."""
    level = runlevel or "?"
    return any(os.path.exists(path) for path in glob.glob("/etc/rc%s.d/S??%s" % (level, name))) or bool(
        glob.glob("/etc/rc.d/rc%s.d/S??%s" % (level, name))
    )


def get_sysv_script(name):
    """Return the path of an init script."""
    return name if name.startswith("/") else "/etc/init.d/%s" % name


def sysv_exists(name):
    """Whether there is an init script of this name."""
    return os.path.exists(get_sysv_script(name))


def get_ps(module, pattern):
    """Whether any line in the output of `ps` contains `pattern`."""
    flags = "-ef" if os.uname().sysname == "SunOS" else "auxww"
    rc, out, _err = module.run_command([module.get_bin_path("ps", required=True), flags])
    return rc == 0 and any(pattern in line for line in out.splitlines())


def fail_if_missing(module, found, service, msg=""):
    """Fail if a service was not found."""
    if not found:
        module.fail_json(msg="the service %s was not found%s" % (service, ": %s" % msg if msg else ""))


def fork_process():
    """Fork a child with its own session and no standard streams. Returns its pid, or 0 in the child."""
    pid = os.fork()
    if pid == 0:
        null = os.open(os.devnull, os.O_RDWR)
        for number in range(3):
            os.dup2(null, number)
        os.setsid()
    return pid


def daemonize(module, cmd):
    """Run a command as a daemon; returns its (rc, stdout, stderr)."""
    argv = shlex.split(to_text(cmd)) if isinstance(cmd, (str, bytes)) else [to_text(word) for word in cmd]
    read_end, write_end = os.pipe()
    pid = fork_process()
    if pid == 0:
        os.close(read_end)
        _daemon(argv, write_end)
    os.close(write_end)
    os.waitpid(pid, 0)
    data = b""
    while True:
        select.select([read_end], [], [])
        piece = os.read(read_end, 65536)
        if not piece:
            break
        data += piece
    os.close(read_end)
    if not data:
        module.fail_json(msg="the command did not answer", cmd=" ".join(argv))
    return pickle.loads(data)


def _daemon(argv, write_end):
    """Fork a second time, run the command, and write its pickled result to the pipe `write_end`. Never returns."""
    if os.fork():
        os._exit(0)
    try:
        process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        out, err = process.communicate()
        answer = (process.returncode, to_text(out), to_text(err))
    except OSError as error:
        answer = (error.errno or 1, "", str(error))
    os.write(write_end, pickle.dumps(answer, protocol=2))
    os._exit(0)


def check_ps(module, pattern):
    """Whether any line in the output of `ps` contains `pattern`."""
    return get_ps(module, pattern)


def is_systemd_managed(module):
    """Whether systemd is this host's init."""
    if module.get_bin_path("systemctl"):
        for path in ("/run/systemd/system/", "/dev/.run/systemd/", "/dev/.systemd/"):
            if os.path.exists(path):
                return True
    return False
