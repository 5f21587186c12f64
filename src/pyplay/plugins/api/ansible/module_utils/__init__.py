"""The utilities that differ from those on hosts, or that many plugins import."""
