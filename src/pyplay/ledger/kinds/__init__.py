"""The kinds of document in the ledger, one in each file. A document holds whatever is not about one resource.

Each file has the type of a kind's values, their encoding in all formats, and how they follow a rename. Other code works
with those values, and never with the stored JSON:

    sources = SOURCES.read(ledger, digest)
    ACTION_HOSTS.edit(ledger, stack, lambda hosts: {**hosts, address: "web1"})

`base` has what all kinds share. A kind that names a host or a stack is listed in `host_data.KINDS`.
"""
