"""pyplay: an agentless configuration manager that runs Ansible playbooks."""

VERSION = "0.12.0"
"""The build reads the version from here."""
