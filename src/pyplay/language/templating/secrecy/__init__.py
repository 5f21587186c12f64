"""Helpers of `templating.secrets`: the encoded forms of a secret, an index for many secrets, and short secrets."""
