"""Reading the user's input: YAML files and vault data.

Values read here remember the file and line they came from (their *origin*), and are marked as *trusted*, which allows
them to be rendered as templates. Start with `text.py` for these two ideas.
"""
