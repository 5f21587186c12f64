"""Runs the action, become and connection plugins of users and collections. Runs without any do not load it."""
