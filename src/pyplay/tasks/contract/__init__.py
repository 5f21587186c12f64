"""The interface between the scheduler and the workers: the messages that they exchange, and the `Executor` protocol."""
