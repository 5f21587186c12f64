"""Reading configuration. The table of our own settings is `config.settings`."""
