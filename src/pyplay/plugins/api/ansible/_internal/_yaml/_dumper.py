"""The same as `ansible.parsing.yaml.dumper`."""

from pyplay.plugins.api.ansible.parsing.yaml.dumper import AnsibleDumper as AnsibleDumper
