"""Interactive features: vars_prompt, --step and the debugger."""
