"""Tell the history what a command does. Start at `command`.

This joins a run's project and console to `history`, which knows neither.
"""
