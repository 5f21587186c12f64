"""The work behind commands that run no play: config, doc, install, module, vault."""
