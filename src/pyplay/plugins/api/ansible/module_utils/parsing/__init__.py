"""The package `ansible.module_utils.parsing`."""
