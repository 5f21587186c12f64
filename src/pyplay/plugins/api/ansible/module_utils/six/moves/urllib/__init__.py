"""`urllib`, under the name that six uses."""
