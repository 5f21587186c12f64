"""Network devices: the connections `network_cli`, `netconf` and `httpapi` of the user's `ansible.netcommon`.

A device runs no Python. Its modules run in a thread of the worker (`modules`), and call the methods of a connection
plugin that lives as long as the device's `session`. pyplay's own SSH client carries that session (`link`). Start at
`device`.

Whether a request is sent is decided from the request alone, at the session's `gate`. A plan lets only known reads
through, and shows the rest (`probing`). An apply lets through what its plan has shown. Neither depends on a module's
name or on its check mode, which some modules declare and ignore.
"""
