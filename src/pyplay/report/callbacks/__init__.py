"""Callback plugins of users and collections: their base classes, and the reporter that calls them."""
