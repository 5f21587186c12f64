"""Facts about the host's distribution and package manager, with the same names as in Ansible."""

from pyplay.remote.module_utils.facts.root import Root, assignments

# Maps the ID in os-release to (distribution, os_family). An empty distribution stands for the NAME in os-release.
KNOWN = {
    "debian": ("Debian", "Debian"),
    "ubuntu": ("Ubuntu", "Debian"),
    "ubuntu-core": ("Ubuntu", "Debian"),
    "linuxmint": ("Linux Mint", "Debian"),
    "raspbian": ("Debian", "Debian"),
    "kali": ("Kali", "Debian"),
    "devuan": ("Devuan", "Debian"),
    "pop": ("Pop!_OS", "Debian"),
    "deepin": ("Deepin", "Debian"),
    "uos": ("Uos", "Debian"),
    "parrot": ("Parrot", "Debian"),
    "rhel": ("RedHat", "RedHat"),
    "centos": ("CentOS", "RedHat"),
    "rocky": ("Rocky", "RedHat"),
    "almalinux": ("AlmaLinux", "RedHat"),
    "ol": ("OracleLinux", "RedHat"),
    "amzn": ("Amazon", "RedHat"),
    "fedora": ("Fedora", "RedHat"),
    "scientific": ("Scientific", "RedHat"),
    "openeuler": ("openEuler", "RedHat"),
    "euleros": ("EulerOS", "RedHat"),
    "kylin": ("Kylin Linux Advanced Server", "RedHat"),
    "mageia": ("Mageia", "Mageia"),
    "sles": ("SLES", "Suse"),
    "sled": ("SLED", "Suse"),
    "sles_sap": ("SLES_SAP", "Suse"),
    "suse": ("", "Suse"),
    "opensuse": ("openSUSE", "Suse"),
    "opensuse-leap": ("openSUSE Leap", "Suse"),
    "opensuse-tumbleweed": ("openSUSE Tumbleweed", "Suse"),
    "opensuse-microos": ("openSUSE MicroOS", "Suse"),
    "arch": ("Archlinux", "Archlinux"),
    "archarm": ("Archlinux", "Archlinux"),
    "altlinux": ("Altlinux", "Altlinux"),
    "alpine": ("Alpine", "Alpine"),
    "flatcar": ("Flatcar", "Flatcar"),
    "openwrt": ("OpenWrt", "OpenWrt"),
    "clear-linux-os": ("Clear Linux OS", "ClearLinux"),
    "slackware": ("Slackware", "Slackware"),
}

_DEBIANS = ("debian", "ubuntu", "ubuntu-core", "linuxmint", "raspbian", "kali", "devuan", "deepin", "uos", "parrot")
_SUSES = ("sle", "suse", "opensuse", "sl-micro", "alp-")  # how their IDs begin
_SLES_VARIANTS = {"server-sap": "SLES_SAP", "sles-sap": "SLES_SAP", "transactional": "SL-Micro"}

# IDs that have their own release file: (kind of file, path)
_FILES = {
    "amzn": ("Amazon", "/etc/os-release"),
    "ol": ("OracleLinux", "/etc/oracle-release"),
    "arch": ("Archlinux", "/etc/os-release"),
    "altlinux": ("Altlinux", "/etc/altlinux-release"),
    "flatcar": ("Flatcar", "/etc/os-release"),
    "openwrt": ("OpenWrt", "/etc/openwrt_release"),
    "clear-linux-os": ("ClearLinux", "/usr/lib/os-release"),
    "slackware": ("Slackware", "/etc/slackware-version"),
}

_SEARCH_STRINGS = {"OracleLinux": "Oracle Linux", "Altlinux": "ALT"}
_GENERIC_RELEASE_FILES = (
    "lsb-release",
    "os-release",
    "system-release",
)  # /etc/*-release that are not the distribution's own


def os_release(root: Root) -> dict:
    """Return the host's os-release as a mapping."""
    return assignments(root.text("/etc/os-release") or root.text("/usr/lib/os-release") or "")


def collect(root: Root) -> dict:
    """Return the distribution's name, version, release name, family and CPE name."""
    return dict(_identify(root), distribution_cpe_name=os_release(root).get("CPE_NAME") or None)


def _identify(root: Root) -> dict:
    kernel = root.uname()
    if kernel.sysname != "Linux":
        return _other_system(root, kernel)
    release = os_release(root) or _without_os_release(root)
    if not release:
        return _facts("OtherLinux", "NA", "NA", "OtherLinux")
    release = dict(release, ID=release.get("ID", "").lower())
    name, family = _name(root, release)
    facts = _facts(name, _version(root, release, name), _codename(root, release, name), family)
    if name == "Amazon":
        facts["distribution_minor_version"] = facts["distribution_version"].partition(".")[2] or "NA"
    elif name == "Debian":
        major, _, minor = root.text("/etc/debian_version", "").partition(".")
        if major.isdecimal() and minor.isdecimal():
            facts["distribution_minor_version"] = minor
    facts.update(_release_file_facts(root, release, name))
    return facts


