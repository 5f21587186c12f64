"""The history of runs: what each run did on each host, and from that, how each host stands.

A run's `recorder` appends to its log, a `journal` file of its own. When the run ends, `database` imports the log into
SQLite, with the `findings` that it implies for each host. With the setting `history_url`, `sharing` exchanges logs with
the team's PostgreSQL. `queries` reads the database for `pyplay runs`, and `status` for `pyplay status`.

Runs cannot get in each other's way: each writes only its own file, and an import may be repeated and may come in any
order. No error here makes a run fail.
"""
