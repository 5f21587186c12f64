"""What the plugins of users and collections import from Ansible's controller side.

Plugins are written against names such as `ansible.errors` and `ansible.plugins.lookup`. Those names are answered here,
by code of ours: see `importer` for plugin files, and `libraries` for the libraries that they use.
"""
