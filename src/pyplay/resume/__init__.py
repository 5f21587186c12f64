"""Let a plain run that has stopped go on, and keep its pending handlers.

Every plain run keeps a `journal` of its results in memory. If the run stops, `stops` turns the journal into a
checkpoint. To resume, the engine runs the playbooks from the start, while `replay` answers with the checkpoint's
results instead of running their tasks. Includes, blocks, batches, variables and notifications thus rebuild themselves.
A `rehearsal` does the same beforehand without any host, to find what the user has to decide. `configuration` and
`routes` keep where the run ran. `tests/parity/random_projects/broken_runs.py` holds all this to the unbroken run.
"""
