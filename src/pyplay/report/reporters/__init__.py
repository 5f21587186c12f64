"""The built-in reporters. `report.assembly` creates them by name."""
