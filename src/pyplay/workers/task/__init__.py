"""Running one task on one host: loop, conditions, arguments, action, result."""
