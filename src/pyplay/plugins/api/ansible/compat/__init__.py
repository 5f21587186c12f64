"""The package `ansible.compat`."""
