"""The package `ansible.module_utils.common.text`."""
