"""The playset file: its schema, parser and model."""
