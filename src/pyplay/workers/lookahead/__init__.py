"""Sending tasks and loop items before their turn. It saves round trips and never changes a result."""
