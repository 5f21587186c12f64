"""Install roles and collections (*content*): read requirements, choose versions, download, verify and unpack.

Only `pyplay install`, `galaxy` and `mirror` use this package. A run never loads it. Hashes are written as in
Terraform's lock files: `zh:` is the SHA-256 of an archive, and `h1:` is a hash of the names and contents of the files
in it.
"""
