"""Install roles and collections (*content*): read requirements, choose versions, download, verify and unpack.

`pyplay install`, `galaxy` and `mirror` use this package, and playsets its HTTP client. A run never loads it.

The *lock* is the file `pyplay.lock`, which records the chosen versions and their hashes. Hashes have the prefixes that
Terraform's lock files use. `zh:` is the SHA-256 of an archive. `h1:` is a hash of the names and contents of the
archive's files.
"""
