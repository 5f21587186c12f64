"""The side of a plan that runs in the controller: it starts the run, and observes it."""
