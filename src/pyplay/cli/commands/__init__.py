"""The commands, one file each with its own options. `cli.names` lists them."""
