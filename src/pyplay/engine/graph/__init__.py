"""The parts of the graph strategy, and graphs of whole plays. Plain runs do not load this package."""
