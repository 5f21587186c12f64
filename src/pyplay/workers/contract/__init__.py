"""What the engine and whatever runs its tasks agree on: rounds, results, the executor."""
