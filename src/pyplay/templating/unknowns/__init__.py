"""Templates over values that are known only after apply. Only plans load this package."""
