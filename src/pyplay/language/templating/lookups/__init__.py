"""The built-in lookups. `base.py` describes their interface, and `registry.py` lists them."""
