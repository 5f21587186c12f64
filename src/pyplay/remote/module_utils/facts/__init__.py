"""Gather facts about the host, for the module `setup`. `collect` chooses the collectors and runs them."""
