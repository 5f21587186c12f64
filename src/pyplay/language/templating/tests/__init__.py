"""The built-in Jinja tests (`is changed`, `is match(…)`), one topic per file. These are not pytest tests."""
