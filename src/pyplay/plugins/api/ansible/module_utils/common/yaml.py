"""Writing and reading YAML."""

from yaml import safe_dump, safe_load, safe_load_all

HAS_YAML = True
yaml_load, yaml_load_all, yaml_dump = safe_load, safe_load_all, safe_dump
