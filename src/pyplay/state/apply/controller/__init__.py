"""The side of an apply that runs in the controller: it starts the run, and observes it."""
