"""Finding, loading and running the plugins of users and collections.

`user_plugins.UserPlugins` is the entry point. Filters, tests, lookups and inventory plugins run in the calling process.
Cache, vars, callback, become and connection plugins each run in a forked process (see `isolation.process`).
"""
