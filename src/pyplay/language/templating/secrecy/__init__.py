"""Helpers of `templating.secrets`: encoded forms, an index for many secrets, short secrets, and `no_log` values."""
