"""Plans: a prediction of what a run would do, which `pyplay apply` can then carry out.

This package holds the plan's data (`model.py`), its displayed form (`document.py`) and its file (`proposal.py`). The
`planning` sub-packages of `cli`, `engine` and `workers` make and apply plans. Plain runs do not load this package.
"""
