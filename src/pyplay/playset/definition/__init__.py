"""The playset file: its schema, and the values that it is read into."""
