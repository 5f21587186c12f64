"""Becoming another user: sudo, su, doas."""
