"""Where a run waits for a person: vars_prompt, --step, the debugger."""
