"""Strategies decide the order in which the hosts of a batch run their tasks."""
