"""Loops that run several items at once: `items` starts them, and `turns` keeps some of them apart."""
