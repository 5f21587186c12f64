"""The hardware facts of each platform."""
