"""Draw repositories, a host that has installed from them, and calls of `dnf`."""

import os
import random
import subprocess

import yaml
from rpm_repositories import build, index, installed, run
from tls_site import Answer

NAMES = ("app", "app-libs", "db", "java-11-jdk", "kernel", "tool", "web", "zlib")
VERSIONS = ("1.0", "1.10", "2.0")
PLUGIN = """import dnf
class Hide(dnf.Plugin):
    name = "{0}"
    def sack(self):
        self.base.sack.add_excludes(self.base.sack.query().available().filter(version="{1}"))
"""


class World:
    """The repositories `base` and, disabled and behind an unknown certificate, `extra`; and a root that uses them.

    The root was installed before `base` got its updates, so its cache is out of date.
    """

    def __init__(self, seed, top, site):
        self.top, self.root, self.conf, self.url = top, top / "root", top / "dnf.conf", f"{site.base}{seed}"
        self.seed = seed
        rng = self.rng = random.Random(seed)
        packages = {}
        for name in NAMES:
            common = self._headers(name) + ["Provides: installonlypkg(kernel)"] * (name == "kernel")
            for version in VERSIONS:
                packages[f"{name}-{version}"] = common + self._headers(name) * (rng.random() < 0.3)
            packages[f"{name}-{rng.choice(VERSIONS)}"] += ["Epoch: 1"] * (rng.random() < 0.2)
        scripts = random.Random(f"scripts {seed}")
        for package in scripts.sample(sorted(packages), 8) if seed % 4 == 2 else ():
            packages[package].append(scripts.choice(["%pre", "%preun", "%post", "%postun"]))
        packages |= {f"{name}-{version}": [] for name in ("node", "npm") for version in VERSIONS}
        build(top / "base", packages)
        build(top / "extra", {f"{name}-3.0": [] for name in NAMES})
        index(top / "extra")
        for path in (top / "extra").rglob("*.*"):
            site.answers[f"/{seed}/{path.relative_to(top / 'extra')}"] = Answer(path.read_bytes())
        kinds = ("mandatory", "mandatory", "default", "optional")
        groups = {group: {name: rng.choice(kinds) for name in rng.sample(NAMES, 2)} for group in ("dev", "ops")}
        self._write_modules()
        self._configure()
        late = [path.rename(path.with_suffix(".late")) for path in list((top / "base").glob("*-2.0.rpm"))]
        index(top / "base", groups)
        self._install()
        for path in self.root.glob("var/cache/dnf/*/repodata/*"):  # or it would not expire until the next second
            os.utime(path, (path.stat().st_mtime - 60,) * 2)
        for path in late:
            path.rename(path.with_suffix(".rpm"))
        index(top / "base", groups)
        self._add_advisories(packages)
        self.installed = installed(self.root)

    def _headers(self, name):
        rng = self.rng
        others = [other for other in NAMES if other not in (name, "kernel")]
        chances = {
            f"Requires: {rng.choice(others)}{rng.choice(['', '', ' >= 1.10'])}": 0.35,
            f"Recommends: {rng.choice(others)}": 0.25,
            f"Provides: {rng.choice([*others, 'server', 'server', 'server'])}": 0.3,
            f"Obsoletes: {rng.choice(others)} < 2.0": 0.08,
            f"Conflicts: {rng.choice(others)}": 0.12,
            "Requires: nowhere": 0.04,
        }
        return [header for header, chance in chances.items() if rng.random() < chance]

    def _write_modules(self):
        documents = []
        for stream, versions in {"old": VERSIONS[:1], "new": VERSIONS[1:]}.items():
            data = {"name": "js", "stream": stream, "version": 1, "context": "c0ffee00", "arch": "noarch"}
            data |= {"summary": "x", "description": "x", "license": {"module": ["MIT"]}}
            data["profiles"] = {"small": {"rpms": ["node"]}, "full": {"rpms": ["node", "npm"]}}
            data["artifacts"] = {"rpms": [f"{name}-0:{v}-1.noarch" for name in ("node", "npm") for v in versions]}
            documents.append({"document": "modulemd", "version": 2, "data": data})
        defaults = {"module": "js", "stream": "old", "profiles": {"old": ["small"], "new": ["small"]}}
        documents.append({"document": "modulemd-defaults", "version": 1, "data": defaults})
        (self.top / "base/modules.yaml").write_text(yaml.safe_dump_all(documents, sort_keys=False))

    def _configure(self):
        rng, top = self.rng, self.top
        (top / "plugins").mkdir()
        for name, version, enabled in (("usual", "1.10", int(rng.random() < 0.15)), ("rare", "2.0", 0)):
            (top / f"plugins/{name}.py").write_text(PLUGIN.format(name, version))
            (top / f"plugins/{name}.conf").write_text(f"[main]\nenabled={enabled}\n")
        lines = ["[main]", "reposdir=/nonexistent", f"pluginpath={top}/plugins", f"pluginconfpath={top}/plugins"]
        lines += [f"best={rng.randrange(2)}", "installonly_limit=2", f"protected_packages={rng.choice(NAMES)}"]
        lines += ["module_platform_id=platform:el9", "skip_if_unavailable=0", "retries=1"]
        lines += [f"metadata_expire={rng.choice([0, 0, 0, 0, 86400])}", f"exclude={rng.choice(NAMES)}-2.0"]
        lines += ["[base]", "name=base", f"baseurl=file://{top}/base", f"exclude={rng.choice(NAMES)}-2.0"]
        lines += ["[extra]", "name=extra", f"baseurl={self.url}", "enabled=0", "proxy=_none_"]
        self.conf.write_text("\n".join([*lines, ""]))
        os.utime(self.conf, (0, 0))

    def _install(self):
        rng = self.rng
        specs = [f"{name}-{rng.choice(VERSIONS[:2])}" for name in rng.sample(NAMES, 3)]
        specs += rng.sample(["@dev", "@js:new", "@js:old/full", "kernel-1.0", "kernel-1.10"], 2)
        dnf = ["dnf", "-y", "-c", self.conf, "--installroot", self.root, "--releasever=9", "--noplugins", "--nobest"]
        # The packages may contradict each other. An empty root is an example, too.
        subprocess.run([*dnf, "--setopt=strict=0", "install", *specs], capture_output=True, check=False)

    def _add_advisories(self, packages):
        text = "<updates>"
        for number, package in enumerate(self.rng.sample(sorted(packages), 16)):
            name, _, version = package.rpartition("-")
            epoch = int("Epoch: 1" in packages[package])
            text += f'<update type="{self.rng.choice(["security", "bugfix"])}"><id>A-{number}</id><pkglist><collection>'
            text += f'<package name="{name}" epoch="{epoch}" version="{version}" release="1" arch="noarch"/>'
            text += "</collection></pkglist></update>"
        (self.top / "updateinfo.xml").write_text(text + "</updates>")
        run("modifyrepo_c", self.top / "updateinfo.xml", self.top / "base/repodata")