def _other_system(root: Root, kernel: object) -> dict:
    """Return the facts of a system other than Linux.

    On FreeBSD, the version has the form `14.1`, and the release has the form `14.1-RELEASE-p5`.
    """
    import re  # noqa: PLC0415  # it takes a host 4 ms to load

    name, release = kernel.sysname, kernel.release
    match = re.match(r"(\d+)\.(\d+)-(RELEASE|STABLE|CURRENT|RC\d*|BETA\d*|ALPHA\d*|PRERELEASE)", release)
    if name == "FreeBSD" and match:
        facts = _facts(name, "%s.%s" % match.groups()[:2], release, name)
        facts["distribution_major_version"] = match.group(1)
        return facts
    if name == "Darwin":
        version = (root.run(["sw_vers", "-productVersion"]) or release).strip()
        return _facts("MacOSX", version, release, "Darwin")
    return _facts(name, release, release, name)


def _without_os_release(root: Root) -> dict:
    """Build the fields of os-release for an old host that lacks the file.

    They are parsed from a line such as `CentOS release 6.10 (Final)` in /etc/redhat-release or /etc/system-release.
    """
    import re  # noqa: PLC0415  # slow to import

    text = root.text("/etc/redhat-release") or root.text("/etc/system-release") or ""
    match = re.match(r"(.+?) release ([\d.]+)(?: \(([^)]*)\))?", text)
    if not match:
        return {}
    distribution_id = next(
        (key for word, key in (("Amazon", "amzn"), ("Red Hat", "rhel"), ("CentOS", "centos")) if word in text), ""
    )
    return {
        "ID": distribution_id,
        "NAME": match.group(1),
        "VERSION_ID": match.group(2),
        "VERSION": "(%s)" % match.group(3),
    }


def _name(root: Root, release: dict) -> tuple:
    """Return distribution and family."""
    distribution_id, name = release.get("ID", ""), release.get("NAME", release.get("ID", ""))
    if root.exists("/etc/arch-release") and distribution_id not in _DEBIANS:
        return KNOWN["arch"]
    if root.exists("/etc/alpine-release"):
        return KNOWN["alpine"]
    if distribution_id in ("sles", "sles_sap") and root.leads_to("/etc/products.d/baseproduct").endswith(
        "SLES_SAP.prod"
    ):
        return KNOWN["sles_sap"]
    if distribution_id == "sles" and release.get("VARIANT_ID") in _SLES_VARIANTS:
        return _SLES_VARIANTS[release["VARIANT_ID"]], "Suse"
    if distribution_id == "debian" and name.startswith("Parrot"):
        return KNOWN["parrot"]
    if "TencentOS" in root.text("/etc/centos-release", ""):
        return "TencentOS", "RedHat"
    if distribution_id == "linuxmint" and "LMDE" in name:
        return "Linux Mint Debian Edition", "Debian"
    if release.get("PLATFORM_ID", "").startswith("platform:uel"):  # the server edition of UOS is not a Debian
        return "UnionTech", "RedHat"
    if distribution_id in KNOWN:
        known_name, family = KNOWN[distribution_id]
        return known_name or name, family
    family = next((KNOWN[like][1] for like in release.get("ID_LIKE", "").lower().split() if like in KNOWN), None)
    words = root.text("/etc/redhat-release", "").split()
    if words and family in (None, "RedHat"):
        name = "RedHat" if "Red Hat" in " ".join(words) else words[0]
    if family is None and distribution_id.startswith(("sl-micro", "sle-")):
        family = "Suse"
    return name, family or name


def _version(root: Root, release: dict, name: str) -> str:
    version = release.get("VERSION_ID", "")
    if release.get("ID") == "debian":
        exact = root.text("/etc/debian_version", "")
        major, dot, minor = exact.partition(".")
        numbers = major.isdecimal() and (minor.isdecimal() or not dot)
        return exact if numbers or not version else version
    if name == "CentOS":  # its os-release has only the major version
        import re  # noqa: PLC0415  # slow to import

        match = re.search(r"\d+\.\d+", root.text("/etc/centos-release", ""))
        return match.group() if match else version
    if name == "Alpine":
        return root.text("/etc/alpine-release") or version or "NA"
    return version or "NA"


def _codename(root: Root, release: dict, name: str) -> str:
    """Return the release's code name.

    If os-release has no VERSION_CODENAME, use the text in parentheses from its VERSION or from another release file.
    """
    minor = release.get("VERSION_ID", "").partition(".")[2]
    if release["ID"].startswith("sle") or name.startswith("SLE"):
        return minor or "0"
    if name.startswith("openSUSE"):
        return minor
    if name == "Cumulus Linux":
        return release.get("VERSION", "NA")
    if name == "Clear Linux OS":
        return release["ID"]
    if name == "CentOS" and "Stream" in root.text("/etc/centos-release", release.get("NAME", "")):
        return "Stream"
    for key in ("VERSION_CODENAME", "UBUNTU_CODENAME"):
        if key in release:
            return release[key]
    inner, bracket, _ = release.get("VERSION", "").partition("(")[2].rpartition(")")
    if bracket and inner and not any(letter.isdecimal() for letter in inner):
        return inner
    if name in ("OracleLinux", "Amazon"):
        return "NA"  # their other release files name the parent distribution
    import re  # noqa: PLC0415  # slow to import

    for file in root.names("/etc"):
        if re.match(r"\w+[-_]release$", file) and file not in _GENERIC_RELEASE_FILES:
            match = re.search(r"\(([^)]+)\)", root.text("/etc/" + file, ""))
            if match:
                return match.group(1)
    return "NA"


