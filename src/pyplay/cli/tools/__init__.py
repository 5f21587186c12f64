"""Options and output that commands share, or that are too long for a command's own file."""
