"""What the tasks of a play need of each other, as a graph. Nothing here runs a task or writes anything."""
