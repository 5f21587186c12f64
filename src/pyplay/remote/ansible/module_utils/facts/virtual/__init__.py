"""The virtualization facts of each platform."""
