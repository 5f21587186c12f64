"""The facts of other configuration managers."""
