"""Install and remove Python packages with pip."""

import os
import re
import shlex
import sys
import tempfile

from pyplay.remote.module_utils import check_mode_predictions

TRAITS = {
    "touches": {"writes": ("virtualenv",), "reads": ("requirements", "chdir"), "parents": True, "database": "packages"},
    "named_by": ("pip", "name", "requirements"),
}
OPTIONS = {
    "options": {
        "name": {
            "type": "list",
            "nullable": True,
            "elements": "str",
            "doc": "Packages, with optional version constraints, or URLs.",
        },
        "version": {"type": "str", "doc": "A version or a range such as >=1.2; `name` must then hold one package."},
        "requirements": {"type": "str", "doc": "A requirements file on the host."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "forcereinstall", "latest", "present"],
            "doc": "The desired state.",
        },
        "virtualenv": {"type": "path", "doc": "Virtual environment to use; created if it is missing."},
        "virtualenv_command": {
            "type": "path",
            "default": "virtualenv",
            "doc": "The command that creates the environment, with any options.",
        },
        "virtualenv_python": {"type": "str", "doc": "The environment's Python (virtualenv -p)."},
        "virtualenv_site_packages": {
            "type": "bool",
            "default": False,
            "doc": "Give the environment access to the system's packages.",
        },
        "executable": {"type": "path", "doc": "The pip to use."},
        "extra_args": {"type": "str", "doc": "Extra options for pip."},
        "editable": {"type": "bool", "default": False, "doc": "Install in editable mode."},
        "chdir": {
            "type": "path",
            "blank_unset": True,
            "doc": "Directory to run pip in; the default is /tmp, or $TMPDIR.",
        },
        "umask": {"type": "str", "doc": "umask for new files, as octal digits in quotes."},
        "break_system_packages": {
            "type": "bool",
            "default": False,
            "doc": "Allow changing a Python installation that the system manages.",
        },
    },
    "required_one_of": [["name", "requirements"]],
    "mutually_exclusive": [["name", "requirements"], ["executable", "virtualenv"], ["editable", "requirements"]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "python_package", "identity": ["name", "virtualenv"], "survey": "pip.PythonPackages"},
    "undo": {
        "remove": {"state": "absent", "name": "{name}", "extra_args": None, "chdir": None},
        "roll_back": {"name": "{name}=={version}"},
        "options": ["virtualenv", "executable", "break_system_packages", "extra_args", "chdir"],
    },
    "platforms": "posix",
    "finish": True,
    "needs_site": True,
    "returns": {
        "cmd": "The pip command line.",
        "name": "The packages.",
        "virtualenv": "The virtual environment.",
    },
}

_REQUIREMENT = re.compile(r"\s*([A-Za-z0-9][\w.-]*)\s*(\[[^\]]*\])?\s*(.*)$")
_VCS = re.compile(r"(svn|git|hg|bzr)\+")


def split_names(names):
    """Rejoin the requirements that were split at a comma when the `name` option became a list.

    For example, `["a>=1", "<2", "b[x", "y]"]` becomes `["a>=1,<2", "b[x,y]"]`.
    """
    requirements = []
    for text in (part for name in names for part in name.split(",")):
        if (requirements and re.match(r"\s*([<>=!~]=?|===)\s*[\w.*+!-]+\s*$", text)) or (
            requirements and requirements[-1].count("[") > requirements[-1].count("]")
        ):
            requirements[-1] += "," + text.strip()
        else:
            requirements.append(text.strip())
    return [sort_conditions(text) for text in requirements if text]


def sort_conditions(requirement):
    """Return a requirement with its version conditions in the standard order: `a>1,<3` becomes `a<3,>1`."""
    match = re.match(r"([\w.-]+(?:\[[^\]]*\])?)([<>=!~][<>=!~\w.*+,-]+)$", requirement)
    return match.group(1) + ",".join(sorted(match.group(2).split(","))) if match else requirement


def working_directory(args: dict) -> str:
    """Return the directory in which pip runs, and so looks for relative paths."""
    return args["chdir"] or tempfile.gettempdir()


