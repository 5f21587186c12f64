"""The side of a plan or an apply that workers load. It imports nothing of `planning.controller`."""
