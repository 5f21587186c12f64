"""The package `ansible.module_utils.compat`."""
