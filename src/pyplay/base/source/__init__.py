"""Reading the user's input: files, YAML, vault data and free-form arguments, and the rules for values from them.

Every read of the outside world goes through `inputs`, so that a plan can record it (`read_log`).

Values read here remember the file and line they came from (their *origin*), and are marked as *trusted*, which allows
them to be rendered as templates. Start with `text.py` for these two ideas.
"""
