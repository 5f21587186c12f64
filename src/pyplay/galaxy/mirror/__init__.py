"""Mirrors of Terraform providers, roles and collections, as static web sites. A run never loads this package.

The layout follows Terraform's *provider network mirror protocol*. Each package has a directory with two kinds of JSON
*document*: `index.json` lists the versions, and one `VERSION.json` per version lists the archives and their hashes.
Roles and collections use the same layout, below `content/`.

A `zh:` hash is the SHA-256 of an archive. An `h1:` hash covers the names and contents of the archive's files.
"""