def _release_file_facts(root: Root, release: dict, name: str) -> dict:
    """Return the facts about the file that identified the distribution."""
    distribution_id = release.get("ID", "")
    variety, path = _FILES.get(distribution_id, ("NA", "/etc/os-release"))
    if name == "Archlinux" and root.exists("/etc/arch-release"):
        return {"distribution_file_path": "/etc/arch-release", "distribution_file_variety": "Archlinux"}
    if name == "Alpine" and root.exists("/etc/alpine-release"):
        variety, path = "Alpine", "/etc/alpine-release"
    elif name == "UnionTech":
        variety, path = name, "/etc/redhat-release" if root.exists("/etc/redhat-release") else path
    elif distribution_id in _DEBIANS or distribution_id == "cumulus-linux":
        variety = "Debian"
    elif distribution_id.startswith(_SUSES):
        variety = "SUSE"
    elif name == "TencentOS" or (distribution_id == "centos" and "Stream" in root.text("/etc/centos-release", "")):
        variety, path = "CentOS", "/etc/centos-release"
    elif distribution_id not in _FILES and root.exists("/etc/redhat-release"):
        variety, path = "RedHat", "/etc/redhat-release"
    facts = {"distribution_file_path": path, "distribution_file_variety": variety, "distribution_file_parsed": True}
    searched = "Red Hat" if name == "RedHat" else _SEARCH_STRINGS.get(name)
    if searched:
        facts["distribution_file_search_string"] = searched
    return facts if root.exists(path) else {}


def _facts(name: str, version: str, codename: str, family: str) -> dict:
    return {
        "distribution": name,
        "distribution_release": codename,
        "distribution_version": version,
        "distribution_major_version": version.partition(".")[0],
        "os_family": family,
    }


_MANAGERS = (
    ("/usr/bin/apt-get", "apt"),
    ("/usr/bin/dnf", "dnf"),
    ("/usr/bin/yum", "yum"),
    ("/usr/bin/zypper", "zypper"),
    ("/usr/bin/pacman", "pacman"),
    ("/sbin/apk", "apk"),
    ("/usr/sbin/urpmi", "urpmi"),
    ("/usr/bin/emerge", "portage"),
    ("/usr/bin/xbps-install", "xbps"),
    ("/usr/bin/swupd", "swupd"),
    ("/usr/bin/opkg", "opkg"),
    ("/bin/opkg", "opkg"),
    ("/usr/sbin/sorcery", "sorcery"),
    ("/usr/sbin/pkg", "pkgng"),
    ("/usr/bin/pkg", "pkg5"),
    ("/usr/sbin/pkgadd", "svr4pkg"),
    ("/usr/pkg/bin/pkgin", "pkgin"),
    ("/opt/local/bin/pkgin", "pkgin"),
    ("/opt/tools/bin/pkgin", "pkgin"),
    ("/usr/sbin/pkg_add", "openbsd_pkg"),
    ("/opt/local/bin/port", "macports"),
    ("/usr/local/bin/brew", "homebrew"),
    ("/opt/homebrew/bin/brew", "homebrew"),
)
_FAMILY_MANAGERS = {
    "Suse": "zypper",
    "Archlinux": "pacman",
    "Alpine": "apk",
    "Gentoo": "portage",
    "Slackware": "slackpkg",
}


def package_manager(root: Root) -> dict:
    """Return the fact `pkg_mgr`: the package manager that playbooks should use, or `unknown`."""
    managers = [name for path, name in _MANAGERS if root.exists(path)]
    family = collect(root)["os_family"]
    if family == "RedHat" and root.exists("/run/ostree-booted"):
        return {"pkg_mgr": "atomic_container"}
    if family == "Debian":
        return {"pkg_mgr": "apt"}
    if "apt" in managers and (
        family == "Altlinux" or (root.exists("/usr/bin/rpm") and not root.exists("/usr/bin/dpkg"))
    ):
        managers[managers.index("apt")] = "apt_rpm"
    if "dnf" in managers:
        managers[managers.index("dnf")] = dnf = "dnf5" if root.leads_to("/usr/bin/dnf") == "dnf5" else "dnf"
        if family == "RedHat":
            return {"pkg_mgr": dnf}
    if _FAMILY_MANAGERS.get(family) in managers:
        return {"pkg_mgr": _FAMILY_MANAGERS[family]}
    return {"pkg_mgr": managers[0] if managers else "unknown"}
