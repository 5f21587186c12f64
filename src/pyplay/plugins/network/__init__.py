"""Network devices: the connections `network_cli`, `netconf` and `httpapi` of the user's `ansible.netcommon`.

A device runs no Python. Its modules run in a thread of the worker (`modules`), and call the methods of a connection
plugin that lives as long as the device's `session`. pyplay's own SSH client carries that session (`link`). Start at
`devices`.
"""
