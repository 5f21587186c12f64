"""Collect what each task manages, in the workers. This imports nothing of `recording.controller`."""
