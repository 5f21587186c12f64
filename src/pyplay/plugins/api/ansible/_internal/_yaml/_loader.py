"""The same as `ansible.parsing.yaml.loader`."""

from pyplay.plugins.api.ansible.parsing.yaml.loader import AnsibleLoader as AnsibleLoader
