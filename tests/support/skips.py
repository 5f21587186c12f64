"""What skipped tests lack, and how to get it."""

from __future__ import annotations

import re
from collections import Counter

PACKAGES = {
    "7zip": "7zz",
    "acl": "setfacl|getfacl",
    "at": "atq",
    "busybox": "busybox",
    "chromium": "Chromium",
    "createrepo-c dnf rpm": "dnf|rpm",
    "curl": "curl",
    "file": "program file",
    "fish": "fish",
    "gnupg": "gpg|apt-key",
    "graphviz": "Graphviz",
    "iproute2": "ip",
    "iptables": "iptables",
    "libfaketime": "libfaketime",
    "man-db": "man",
    "mercurial": "Mercurial|hg",
    "nginx": "nginx",
    "openssh-client": "ssh|OpenSSH",
    "openssl": "openssl",
    "patch": "patch",
    "pgbouncer": "PgBouncer",
    "postgresql": "PostgreSQL",
    "procps": "ps|pgrep|sysctl",
    "rabbitmq-server": "RabbitMQ",
    "redis-server": "Redis",
    "rsync": "rsync",
    "strace": "strace",
    "subversion": "svn|subversion",
    "sudo": "sudo",
    "systemd": "systemctl",
    "tcsh": "tcsh",
    "unzip": "unzip",
    "xz-utils": "xz",
    "zip": "zip",
    "zsh": "zsh",
    "zstd": "zstd",
}
"""Debian's packages, each with the words by which the reason of a skip names it."""

OTHERS = {
    "need the lab (make test-hosts)": r"lab|PYPLAY_LAB",
    "need ansible-core, collections or Terraform (see .ci/setup)": "PYPLAY_((OLD_)?ORACLE|TERRAFORM|OPENTOFU|ANSIBLE_WHEEL|CLOUDS|(NETWORK|ORACLE)_COLLECTIONS)",
    "need root": "root|useradd",
    "need mount namespaces": "namespaces?|mounted|mounting",
}
_NOT_IN_CI = "need something else"


def need_of(reason: str) -> str:
    """Return the packages or the entry of `OTHERS` that would let a test run."""
    return next(
        (need for need, words in (OTHERS | PACKAGES).items() if re.search(rf"\b({words})\b", reason)), _NOT_IN_CI
    )


def is_provided(reason: str) -> bool:
    """Whether `.ci/setup` provides what a skipped test lacks."""
    return need_of(reason) != _NOT_IN_CI


def summary(reasons: list[str]) -> str:
    """Return how many tests were skipped, for want of what."""
    needs = Counter(map(need_of, reasons))
    lines = [f"{len(reasons)} tests were skipped; pytest -rs lists them."]
    lines += [f"  {needs[need]} {need}" for need in (*OTHERS, _NOT_IN_CI) if need in needs]
    if packages := [name for name in PACKAGES if name in needs]:
        lines.append(f"  {sum(map(needs.get, packages))} need programs. On Debian:")
        lines.append(f"    apt install {' '.join(packages)}")
    return "\n".join(lines)
