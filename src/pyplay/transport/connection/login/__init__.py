"""Code shared by both SSH clients: ssh_config, command-line arguments, login targets and messages."""