def without_working_directory(argv):
    """Return a command like `argv` in which `python -m NAME` imports nothing from the working directory.

    That directory may be /tmp, where any user can leave a `pip.py`.
    """
    if argv[1:2] != ["-m"] or not os.path.basename(argv[0]).startswith(("python", "pypy", "platform-python")):
        return argv
    start = (
        "import sys; sys.path[:] = filter(None, sys.path); import runpy; "
        "runpy.run_module(sys.argv.pop(1), run_name='__main__', alter_sys=True)"
    )
    return [argv[0], "-c", start] + argv[2:]


def normalize_name(name):
    """Return a package's normalized name: `Foo_Bar` becomes `foo-bar`. Source: PEP 503."""
    return re.sub(r"[-_.]+", "-", name).lower()


def version_key(version):
    """Return a sort key for a version. Pre-releases sort before their release, and post-releases after it.

    Each part becomes a pair: (0, first letter) for a tag such as `rc`, (1, number) for a number, and (2, 0) for `post`.
    The final (1, -1) sorts after any tag and before any number, so that 1.2rc1 < 1.2 < 1.2.1.
    """

    def part(word):
        return (1, int(word)) if word.isdigit() else (2, 0) if word == "post" else (0, ord(word[0]))

    parts = [part(word) for word in re.findall(r"\d+|[a-z]+", version.lower().split("+")[0])]
    while parts and parts[-1] == (1, 0):
        parts.pop()
    return parts + [(1, -1)]


def satisfies(version, conditions):
    """Whether a version meets conditions (==1.*, >=1,<2, ~=1.4); None if it cannot be determined."""
    for condition in conditions.split(","):
        match = re.match(r"\s*(===|==|!=|>=|<=|~=|>|<)\s*([\w.*+!-]+)\s*$", condition)
        if match is None:
            return None
        operator, wanted = match.groups()
        if wanted.endswith(".*"):
            has_prefix = (version + ".").startswith(wanted[:-1])
            is_satisfied = has_prefix if operator == "==" else not has_prefix
        elif operator == "~=":
            is_satisfied = version_key(version) >= version_key(wanted) and (version + ".").startswith(
                wanted.rpartition(".")[0] + "."
            )
        else:
            one, other = version_key(version), version_key(wanted)
            is_satisfied = {
                "===": version == wanted,
                "==": one == other,
                "!=": one != other,
                ">=": one >= other,
                "<=": one <= other,
                ">": one > other,
                "<": one < other,
            }[operator]
        if not is_satisfied:
            return False
    return True


