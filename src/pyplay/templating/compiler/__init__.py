"""Where Jinja is adapted: its lexer, the code it generates, and how it calls filters and tests."""
