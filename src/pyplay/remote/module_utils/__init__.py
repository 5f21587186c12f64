"""The library for modules written for pyplay. It runs on the managed host, and `module` is its entry point.

Each file is sent to a host only if the module imports it. Many imports here are inside functions, because importing a
standard module such as `re` can take a host longer than a small module's work.
"""
