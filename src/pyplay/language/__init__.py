"""The language of Ansible: playbooks, inventories, variables and templates, and the collections that they name."""
