"""Hardware facts of macOS, from sysctl(8) and vm_stat(1)."""

import re
import time
from typing import Dict

from pyplay.remote.module_utils.facts.freebsd import sysctl
from pyplay.remote.module_utils.facts.root import Root

_MEGABYTE = 1024 * 1024
_VARIABLES = (  # rows of: fact, kernel variable
    ("model", "hw.model"),
    ("product_name", "hw.model"),
    ("osversion", "kern.osversion"),
    ("osrevision", "kern.osrevision"),
    ("processor", "machdep.cpu.brand_string"),
    ("processor_cores", "machdep.cpu.core_count"),
    ("processor_vcpus", "hw.logicalcpu"),
)


def hardware(root: Root) -> Dict[str, object]:
    """Return the model, processor, memory and uptime."""
    facts: Dict[str, object] = {fact: sysctl(root, name) for fact, name in _VARIABLES}
    total = sysctl(root, "hw.memsize")
    if total.isdecimal():
        facts["memtotal_mb"] = int(total) // _MEGABYTE
        facts["memfree_mb"] = (int(total) - _used_bytes(str(root.run(["vm_stat"]) or ""))) // _MEGABYTE
    boot = re.search(r"\bsec = (\d+)", sysctl(root, "kern.boottime"))
    if boot:
        facts["uptime_seconds"] = int(time.time()) - int(boot.group(1))
    return facts


def _used_bytes(vm_stat: str) -> int:
    page = re.search(r"page size of (\d+)", vm_stat)
    counts = re.findall(r"^Pages (?:wired down|active|inactive): +(\d+)", vm_stat, re.MULTILINE)
    return sum(map(int, counts)) * int(page.group(1)) if page else 0
