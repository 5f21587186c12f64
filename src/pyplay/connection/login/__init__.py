"""What both SSH clients share: ssh_config, command-line words, the target of a login, its messages."""
