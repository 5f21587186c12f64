"""What `pyplay doc` and `pyplay config` tell about modules, keywords and plugins. Start at `lookup.py`."""
