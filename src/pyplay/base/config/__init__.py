"""Reading configuration. The table of our own settings is `base.config.settings`."""
