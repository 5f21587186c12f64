"""The stage `generate`: sources of parameter sets."""