def draw_name(rng, world):
    name = rng.choice([*NAMES, *(package.rpartition("-")[0] for package in world.installed)])
    version = rng.choice(VERSIONS)
    file = f"{world.top}/base/{name}-{version}.rpm"
    forms = [
        [name],
        [name],
        [name, f"{name}.noarch", f"/opt/{name}", "server", "nothing", f"{name}, zlib"],
        [f"{name}-{version}", f"{name}-{version}-1.noarch", f"{name}-0:{version}", f"{name}-{version}"],
        [f"{name} {rng.choice(['<', '<=', '=', '>=', '>'])} {version}", f"{name}-1.*", f"{name[:2]}*"],
        [file, file, f"file://{file}", f"{world.url}/{name}-3.0.rpm"],
        ["@dev", "@dev", "@The ops group", "@all", "@nothing", "@js", "@js:new", "@js:old/full"],
    ]
    return rng.choice(rng.choice(forms))


# Each option, with the chance that a call has it and its values. ROOT stands for the installroot.
OPTIONS = {
    "allow_downgrade": (0.25, [True]),
    "allowerasing": (0.2, [True]),
    "autoremove": (0.02, [True]),
    "best": (0.1, [True, False]),
    "nobest": (0.1, [True, False]),
    "bugfix": (0.12, [True]),
    "security": (0.15, [True]),
    "cacheonly": (0.05, [True]),
    "disable_excludes": (0.15, ["all", "main", "base"]),
    "disable_gpg_check": (0.95, [True]),
    "disable_plugin": (0.1, ["usual", "*"]),
    "enable_plugin": (0.1, ["rare"]),
    "disablerepo": (0.05, ["base", "*", "unknown"]),
    "enablerepo": (0.12, ["extra", "e*,base", "unknown"]),
    "download_only": (0.07, [True]),
    "download_dir": (0.5, ["ROOT/downloads"]),
    "exclude": (0.12, ["app*", "*-2.0", ["db", "web,zlib"]]),
    "install_weak_deps": (0.2, [False]),
    "installroot": (1, ["ROOT"]),
    "lock_timeout": (0.1, [0, 5]),
    "releasever": (0.95, ["9"]),
    "skip_broken": (0.15, [True]),
    "sslverify": (0.8, [False]),
    "state": (0.9, ["present", "installed", "latest", "latest", "latest", "absent", "removed"]),
    "update_cache": (0.12, [True]),
    "update_only": (0.12, [True]),
    "use_backend": (0.2, ["auto", "dnf", "dnf4", "yum", "yum4"]),
    "validate_certs": (0.7, [False]),
}


def draw_call(rng, world):
    call = {option: rng.choice(values) for option, (chance, values) in OPTIONS.items() if rng.random() < chance}
    call["conf_file"] = str(world.conf)
    if call.get("state") in ("absent", None) and rng.random() < 0.4:
        call["autoremove"] = True
    if call.get("autoremove") and call.get("state") == "removed":  # ansible-core refuses only this spelling
        call["state"] = "absent"
    if rng.random() < 0.05:
        call["list"] = rng.choice(["installed", "available", "updates", "repos", "app*", "server"])
    elif call.get("state") == "latest" and rng.random() < 0.2:
        call["name"] = "*"
    elif rng.random() < 0.96:
        call["name"] = [draw_name(rng, world) for _ in range(rng.choice([1, 1, 1, 2, 3]))]
    return call
