"""The package `ansible.parsing.yaml`."""
