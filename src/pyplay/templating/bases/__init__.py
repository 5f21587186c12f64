"""Base classes and helpers that vars, cache and callback plugins import."""
