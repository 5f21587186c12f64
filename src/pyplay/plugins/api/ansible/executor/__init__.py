"""The one name of ansible-core's executor that a plugin other than a callback imports."""
