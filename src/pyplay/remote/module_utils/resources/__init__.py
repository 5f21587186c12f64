"""Find out which resources a built-in module's call manages, such as files, packages and services.

Plans, applies and the ledger (the database of applied resources) need this information. For other calls, the package is
not sent to the host.

Start with `survey`, which has the base class and explains the vocabulary. Most other files cover one or more *kinds* of
resource. Within its kind, a resource is named by a string, its *identity*.
"""
