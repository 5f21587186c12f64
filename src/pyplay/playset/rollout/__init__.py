"""The rollout as a state machine: values in, values out, with no clock and no input or output."""
