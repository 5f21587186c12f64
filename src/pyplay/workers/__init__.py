"""The worker processes, which run tasks on hosts, and the controller's interface to them."""
