"""Variables: their precedence, the magic variables, and the store of facts and other values that a run gathers."""
