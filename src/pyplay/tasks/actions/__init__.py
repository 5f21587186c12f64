"""Actions: the part of a task that runs on the controller, such as rendering a template before it is copied."""
