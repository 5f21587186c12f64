"""Opening a large ledger, and reading one host.

    python benchmarks/ledger.py [HOSTS]

`overhead.py` measures what the ledger adds to a run.
"""

from __future__ import annotations

import resource
import statistics
import sys
import tempfile
import time
import timeit
from contextlib import closing
from functools import partial

from pyplay.base import user_key
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.model import Claim, Key, LedgerEntry, Transaction
from pyplay.ledger.store.sql import connect

ROWS = 300
COPY = "INSERT INTO pyplay_entries SELECT workspace, ?, kind, name, version, body, receipts FROM first"


def rows(hosts: int = 10_000) -> None:
    """Fill a ledger with copies of one host's rows, and print CPU times and memory."""
    attributes = {"type": "file", "mode": "0644", "owner": "root", "group": "root", "content": "0" * 40}
    claim = Claim(
        stack="site.yml",
        host="h",
        address="site.yml > Web > role:app > Configure",
        arguments="0" * 32,
        watched=tuple(attributes),
        name="Configure",
        action="ansible.builtin.template",
        module="copy",
        machine="h",
        route={"ansible_become": False},
        run="20260101-000000-0000000",
    )
    entries = [
        LedgerEntry(key=Key("h", "path", f"/etc/app/{row}"), attributes=attributes, claims=(claim,))
        for row in range(ROWS)
    ]
    key, measure = LedgerKey(partial(user_key.Key, b"")), partial(timeit.timeit, timer=time.process_time, number=1)
    with tempfile.TemporaryDirectory() as top, closing(connect(f"{top}/ledger.db", "default", key)) as ledger:
        ledger.write(Transaction(put=[*entries]))
        ledger.database.execute("CREATE TEMP TABLE first AS SELECT * FROM pyplay_entries")
        for host in range(hosts):
            ledger.database.execute(COPY, f"h{host:06}")
        ledger.close()
        opening = measure(ledger.lineage)
        names = [f"h{host:06}" for host in range(0, hosts, 50)]
        decoding = statistics.median(measure(partial(ledger.entries, name)) for name in names)
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10
    sys.stdout.write(
        f"{hosts * ROWS} rows: open {opening * 1000:.1f} ms, {memory} MB; "
        f"one host: {decoding * 1000:.1f} ms with all entries decoded\n"
    )


if __name__ == "__main__":
    rows(*map(int, sys.argv[1:]))
