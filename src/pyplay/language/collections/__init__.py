"""Find installed collections, and the plugins in them. `pyplay.galaxy` installs them."""
