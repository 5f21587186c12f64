"""Mirrors of Terraform providers, roles and collections, as static web sites.

The layout follows Terraform's *provider network mirror protocol*. Each package has a directory with an `index.json`
that lists its versions, and one `VERSION.json` per version that lists the archives and their hashes. Roles and
collections use the same two *documents*, below `content/`. A run never loads this package.
"""
