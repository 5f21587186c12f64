"""Writing YAML."""

from pyplay.templating.filters.yaml_dump import Dumper


class AnsibleDumper(Dumper):
    """Writes vault values encrypted."""

    vaults = "keep_encrypted"
