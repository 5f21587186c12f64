"""The implementation of the commands that run no playbook: `config`, `doc`, `install`, `module` and `vault`."""