class Pip:
    """Finds and runs pip for one module call, and collects its output."""

    def __init__(self, module):
        """Store the module."""
        self.module = module
        self.args = module.args
        self.cwd = working_directory(module.args)
        self.command = None
        self.output = []
        # An old pip ignores a variable that it does not know, but refuses such an option.
        self.environment = {"PIP_DISABLE_PIP_VERSION_CHECK": "1"}
        if self.args["virtualenv"]:  # a build may need the environment's programs
            directory = os.path.join(self.args["virtualenv"], "bin")
            self.environment["PATH"] = directory + os.pathsep + os.environ.get("PATH", os.defpath)
        if self.args["break_system_packages"]:
            self.environment["PIP_BREAK_SYSTEM_PACKAGES"] = "1"
        self.listing_result = {}  # the command that listed the installed packages, and its output

    def find(self):
        """Find pip, and create the virtual environment if it is missing. Return whether it was missing."""
        args = self.args
        if args["virtualenv"]:
            created = not os.path.exists(os.path.join(args["virtualenv"], "bin", "activate"))
            if created and not self.module.check_mode:
                self.make_environment()
            pips = [os.path.join(args["virtualenv"], "bin", name) for name in ("pip3", "pip")]
            self.command = [next((path for path in pips if os.path.exists(path)), pips[1])]
            return created
        if args["executable"]:
            path = args["executable"]
            pip_path = path if os.path.isabs(path) else self.module.find_program(path)
            if not pip_path or not os.path.exists(pip_path):
                self.module.fail("the pip executable %s was not found" % path, lacks=("program", path))
            self.command = [os.path.abspath(pip_path)]
            return False
        rc, _, _ = self.module.run_command(without_working_directory([sys.executable, "-m", "pip", "--version"]))
        program = None if rc == 0 else self.module.find_program("pip3") or self.module.find_program("pip")
        if rc != 0 and program is None:
            self.module.fail("pip is not installed for %s" % sys.executable, lacks=("program", "pip"))
        self.command = [sys.executable, "-m", "pip"] if rc == 0 else [program]
        return False

    def make_environment(self):
        """Make the virtual environment."""
        args = self.args
        argv = shlex.split(args["virtualenv_command"])
        program = self.module.find_program(argv[0], required=True)
        venv = "venv" in argv or os.path.basename(argv[0]).startswith("pyvenv")
        if venv and args["virtualenv_python"]:
            self.module.fail(
                "virtualenv_python works only with virtualenv: for venv, name the Python in virtualenv_command"
            )
        argv = [os.path.abspath(program)] + argv[1:]
        argv += ["--system-site-packages"] if args["virtualenv_site_packages"] else []
        argv += [] if venv else ["-p" + (args["virtualenv_python"] or sys.executable)]
        self.run(argv + [args["virtualenv"]])

    def call(self, argv):
        """Run a program, and return (rc, stdout, stderr)."""
        return self.module.run_command(without_working_directory(argv), cwd=self.cwd, environment=self.environment)

    def run(self, argv):
        """Run a program that makes a change, and return its stdout. Fails if the program fails."""
        rc, out, err = self.call(argv)
        self.output.append((out, err))
        if rc != 0 and not (self.args["state"] == "absent" and ", not installed" in err):  # as pip 9 answers
            text = "%s failed: %s" % (" ".join(argv[:3]), (err or out).strip() or rc)
            self.module.fail(text, cmd=argv, rc=rc, stdout=out, stderr=err)
        return out

    def dry_run(self, argv):
        """Return {name: version} for what the command `argv` would install, or None if pip cannot predict that."""
        projects = [name for name in self.args["name"] or () if os.path.isdir(os.path.join(self.cwd, name))]
        if projects or self.args["editable"] or any(word.startswith(("-q", "--quiet")) for word in argv):
            return None  # a dry run would write into the project's directory, or print nothing
        rc, out, _ = self.call(argv + ["--dry-run", "--no-cache-dir"])
        words = " ".join(re.findall(r"^Would install (.*)", out, re.MULTILINE)).split()
        pairs = [word.rpartition("-") for word in words]
        return None if rc else {normalize_name(name): version for name, _, version in pairs}

    def installed(self):
        """Return {name: version} of the installed packages."""
        if not os.path.exists(self.command[0]):
            return {}
        for arguments in (["list", "--format=freeze"], ["freeze"]):  # before version 9, pip has no --format
            rc, out, err = self.call(self.command + arguments)
            if rc == 0:
                break
        else:
            self.module.fail("pip cannot list the packages: %s" % err.strip(), rc=rc)
        self.listing_result = {"cmd": " ".join(self.command + arguments), "stdout": out, "stderr": err}
        rows = (line.partition("==") for line in out.splitlines())
        versions = {normalize_name(name): version for name, equals, version in rows if equals}
        self.module.notes.setdefault("listings", []).append(versions)
        return versions


def pip_arguments(args, names):
    """Return pip's arguments for the requested action."""
    arguments = ["uninstall", "-y"] if args["state"] == "absent" else ["install"]
    if args["state"] == "latest":
        arguments.append("-U")
    elif args["state"] == "forcereinstall":
        arguments += ["-U", "--force-reinstall"]
    arguments += shlex.split(args["extra_args"] or "")
    if args["requirements"]:
        return arguments + ["-r", args["requirements"]]
    for name in names:
        arguments += ["-e", name] if args["editable"] and args["state"] != "absent" else [name]
    return arguments


