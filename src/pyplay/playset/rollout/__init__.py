"""The rollout: a state machine that brings a playset's applications to their new revisions, step by step.

Everything here is a pure function of immutable values, with no clock and no I/O. `state.py` defines the state, and
`sync/controller.py` drives the machine.
"""
