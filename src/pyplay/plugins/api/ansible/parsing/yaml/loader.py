"""Reading YAML."""

from yaml import SafeLoader

AnsibleLoader = SafeLoader
