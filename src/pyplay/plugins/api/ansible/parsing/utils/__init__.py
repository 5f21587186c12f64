"""The package `ansible.parsing.utils`."""
