"""The interface between the engine and the workers: the messages that they exchange, and the `Executor` protocol."""
