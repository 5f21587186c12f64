"""The reporters, one file each. `report.assembly` makes them by name."""
