"""The keyword `lifecycle`. Playbooks without it do not load this package."""
