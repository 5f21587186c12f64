"""Writing YAML."""

from pyplay.language.templating.filters.yaml_dump import Dumper


class AnsibleDumper(Dumper):
    """Writes vault values encrypted."""

    vaults = "keep_encrypted"
