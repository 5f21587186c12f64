"""Find out which resources a built-in module's call manages, such as files, packages and services.

Plans, applies and the ledger need this, and the package is sent to a host only for them. Start with `survey`, which has
the base class and explains the terms. Most other files cover one or more *kinds* of resource. Within its kind, a
resource is named by a string, its *identity*.
"""
