"""The base classes of the plugins that take part in a task: action, become, connection and shell plugins.

Names and signatures are those that plugins use. Sources: the Ansible documentation ("Developing plugins"), the plugins
of the collections, and what ansible-core 2.21 was seen to do. `workers.plugins` runs them.
"""
