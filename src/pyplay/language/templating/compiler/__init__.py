"""Our changes to Jinja: its lexer, its code generator, and the way it calls filters and tests."""
