"""Store a plan in a file, and decide whether a file may be applied, and with which options.

A plan holds secrets and decides what runs on hosts. So `archive` encrypts and signs it with the user's key, and decodes
nothing before the signature is verified. `overrides` allows only options that cannot change what was reviewed.
"""