def is_met(name, installed, any_version=False):
    """Whether a requirement is met by what is installed, apart from its extras; None if that cannot be determined."""
    match = _REQUIREMENT.match(name)
    if match is None or "://" in name or os.sep in name or match.group(3).startswith("@"):
        return None
    version = installed.get(normalize_name(match.group(1)))
    if version is None:
        return False
    conditions = match.group(3).split(";")[0].strip()
    return satisfies(version, conditions) if conditions and not any_version else True


def predict_change(pip, argv, names, installed):
    """Whether the command `argv` has anything to do, judging by the installed versions. None if they cannot tell."""
    args = pip.args
    if args["requirements"] or args["state"] == "latest":
        return None
    if args["state"] == "forcereinstall":
        is_plain = not args["extra_args"] and not always_reinstalls(args)
        return not (is_plain and check_mode_predictions.only_warns(pip.module, "install the packages"))
    if args["state"] == "absent":
        is_installed = any(is_met(name, installed, any_version=True) is not False for name in names)
        if is_installed and all(is_met(name, installed) is False for name in names) and not args["extra_args"]:
            return not check_mode_predictions.only_warns(pip.module, "remove another version")
        return is_installed or bool(
            args["extra_args"] and check_mode_predictions.only_warns(pip.module, "find nothing to remove")
        )
    met = [is_met(name, installed) for name in names]
    if None in met or args["extra_args"]:
        return None
    return not all(met) or (any("[" in name for name in names) and bool(pip.dry_run(argv)))


def always_reinstalls(args):
    """Whether pip may install a package again on every run, so that only the versions show a change."""
    return bool(args["requirements"]) or any(_VCS.match(name) for name in args["name"] or ())


def apply_change(pip, argv, installed):
    """Run the command `argv`, and return whether it changed anything. `installed` holds the versions before."""
    out = pip.run(argv)
    is_reported = "Successfully installed" in out or "Successfully uninstalled" in out
    if "Requirement already" in out and not is_reported and "Installing collected" not in out:
        return False
    return pip.installed() != installed or (is_reported and not always_reinstalls(pip.args))


def run(module):
    """Bring the packages into the wanted state."""
    args = module.args
    if args["umask"] is not None:
        if not re.match(r"[0-7]{1,4}$", args["umask"]):
            module.fail("umask must be octal digits in quotes, not %r" % args["umask"])
        os.umask(int(args["umask"], 8))
    names = split_names(args["name"] or [])
    if args["version"]:
        if len(names) != 1:
            module.fail("version applies to a single package, not to %d" % len(names))
        if re.match(r"[\w.-]+(\[[^\]]*\])?\s*[<>=!~]", names[0]):
            module.fail("version conflicts with the version in the name %s: keep one of them" % names[0])
        version = args["version"].strip()
        names = [names[0] + ("" if version.startswith(tuple("<>=!~")) else "==") + version]
    if args["state"] == "latest" and args["version"]:
        module.fail("state=latest cannot be combined with version")
    if args["virtualenv"]:  # it is shortened as text, as in ansible-core
        args["virtualenv"] = os.path.abspath(os.path.join(args["chdir"] or "", args["virtualenv"]))
    pip = Pip(module)
    created = pip.find()
    if not names and not args["requirements"]:
        module.warn("name is empty, so there is nothing to install or remove")
        return {"changed": created}
    installed = pip.installed()
    argv = pip.command + pip_arguments(args, names)
    module.notes.update(pip=pip, command=argv)
    if module.check_mode:
        needs_change = predict_change(pip, argv, names, installed)
        is_vcs = any(re.match(r"(svn|git|hg|bzr)\+", name) for name in names)
        is_unlisted = args["extra_args"] or args["requirements"] or args["state"] == "latest" or is_vcs
        listing_result = {} if is_unlisted else pip.listing_result  # as in Ansible
        return {"changed": bool(created or needs_change is None or needs_change), **listing_result}
    result = {name: args[name] for name in ("name", "requirements", "state", "version", "virtualenv")}
    is_forced = args["state"] == "forcereinstall" and not always_reinstalls(args)
    result.update(cmd=argv, changed=apply_change(pip, argv, installed) or created or is_forced)
    result["stdout"] = "".join(out for out, _ in pip.output)
    result["stderr"] = "".join(err for _, err in pip.output)
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
