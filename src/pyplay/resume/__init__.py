"""Resume a regular run that has stopped. `commands.resumed_run` is the command.

This package decides which tasks a host runs again, from the results that the stopped run has recorded.

Every regular run keeps a `journal` of its results. A host's *steps* are its finished tasks. Its *places* are the tasks
at which it goes on: they have failed, were running, or had left their work uncommitted in a device's session. A task
that was sent and not answered is *in doubt*.

The `progress_log` writes each task into the run's log before it is sent, and each result when it has come. Unless the
run is killed, `stops` adds a conclusion. `recovery` makes the checkpoint from that log.

To resume, the scheduler runs the playbooks from the start, while `replay` answers with the steps' results instead of
running their tasks. Includes, blocks, batches, variables and notifications thus rebuild themselves.

That is safe only while the project and the hosts are what they were. So a `dry_run` first replays without any host,
and compares the tasks (`fingerprints`), the settings (`configuration`) and the addresses (`routes`). The user decides
about each difference, and about each task in doubt.

`tests/parity/random_projects/broken_runs.py` checks that a resumed run ends as the unbroken run does.
"""
