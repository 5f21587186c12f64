"""Small real repositories for dnf, and roots to install from them into."""

import subprocess
from collections import defaultdict

PROGRAMS = ("dnf", "rpm", "rpmbuild", "createrepo_c")


def run(*argv):
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def use_own_database(home, monkeypatch):
    """Make rpm keep its database where Red Hat's does. Debian's keeps it in the user's home."""
    (home / ".rpmmacros").write_text("%_dbpath /var/lib/rpm\n")
    monkeypatch.setenv("HOME", str(home))


def build(directory, packages):
    """Build `NAME-VERSION.rpm` for each `NAME-VERSION` in `packages`, which maps it to more header lines.

    Each has the configuration file /opt/NAME. A line such as `%pre` gives it that script, which fails.
    One rpmbuild makes all packages of a version.
    """
    directory.mkdir(exist_ok=True)
    versions = defaultdict(dict)
    for package, headers in packages.items():
        name, _, version = package.rpartition("-")
        versions[version][name] = headers
    macros = [f"_topdir {directory.parent}/build", f"_rpmdir {directory}", "_build_name_fmt %%{NAME}-%%{VERSION}.rpm"]
    macros += ["__os_install_post %{nil}", "__check_files %{nil}"]
    for version, members in versions.items():
        lines = ["Name: all", f"Version: {version}", "Release: 1", "Summary: x", "License: MIT", "BuildArch: noarch"]
        lines += ["%description", "%install", "mkdir -p %{buildroot}/opt", "cd %{buildroot}/opt"]
        lines += [f"touch {' '.join(members)}"]
        for name, headers in members.items():
            tags = [header for header in headers if not header.startswith("%")]
            lines += [f"%package -n {name}", "Summary: x", "AutoReqProv: no", *tags, f"%description -n {name}"]
            lines += [f"{script} -n {name} -p <lua>\nerror('no')" for script in headers if script not in tags]
            lines += [f"%files -n {name}", f"%config /opt/{name}"]
        spec = directory.parent / "all.spec"
        spec.write_text("\n".join([*lines, ""]))
        run("rpmbuild", "--quiet", "-bb", *(f"--define={macro}" for macro in macros), spec)


def index(directory, groups=None):
    """Write the metadata. `groups` maps ids to {package: type}, and the environment `all` has them all."""
    text = "<comps>"
    for name, members in (groups or {}).items():
        text += f"<group><id>{name}</id><name>The {name} group</name><description>x</description><packagelist>"
        text += "".join(f'<packagereq type="{kind}">{package}</packagereq>' for package, kind in members.items())
        text += "</packagelist></group>"
    text += "<environment><id>all</id><name>All</name><description>x</description><grouplist>"
    text += "".join(f"<groupid>{name}</groupid>" for name in groups or ()) + "</grouplist></environment></comps>"
    (directory / "comps.xml").write_text(text)
    run("createrepo_c", "-q", "--no-database", "--workers=1", *(["-g", "comps.xml"] if groups else []), directory)


def installed(root):
    """Return the sorted `NAME-VERSION` of the packages in `root`."""
    return sorted(run("rpm", "--root", root, "-qa", "--qf", "%{name}-%{version}\n").split())
