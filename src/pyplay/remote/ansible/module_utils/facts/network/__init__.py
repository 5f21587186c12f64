"""The network facts of each platform."""
