"""Reach a host (`connection`), and run modules there (`shipping`)."""
