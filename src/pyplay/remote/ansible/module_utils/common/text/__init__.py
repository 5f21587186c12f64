"""Helpers for converting and formatting text."""
