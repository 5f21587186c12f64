"""The scheduler decides which host runs which task next, and applies the results. It runs in the controller."""
