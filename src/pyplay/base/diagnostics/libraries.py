"""Say how to add a Python library to pyplay's environment, so that it survives an upgrade.

A hint names the libraries, and never one of pyplay's extras: `pyplay` on PyPI is an unrelated program.
"""

import re
import shlex
import sys
from pathlib import Path
from typing import Any
lazy import tomllib

PACKAGES = {
    "azure": "azure-identity", "Crypto": "pycryptodome", "dateutil": "python-dateutil", "dns": "dnspython",
    "gitlab": "python-gitlab", "github": "PyGithub", "google": "google-auth", "jenkins": "python-jenkins",
    "ldap": "python-ldap", "consul": "py-consul", "memcache": "python-memcached", "OpenSSL": "pyOpenSSL",
    "openstack": "openstacksdk", "psycopg2": "psycopg2-binary", "pyVim": "pyvmomi", "pyVmomi": "pyvmomi",
    "ruamel": "ruamel.yaml",
    # removed from the standard library
    "cgi": "legacy-cgi", "crypt": "crypt-r", "distutils": "setuptools",
    **{name: f"standard-{name}" for name in ("imghdr", "nntplib", "telnetlib", "uu", "xdrlib")},
}  # fmt: skip
"""The packages whose name differs from the one that is imported."""
_REQUIREMENT = re.compile(r"[\w.-]+(\[[\w,]+\])?([<>=!~]=?[\w.*]+)?")

ABSENT: dict[str, None] = {}
"""The libraries that plugins in this process have failed to import."""


def library_command(*packages: str, requirements: str = "", prefix: str = sys.prefix) -> str:
    """Return the command that adds `packages` to the environment at `prefix`, with the tool that has made it.

    `requirements` is a file that lists more of them.
    """
    words = [*packages, *(("-r", requirements) if requirements else ())]
    if Path(prefix, "pipx_metadata.json").exists():
        return shlex.join(["pipx", "inject", Path(prefix).name, *words])
    if Path(prefix, "uv-receipt.toml").exists():
        more = [f"--with={package}" for package in packages]
        if requirements:
            more.append(f"--with-requirements={requirements}")
        return shlex.join([*_uv_tool_command(Path(prefix, "uv-receipt.toml")), *more])
    config = Path(prefix, "pyvenv.cfg")
    if config.is_file() and re.search(r"(?m)^uv =", config.read_text(errors="replace")):
        return shlex.join(["uv", "pip", "install", "--python", sys.executable, *words])
    return shlex.join([sys.executable, "-m", "pip", "install", *words])


def _uv_tool_command(receipt: Path) -> list[str]:
    """Return the command that has installed the tool. uv removes every library that the command does not name."""
    try:
        tool = tomllib.loads(receipt.read_text(errors="replace"))["tool"]
        own, *others = tool["requirements"]
    except OSError, ValueError, LookupError:
        return ["uv", "tool", "install", "CHECKOUT"]
    options = ["--editable"] * ("editable" in own) + ([f"--python={tool['python']}"] if "python" in tool else [])
    return ["uv", "tool", "install", *options, _uv_source(own), *(f"--with={_uv_source(each)}" for each in others)]


def _uv_source(requirement: dict[str, Any]) -> str:
    extras = f"[{','.join(requirement['extras'])}]" if requirement.get("extras") else ""
    if place := requirement.get("directory") or requirement.get("editable") or requirement.get("path"):
        return f"{place}{extras}"
    git = "git" in requirement and "git+" + re.sub(r"\?\w+=", "@", requirement["git"])
    url = git or requirement.get("url")
    return f"{requirement['name']}{extras}" + (f" @ {url}" if url else requirement.get("specifier", ""))


def install_advice(libraries: str) -> str:
    """Return how to install `libraries`, as a plugin or module words them: `requests`, or `botocore and boto3`."""
    names = re.split(r",? and |, *", re.sub(r" *([<>=!~]=?) *", r"\1", libraries.strip()))
    packages = [PACKAGES.get(name, name) for name in names] if all(map(_REQUIREMENT.fullmatch, names)) else ["PACKAGE"]
    return f"to install it, run {library_command(*packages)}"


def advice_for(error: str) -> str:
    """Return how to install the `ABSENT` libraries that the text of a plugin's `error` names, or ""."""
    words = set(re.findall(r"[\w-]+", error.lower()))
    named = [name for name in ABSENT if not words.isdisjoint((name.lower(), PACKAGES.get(name, name).lower()))]
    return install_advice(", ".join(named)) if named and "to install it, run " not in error else ""
