"""The built-in reporters, one per file. `report.assembly` creates them by name."""
